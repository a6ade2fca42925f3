/** `Durable.once` when other work happens between its transaction and the repetition of its step. */
import { assert, it } from "@effect/vitest"
import { Cause, Effect, Exit, Fiber, Latch, Layer, Schema, Scope } from "effect"
import { SqlClient } from "effect/sql"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import type { Handler } from "sluice/types"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "../../../../src/durable/journal/Journal.ts"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { newFile } from "../../files.ts"

const column = (query: string) =>
  SqlClient.SqlClient.use((sql) => Effect.map(sql.unsafe(query).values, (rows) => rows.flat()))
const book = (what: string) => column(`insert into ledger values ('${what}')`)
const booked = column("select what from ledger order by what")
const withLedger = <A, E, R>(test: Effect.Effect<A, E, R>) =>
  column("create table ledger (what text)").pipe(
    Effect.andThen(test),
    Effect.scoped,
    Effect.provide(Layer.unwrap(Effect.map(newFile, (filename) => SqliteJournal.sqlClient({ filename }))))
  )

/** Returns an Effect, `halt`, that blocks until the test runs `resume`. */
const newHalt = () => {
  const [reached, left] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
  return { halt: Effect.andThen(reached.open, left.await), reached: reached.await, resume: left.open }
}

const layerOf = (journal: Journal) => Layer.succeed(Durable.Journal, journal)
const immediateShutdown = { shutdownTimeout: 0 }

class Till extends Workflow.durable("Till", { timeout: Infinity })
  .signal("Add", Schema.Int, { reply: Schema.Int })
  .store({ sum: Schema.Int }, { sum: 0 })
  .state("Work", Schema.Void, ["Count"])
  .state("Count", Schema.Void, ["Done"])
  .exit("Done", Schema.Int)
  .start("Work") {}

const Count = Till.task("Count", ({ store, to }) => Effect.map(store.get("sum"), (sum) => to.Done(sum)))
const endless = Till.task("Work", ({ to }) => Effect.as(Effect.never, to.Count()))
const workThen = (after: Effect.Effect<unknown, string>) => (context: Workflow.Context<typeof Till, "Work">) =>
  Durable.once(() => Effect.as(book("work"), context.to.Count()))(context).pipe(
    Effect.tap(after),
    Effect.tap(context.store.update("sum", (sum) => sum + 1))
  )
const work = workThen(Effect.void)
const add = ({ signal, stay, store }: Workflow.SignalContext<typeof Till, "Work", "Add">) =>
  Effect.map(
    store.update("sum", (sum) => sum + signal),
    stay
  )

// The row's key must keep the format of release 0.2.0.
// The handlers share one row, as they execute beside a task that is still working.
it.live(
  "signal handlers share one row of the `sluice_once` table when they call `Durable.once` during the same task",
  () =>
    Effect.gen(function* () {
      let key = ""
      const Work = endless.on({
        Add: (context) => {
          key = context.run.idempotencyKey
          return Effect.orDie(Durable.once(() => Effect.succeed(context.stay(context.signal)))(context))
        }
      })
      const live = Layer.provide(
        Durable.layer(Till.implement({ Work, Count }), immediateShutdown),
        layerOf(make(new MemoryDatabase()))
      )
      const adding = (id: string) => Effect.forEach([1, 2], (sum) => Till.signal(id, "Add", sum))
      yield* Effect.provide(Effect.flatMap(Durable.start(Till, undefined), adding), live)
      const [origin] = key.split("/signal/")
      assert.deepStrictEqual(yield* column("select run, visit from sluice_once order by run"), [
        `${origin} beside`,
        key
      ])
    }).pipe(withLedger)
)

class Outer extends Workflow.define("Outer").state("Call", Schema.Void, ["Done"]).exit("Done").start("Call") {}

