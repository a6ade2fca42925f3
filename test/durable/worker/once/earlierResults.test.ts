/**
 * Retrying a run that is blocked in a `Durable.once` step, in cases where the journal does not hold that step's earlier
 * result in the usual way.
 */
import { assert, it } from "@effect/vitest"
import { Effect, Latch, Layer, Record, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import type { TimeContext } from "sluice/types"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "../../../../src/durable/journal/Journal.ts"
import { metadataEntryName, onceResultsEntryName } from "../../../../src/durable/journal/storedNames.ts"
import { newFile } from "../../files.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })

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

const states = {
  Reserve: Order.task("Reserve", ({ to }) => to.Pay()).undo(() => Effect.void),
  Mail: Order.task(
    "Mail",
    Durable.once(({ to }) => Effect.as(book("mail"), to.Ship()))
  ),
  Ship: Order.task("Ship", ({ to }) => to.Done())
}

const layerOf = (journal: Journal) => Layer.succeed(Durable.Journal, journal)
const immediateShutdown = { shutdownTimeout: 0 }
const stopped = (id: string) =>
  Effect.andThen(Effect.yieldNow, Durable.get(Order, id)).pipe(
    Effect.repeat({ until: ({ status }) => ["blocked", "done"].includes(status) }),
    Effect.timeout("20 seconds")
  )
const retried = (id: string) => Effect.andThen(Durable.retry(Order, id), stopped(id))
const blockedOrder = Effect.tap(Durable.start(Order, undefined), stopped)

it.live(
  "a step commits its `Durable.once` transaction exactly once, even if the step's earlier attempts did not call `Durable.once`",
  () =>
    Effect.gen(function* () {
      let visits = 0
      const Pay = Order.task("Pay", (context) => (++visits < 4 ? Effect.die("lost") : pay(context)))
      const live = Durable.layer(Order.implement({ ...states, Pay }))
      const statuses = yield* Effect.flatMap(blockedOrder, (id) => Effect.replicateEffect(retried(id), 3)).pipe(
        Effect.provide(Layer.provide(live, layerOf(make(new MemoryDatabase()))))
      )
      assert.deepStrictEqual(
        statuses.map(({ status }) => status),
        ["blocked", "blocked", "done"]
      )
      assert.deepStrictEqual(yield* booked, ["mail", "pay"])
    }).pipe(withLedger)
)

it.live(
  "`Durable.retry` does not repeat the `Durable.once` transactions that a recurring timer's handler has already committed",
  () =>
    Effect.gen(function* () {
      let visits = 0
      const tick = (context: TimeContext<typeof Order, "Pay">) =>
        Effect.flatMap(
          context.store.update("sum", (sum) => sum + 1),
          (sum) => Durable.once(() => Effect.as(book(`tick ${sum}`), context.stay.after(0)))(context)
        )
      const Pay = Order.task("Pay", ({ to }) => Effect.as(Effect.never, to.Mail())).remind("tick", 0, (context) =>
        Effect.gen(function* () {
          if ((yield* context.store.get("sum")) < 25 + visits) return yield* Effect.orDie(tick(context))
          return ++visits === 1 ? yield* Effect.die("lost") : context.to.Mail()
        })
      )
      const live = Durable.layer(Order.implement({ ...states, Pay }))
      const { status, store } = yield* Effect.flatMap(blockedOrder, retried).pipe(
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

  let visits = 0
  const Pay = Order.task("Pay", (context) => {
    if (++visits === 2) return Effect.die("lost")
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
