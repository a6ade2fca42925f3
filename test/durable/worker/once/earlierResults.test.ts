/**
 * Retrying a run from before a `Durable.once` step, in cases where the journal does not hold that step's earlier result
 * in the usual way.
 */
import { assert, it } from "@effect/vitest"
import { Effect, Latch, Layer, Logger, Record, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import type { TimeContext } from "sluice/types"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "../../../../src/durable/journal/Journal.ts"
import { metadataEntryName, onceResultsEntryName } from "../../../../src/durable/journal/storedNames.ts"
import { newFile } from "../../files.ts"

class Order extends Workflow.define("Order")
  .failure(CompensationFailed)
  .store({ sum: Schema.Int }, { sum: 0 })
  .state("Reserve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Mail"])
  .state("Mail", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Reserve") {}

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

type Paying = Workflow.Context<typeof Order, "Pay">
const pay = (context: Paying) => Effect.orDie(Durable.once(() => Effect.as(book("pay"), context.to.Mail()))(context))

/**
 * Returns the handlers of every state except `Pay`. `Ship` fails the first `failures` times, and the rollback then
 * compensates only the reservation.
 */
const around = (failures = 1) => {
  const undone: Array<string> = []
  let tries = 0
  const states = {
    Reserve: Order.task("Reserve", ({ to }) => to.Pay()).compensate({
      Pay: () => Effect.sync(() => void undone.push("reserve"))
    }),
    Mail: Order.task(
      "Mail",
      Durable.once(({ to }) => Effect.as(book("mail"), to.Ship()))
    ).catchTag("SqlError", Effect.die),
    Ship: Order.task("Ship", ({ to }) =>
      Effect.suspend(() => (++tries > failures ? Effect.succeed(to.Done()) : Effect.die("lost")))
    )
  }
  return { states, undone }
}

const layerOf = (journal: Journal) => Layer.succeed(Durable.Journal, journal)
const immediateShutdown = { shutdownTimeout: 0 }
const stopped = (id: string) =>
  Effect.andThen(Effect.yieldNow, Durable.get(Order, id)).pipe(
    Effect.repeat({ until: ({ status }) => ["blocked", "done", "failed"].includes(status) }),
    Effect.timeout("20 seconds")
  )
const retried = (id: string) => Effect.andThen(Durable.retry(Order, id), stopped(id))
const failedOrder = Effect.tap(Durable.start(Order, undefined), stopped)

it.live(
  "a step commits its `Durable.once` transaction exactly once, even if the step's earlier attempts did not call `Durable.once`",
  () =>
    Effect.gen(function* () {
      let visits = 0
      const Pay = Order.task("Pay", (context) => (++visits < 3 ? Effect.succeed(context.to.Mail()) : pay(context)))
      const live = Durable.layer(Order.implement({ ...around(3).states, Pay }))
      const statuses = yield* Effect.flatMap(failedOrder, (id) => Effect.replicateEffect(retried(id), 3)).pipe(
        Effect.provide(Layer.provide(live, layerOf(make(new MemoryDatabase()))))
      )
      assert.deepStrictEqual(
        statuses.map(({ status }) => status),
        ["failed", "failed", "done"]
      )
      assert.deepStrictEqual(yield* booked, ["mail", "pay"])
    }).pipe(withLedger)
)

it.live.each(["a later state", "the same state"])(
  "`Durable.retry` does not repeat the `Durable.once` transactions that a recurring timer's handler has already committed (run failed in: %s)",
  (where) =>
    Effect.gen(function* () {
      let visits = 0
      const tick = Durable.once(function* ({ stay, store }: TimeContext<typeof Order, "Pay">) {
        const sum = yield* store.update("sum", (sum) => sum + 1)
        yield* book(`tick ${sum}`)
        return stay.after(0)
      })
      const Pay = Order.task("Pay", ({ to }) => Effect.as(Effect.never, to.Mail())).after(0, (context) =>
        Effect.gen(function* () {
          if ((yield* context.store.get("sum")) < 25 + visits) return yield* Effect.orDie(tick(context))
          return ++visits === 1 && where === "the same state" ? yield* Effect.die("lost") : context.to.Mail()
        })
      )
      const live = Durable.layer(Order.implement({ ...around(where === "a later state" ? 1 : 0).states, Pay }))
      const { status, store } = yield* Effect.flatMap(failedOrder, retried).pipe(
        Effect.provide(Layer.provide(live, layerOf(make(new MemoryDatabase()))))
      )
      assert.deepStrictEqual([status, store], ["done", { sum: 26 }])
      assert.deepStrictEqual(yield* booked, ["mail", ...Array.from({ length: 26 }, (_, n) => `tick ${n + 1}`).sort()])
    }).pipe(withLedger)
)

// The crash keeps the commit out of the journal. The recovered run skips `Durable.once`, then fails and is retried.
it.live("`Durable.retry` does not repeat a `Durable.once` transaction that committed just before a crash", () => {
  const memory = new MemoryDatabase()
  const paid = Latch.makeUnsafe()
  const { states } = around()
  let visits = 0
  const Pay = Order.task("Pay", (context) => {
    if (++visits === 2) return Effect.succeed(context.to.Mail())
    return visits === 1 ? Effect.tap(pay(context), Effect.andThen(paid.open, Effect.never)) : pay(context)
  })
  const process = (journal: Journal) =>
    Layer.provide(Durable.layer(Order.implement({ ...states, Pay }), immediateShutdown), layerOf(journal))
  return Effect.gen(function* () {
    const starting = Effect.tap(Durable.start(Order, undefined), paid.await)
    const id = yield* Effect.provide(starting, process(withoutRecordOfPay(make(memory))))
    const { status } = yield* Effect.provide(Effect.andThen(stopped(id), retried(id)), process(make(memory)))
    assert.deepStrictEqual([status, yield* booked], ["done", ["mail", "pay"]])
  }).pipe(withLedger)
})

// The history is trimmed while the retry is in progress.
it.live("a retried run does not repeat a committed `Durable.once` transaction after the run's history is trimmed", () =>
  Effect.gen(function* () {
    const real = make(new MemoryDatabase())
    let visits = 0
    const { states } = around()
    const Pay = Order.task("Pay", (context) =>
      Effect.gen(function* () {
        const run = yield* Effect.orDie(real.find("Order", context.run.id))
        if (++visits === 2) assert.isAbove(yield* Effect.orDie(real.trim(run!.key, run!.visit.seq - 1, 100)), 0)
        return yield* pay(context)
      })
    )
    const live = Layer.provide(Durable.layer(Order.implement({ ...states, Pay })), layerOf(real))
    const { status } = yield* Effect.provide(Effect.flatMap(failedOrder, retried), live)
    assert.deepStrictEqual([status, yield* booked], ["done", ["mail", "pay"]])
  }).pipe(withLedger)
)

it.live(
  "retrying a child workflow does not repeat a committed `Durable.once` transaction, even if the first child run has been deleted",
  () =>
    Effect.gen(function* () {
      const real = make(new MemoryDatabase())
      const ids: Array<string> = []
      const removeFirst = Effect.gen(function* () {
        const first = yield* real.find("Order", ids[0]!)
        assert.strictEqual(yield* real.remove([first!.key]), 1)
        yield* column("delete from sluice_once")
      })
      const Pay = Order.task("Pay", (context) =>
        Effect.andThen(ids.push(context.run.id) === 2 ? Effect.orDie(removeFirst) : Effect.void, pay(context))
      )
      const Shop = Workflow.define("Shop")
        .failure(CompensationFailed)
        .state("Sell", Schema.Void, ["Done"])
        .exit("Done")
        .start("Sell")
      const Sell = Shop.task(
        "Sell",
        Workflow.call(Order, () => undefined, {
          Done: ({ attempt, to }) => Effect.as(attempt === 1 ? Effect.fail("lost") : Effect.void, to.Done())
        })
      )
      const shop = Shop.implement({ Sell: Sell.retry({ times: 1 }) })
      const live = Layer.provide(Durable.layer(Order.implement({ ...around(0).states, Pay })), layerOf(real))
      yield* Effect.provide(shop.run(), live)
      assert.deepStrictEqual([ids.length, yield* booked], [2, ["mail", "pay"]])
    }).pipe(withLedger)
)

/**
 * Returns a journal that drops the record of `once` from the first step in `Pay`, because versions from before that
 * record was introduced did not write it.
 */
const withoutRecordOfPay = (real: Journal): Journal => ({
  ...real,
  commit: (change) =>
    real.commit(
      change.seq === 1
        ? {
            ...change,
            cells: Record.filter(
              change.cells ?? {},
              (_, name) => name !== onceResultsEntryName && name !== metadataEntryName
            )
          }
        : change
    )
})

// Older Sluice releases did not record that outcome in the journal.
// The run gets the status `blocked`.
it.live.each(["written", "not written"])(
  "a retried run waits for an operator if no record shows whether a `Durable.once` transaction committed (transaction's data: %s)",
  (sql) =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const { states, undone } = around(2)
      const warnings: Array<string> = []
      const keys = new Set<string>()
      let visits = 0
      const Pay = Order.task("Pay", (context) =>
        Effect.gen(function* () {
          keys.add(context.run.idempotencyKey)
          yield* context.store.update("sum", (sum) => sum + 1)
          if (++visits > 1) return yield* pay(context)
          // Simulates an older release whose `sluice_once` row has since been deleted.
          if (sql === "written") yield* Effect.orDie(book("pay"))
          return context.to.Mail()
        })
      ).compensate({}, { unfinished: () => Effect.sync(() => void undone.push("pay")) })
      const logger = Logger.make(
        ({ logLevel, message }) => void (logLevel === "Warn" && warnings.push(String(message)))
      )
      const inProcess = <A, E, R>(program: Effect.Effect<A, E, R>) =>
        program.pipe(
          Effect.provide(
            Layer.provide(Durable.layer(Order.implement({ ...states, Pay })), layerOf(withoutRecordOfPay(make(memory))))
          ),
          Effect.provide(Logger.layer([logger]))
        )
      const { id, reason, status, store } = yield* inProcess(Effect.flatMap(failedOrder, retried))
      assert.deepStrictEqual([status, store, undone], ["blocked", { sum: 0 }, ["reserve"]])
      assert.match(String(reason), /state 'Pay' repeats `Durable.once` .* with `from` .* without options/)
      assert.deepStrictEqual(yield* booked, sql === "written" ? ["mail", "pay"] : ["mail"])

      yield* inProcess(
        Effect.gen(function* () {
          // A restart alone does not unblock the run.
          assert.strictEqual((yield* Durable.get(Order, id)).status, "blocked")
          const deciding = Durable.retry(Order, id, sql === "written" ? { from: { Mail: undefined } } : {})
          assert.strictEqual((yield* Effect.andThen(deciding, stopped(id))).status, "failed")
          assert.deepStrictEqual(yield* booked, ["mail", "pay"])
          // Skipping the step with `from` records no result for it, so the next retry blocks again.
          if (sql === "written") assert.strictEqual((yield* retried(id)).status, "blocked")
          assert.strictEqual((yield* Effect.andThen(deciding, stopped(id))).status, "done")
        })
      )
      assert.deepStrictEqual([yield* booked, undone, keys.size], [["mail", "pay"], ["reserve", "reserve"], 1])
      assert.strictEqual(warnings.filter((text) => text.includes("is blocked")).length, sql === "written" ? 2 : 1)
    }).pipe(withLedger)
)
