/** `Durable.once` in handlers that run concurrently, and in steps that `Durable.retry` repeats. */
import { assert, it } from "@effect/vitest"
import { Effect, Latch, Layer, Logger, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "../../../../src/durable/journal/Journal.ts"
import { newFile } from "../../files.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })

  .signal("Add", Schema.Int, { reply: Schema.Int })
  .store({ sum: Schema.Int }, { sum: 0 })
  .state("Reserve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Int, ["Done"])
  .exit("Done", Schema.Int)
  .start("Reserve") {}

const book = (what: string) => SqlClient.SqlClient.use((sql) => sql`insert into ledger values (${what})`)
const booked = SqlClient.SqlClient.use((sql) =>
  Effect.map(sql`select what from ledger order by what`.values, (rows) => rows.flat())
)
const withLedger = <A, E, R>(test: Effect.Effect<A, E, R>) =>
  SqlClient.SqlClient.use((sql) => sql`create table ledger (what text)`).pipe(
    Effect.andThen(test),
    Effect.scoped,
    Effect.provide(Layer.unwrap(Effect.map(newFile, (filename) => SqliteJournal.sqlClient({ filename }))))
  )

const pay = (context: Workflow.Context<typeof Order, "Pay">) =>
  Effect.tap(
    Durable.once(() => Effect.as(book("pay"), context.to.Ship(1)))(context),
    context.store.update("sum", (sum) => sum + 1)
  )

it.live("a restart does not repeat SQL that a task or its signal handlers committed with `Durable.once`", () => {
  const memory = new MemoryDatabase()
  const journal = () => Layer.succeed(Durable.Journal, make(memory))
  const add = (context: Workflow.SignalContext<typeof Order, "Pay", "Add">) =>
    Effect.tap(
      Durable.once(() => Effect.as(book(`add ${context.signal}`), context.stay(context.signal)))(context),
      context.store.update("sum", (sum) => sum + context.signal)
    )
  const process = (after: Effect.Effect<unknown>) => {
    const order = Order.implement({
      Reserve: ({ to }) => to.Pay(),
      Pay: Order.task("Pay", (context) => Effect.tap(Effect.orDie(pay(context)), after)).on({
        Add: (context) => Effect.orDie(add(context))
      }),
      Ship: ({ store, to }) => Effect.map(store.get("sum"), (sum) => to.Done(sum))
    })
    return Layer.build(Layer.provide(Durable.layer(order, { shutdownTimeout: 0 }), journal()))
  }
  return Effect.gen(function* () {
    const paid = Latch.makeUnsafe()
    const id = yield* Durable.start(Order, undefined)
    yield* Effect.scoped(
      Effect.gen(function* () {
        yield* process(Effect.andThen(paid.open, Effect.never))
        yield* paid.await
        for (const sum of [10, 100]) yield* Order.signal(id, "Add", sum)
      })
    )
    yield* process(Effect.void)
    assert.deepStrictEqual(yield* Durable.wait(Order, id), { _tag: "Done", payload: 111 })
    assert.deepStrictEqual(yield* booked, ["add 10", "add 100", "pay"])
  }).pipe(Effect.provide(Layer.provide(Durable.client(Order), journal())), withLedger)
})

/**
 * Runs an order that fails twice after the SQL of its last step, and retries it each time. Returns the warnings about
 * `Durable.once`.
 */
const retried = (journal: Journal) => {
  const warnings: Array<string> = []
  let tries = 0
  const ship = Durable.once(({ payload, to }: Workflow.Context<typeof Order, "Ship">) =>
    Effect.as(book("ship"), to.Done(payload))
  )
  const Pay = Order.task("Pay", (context) => Effect.orDie(pay(context)))
  const order = Order.implement({
    Reserve: Order.task(
      "Reserve",
      Durable.once(({ to }) => Effect.as(book("reserve"), to.Pay()))
    ).undo(() => Effect.void),
    Pay,
    Ship: (context) => Effect.tap(Effect.orDie(ship(context)), () => (++tries < 3 ? Effect.die("lost") : Effect.void))
  })
  const logger = Logger.make(({ logLevel, message }) => void (logLevel === "Warn" && warnings.push(String(message))))
  return Effect.gen(function* () {
    const id = yield* Durable.start(Order, undefined)
    for (let n = 0; n < 2; n++)
      yield* Effect.andThen(Effect.flip(Durable.wait(Order, id, { unlessBlocked: true })), Durable.retry(Order, id))
    assert.deepStrictEqual(yield* Durable.wait(Order, id), { _tag: "Done", payload: 1 })
    assert.deepStrictEqual((yield* Durable.get(Order, id)).store, { sum: 1 })
    return warnings.filter((warning) => warning.includes("Durable.once"))
  }).pipe(
    Effect.provide(Layer.provide(Durable.layer(order), Layer.succeed(Durable.Journal, journal))),
    Effect.provide(Logger.layer([logger]))
  )
}

it.live("`Durable.retry` does not repeat a committed `Durable.once` transaction", () =>
  Effect.gen(function* () {
    assert.deepStrictEqual(yield* retried(make(new MemoryDatabase())), [])
    assert.deepStrictEqual(yield* booked, ["pay", "reserve", "ship"])
  }).pipe(withLedger)
)