it.effect.each(["beside the work", "of a wait"])(
  "a stalled process that wakes after losing its lease does not repeat a timer handler's `Durable.once` SQL (timer: %s)",
  (where) =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const [frozen, second, ended] = [newHalt(), newHalt(), Latch.makeUnsafe()]
      const process = (journal: Journal, before: Effect.Effect<unknown>) => {
        const keys = new Set<string>()
        const state = where === "of a wait" ? Till.wait("Work", { Add: add }) : endless
        // The cast is sound because tasks and waits both have `after`.
        const Work = (state as typeof endless).remind("nudge", 0, (context) => {
          const { size } = keys.add(context.run.idempotencyKey)
          const tick = Durable.once(() => Effect.as(book(`tick ${size}`), context.stay.after(0)))
          return before.pipe(
            Effect.andThen(Effect.orDie(tick(context))),
            Effect.tap(size === 3 ? second.halt : Effect.void)
          )
        })
        return Layer.build(
          Layer.provide(Durable.layer(Till.implement({ Work, Count }), immediateShutdown), layerOf(journal))
        )
      }
      const [journal, lease] = [make(memory), yield* Scope.make()]
      let isFrozen = false
      // The process does not notice that its lease has ended.
      const own: Journal["own"] = (changed) => Scope.provide(journal.own(changed), lease)
      const commit: Journal["commit"] = (change) => (isFrozen ? Effect.as(ended.open, "Lost") : journal.commit(change))
      const first = yield* process({ ...journal, own, commit }, frozen.halt)
      yield* Effect.provide(Durable.start(Till, undefined), first)
      yield* frozen.reached
      isFrozen = true
      yield* Scope.close(lease, Exit.void)
      yield* process(make(memory), Effect.void)
      yield* second.reached
      yield* frozen.resume
      yield* ended.await
      assert.deepStrictEqual(yield* booked, ["tick 1", "tick 2", "tick 3"])
      assert.notInclude((yield* column("select visit from sluice_once")).join(), ".2")
    }).pipe(withLedger)
)

// A new run with the same id is at the same step as the stalled process, so only its identity tells them apart.
it.live.each(["deleted", "replaced"])("a stalled process does not commit its SQL if its run has been %s", (change) =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    const [frozen, ended] = [newHalt(), Latch.makeUnsafe()]
    const [journal, lease] = [make(memory), yield* Scope.make()]
    const process = (journal: Journal, Work: Handler<typeof Till, "Work", "Count", never, SqlClient.SqlClient>) =>
      Layer.build(Layer.provide(Durable.layer(Till.implement({ Work, Count }), immediateShutdown), layerOf(journal)))
    const stalled = Till.task("Work", (context) =>
      frozen.halt.pipe(Effect.andThen(Effect.orDie(work(context))), Effect.ensuring(ended.open))
    )
    const own: Journal["own"] = (changed) => Scope.provide(journal.own(changed), lease)
    const start = Durable.start(Till, undefined, { id: "t" })
    yield* Effect.provide(start, yield* process({ ...journal, own }, stalled))
    yield* frozen.reached
    yield* Scope.close(lease, Exit.void)

    const second = yield* process(make(memory), endless)
    yield* Effect.provide(Effect.andThen(Durable.cancel(Till, "t"), Effect.exit(Durable.wait(Till, "t"))), second)
    assert.strictEqual(yield* journal.remove([...memory.runs.keys()]), 1)
    if (change === "replaced") yield* Effect.provide(start, second)
    yield* frozen.resume
    yield* ended.await
    assert.deepStrictEqual(yield* booked, [])
  }).pipe(withLedger)
)

class Desk extends Workflow.durable("Desk", { timeout: Infinity })
  .signal("Pay", Schema.Int)
  .state("Open", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Open") {}

// A catch uses `Durable.once` between the two deliveries.
it.live.each(["in memory", "durable"])(
  "redelivering a signal does not repeat the SQL that its handler committed with `Durable.once` (run: %s)",
  (how) =>
    Effect.gen(function* () {
      const desk = Desk.implement({
        // The first signal of a wait uses the step's own key, so the test starts with a signal that does nothing.
        Open: Desk.wait("Open", {
          Pay: (context) =>
            context.signal === 0
              ? context.stay()
              : Durable.once(() => Effect.as(book("pay 5"), context.to.Closed()))(context).pipe(
                  Effect.tap(context.attempt === 1 ? Effect.fail("lost") : Effect.void)
                )
        })
          .catch((context) =>
            Effect.tap(Durable.once(() => Effect.as(book("note"), context.to.Closed()))(context), Effect.fail("again"))
          )
          .retry({ times: 1, delay: 0 })
      })
      if (how === "in memory")
        yield* Effect.gen(function* () {
          const run = yield* Desk.fork(undefined, { id: "d" })
          for (const sum of [0, 5]) yield* Desk.signal("d", "Pay", sum)
          yield* yield* run.await
        }).pipe(Effect.provide(inMemoryLayer(desk)))
      else
        yield* Effect.gen(function* () {
          const id = yield* Durable.start(Desk, undefined)
          for (const sum of [0, 5]) yield* Desk.signal(id, "Pay", sum)
          yield* Durable.wait(Desk, id)
        }).pipe(Effect.provide(Layer.provide(Durable.layer(desk), layerOf(make(new MemoryDatabase())))))
      assert.deepStrictEqual(yield* booked, ["note", "pay 5"])
    }).pipe(withLedger)
)

// The task and the handler update the same store key.
it.live.each(["during the commit", "before the repetition", "during a transaction that is repeated"])(
  "a `Durable.once` transaction does not overwrite a concurrent store update by a signal handler (when the signal is sent: %s)",
  (when) => {
    const memory = new MemoryDatabase()
    type Hooks = Partial<Record<"before" | "check" | "after", Effect.Effect<unknown, Durable.JournalUnavailable>>>
    const process = ({ after = Effect.void, before = Effect.void, check = Effect.void }: Hooks) =>
      SqlClient.SqlClient.use((sql) => {
        const journal = make(memory)
        let isDead = false
        const find: Journal["find"] = (...run) =>
          Effect.flatMap(Effect.serviceOption(sql.transactionService), ({ _tag }) =>
            Effect.andThen(_tag === "Some" ? check : Effect.void, journal.find(...run))
          )
        // A crashed process writes nothing on its way out.
        const commit: Journal["commit"] = (change) => (isDead ? Effect.succeed("Lost") : journal.commit(change))
        const die = Effect.sync(() => {
          isDead = after !== Effect.void
        })
        const Work = Till.task("Work", (context) =>
          before.pipe(Effect.andThen(work(context)), Effect.tap(die), Effect.tap(after), Effect.orDie)
        ).on({ Add: add })
        const live = Durable.layer(Till.implement({ Work, Count }), immediateShutdown)
        return Layer.build(Layer.provide(live, layerOf({ ...journal, find, commit })))
      })
    return Effect.gen(function* () {
      const [paused, written] = [newHalt(), newHalt()]
      const id = yield* Durable.start(Till, undefined)
      const adding = paused.reached.pipe(Effect.andThen(Till.signal(id, "Add", 10)), Effect.andThen(paused.resume))
      const crashing = (hooks: Hooks) =>
        Effect.scoped(Effect.andThen(process({ ...hooks, after: written.halt }), written.reached))
      yield* Effect.forkChild(adding)
      if (when === "during the commit") yield* Effect.andThen(crashing({ check: paused.halt }), process({}))
      else if (when === "before the repetition") yield* Effect.andThen(crashing({}), process({ before: paused.halt }))
      else {
        let checks = 0
        const away = Effect.andThen(paused.halt, Effect.fail(new Durable.JournalUnavailable({ reason: "away" })))
        yield* process({ check: Effect.suspend(() => (++checks === 1 ? away : Effect.void)) })
      }
      assert.deepStrictEqual([(yield* Durable.wait(Till, id)).payload, yield* booked], [11, ["work"]])
    }).pipe(Effect.provide(Layer.provide(Durable.client(Till), layerOf(make(memory)))), withLedger)
  }
)

// The handler updates the store during the failed attempt, after the task's transaction has committed.
// The run is in memory. The retry reuses the transaction's saved result.
it.live(
  "retrying a task that uses `Durable.once` does not overwrite a signal handler's update to the run's store",
  () =>
    Effect.gen(function* () {
      const { halt, reached, resume } = newHalt()
      const Work = Till.task("Work", (context) =>
        workThen(context.attempt === 1 ? Effect.andThen(halt, Effect.fail("lost")) : Effect.void)(context)
      )
        .retry({ times: 1 })
        .on({ Add: add })
      const tills = yield* Layer.build(inMemoryLayer(Till.implement({ Work, Count })))
      const run = yield* Effect.forkChild(Effect.provide(Till.run(undefined, { id: "t" }), tills))
      yield* reached.pipe(Effect.andThen(Till.signal("t", "Add", 10)), Effect.provide(tills), Effect.andThen(resume))
      assert.deepStrictEqual([(yield* Fiber.join(run)).payload, yield* booked], [11, ["work"]])
    }).pipe(withLedger)
)

it.effect.each([1, undefined])(
  "using `Durable.once` in a parallel branch is an error and commits nothing (value returned by the callback: %s)",
  (result) =>
    Effect.gen(function* () {
      const Call = Outer.split("Call", { a: Durable.once(() => Effect.as(book("a"), result)) }).join(
        Join.all,
        ({ to }) => to.Done()
      )
      const cause = yield* Effect.flip(Effect.sandbox(Outer.implement({ Call }).run()))
      assert.match(Cause.pretty(cause), /State 'Call' .* has returned no transition.*let the branch call a workflow/)
      assert.deepStrictEqual(yield* booked, [])
    }).pipe(withLedger)
)
