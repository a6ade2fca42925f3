/** Tests that a journal rejects every write inside a transaction that it cannot join, and no other write. */
import { expect, it } from "@effect/vitest"
import { Context, Effect, Fiber, Latch, Layer, Schema, type Scope } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Scheduler from "sluice/scheduler"
import { deleteRuns } from "../../../src/durable/client/deleteRuns.ts"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { until } from "../postgres.ts"

class Sale extends Workflow.durable("Sale", { timeout: "1 day" })
  .signal("Pay")
  .signal("Ask", Schema.Void, { reply: Schema.String })
  .state("Check", Schema.String, ["Await", "Sold"])
  .state("Await", Schema.Void, ["Sold"])
  .exit("Sold")
  .start("Check") {}

const sale = Sale.implement({
  Check: ({ payload, to }) =>
    payload === "fails" ? Effect.fail("no stock") : Effect.succeed(payload === "waits" ? to.Await() : to.Sold()),
  Await: Sale.wait("Await", { Pay: ({ to }) => to.Sold(), Ask: ({ stay }) => stay("open") })
})

class Basket extends Workflow.durable("Basket", { timeout: "1 day" })
  .state("Sell", Schema.String, ["Done"])
  .exit("Done")
  .start("Sell") {}

const basket = Basket.implement({
  Sell: Basket.task(
    "Sell",
    Workflow.call(Sale, ({ payload }) => payload, { Sold: ({ to }) => to.Done() })
  )
})

class Jobs extends Scheduler.define("Jobs", { sale: Scheduler.job(Sale, { input: "sells" }) }) {}

const workers = Layer.provideMerge(Durable.layer(basket), Durable.layer(sale))

const workersAndJobs = Layer.provideMerge(Jobs.layer(), workers)

/** A new journal, and a client whose transactions it cannot join. */
type Setup = Effect.Effect<
  { readonly journal: Layer.Layer<Journal, unknown>; readonly client: Layer.Layer<SqlClient.SqlClient, unknown> },
  never,
  Scope.Scope
>

export const testForeignTransactions = (setup: Setup): void => {
  /** As in most services, the client is passed as a value, and is not in the context. */
  const test = (
    name: string,
    body: (sql: SqlClient.SqlClient) => Effect.Effect<void, unknown, Journal | Scope.Scope>
  ) =>
    it.live(name, () =>
      Effect.gen(function* () {
        const { client, journal } = yield* setup
        const sql = Context.get(yield* Layer.build(client), SqlClient.SqlClient)
        yield* Effect.provide(Effect.scoped(body(sql)), journal)
      })
    )

  test("every write inside another client's transaction fails, changes nothing, and names the way out", (sql) =>
    Effect.gen(function* () {
      for (const id of ["waits", "fails", "sells"]) yield* Durable.start(Sale, id, { id })
      yield* until(Durable.counts(Sale), ({ blocked, done, waiting }) => Boolean(blocked && done && waiting))
      const journal = yield* Journal
      const sold = (yield* journal.find("Sale", "sells"))!
      const readAll = Effect.all([Durable.list(Sale), Jobs.status("sale")])
      const before = yield* readAll
      const writes: Record<string, Effect.Effect<unknown, unknown, Sale | Jobs>> = {
        start: Durable.start(Sale, "sells"),
        "delayed start": Durable.start(Sale, "sells", { at: new Date(Date.now() + 60_000) }),
        run: Sale.run("sells"),
        signal: Durable.signal(Sale, "waits", { signal: "Pay" }),
        "signal of the definition": Sale.signal("waits", "Pay"),
        "signal with a start": Durable.signal(Sale, "new", { signal: "Pay", start: { input: "waits" } }),
        request: Durable.signal(Sale, "waits", { signal: "Ask" }),
        cancel: Durable.cancel(Sale, "waits"),
        pause: Durable.pause(Sale, "waits"),
        retry: Durable.retry(Sale, "fails"),
        fork: Durable.fork(Sale, "sells", { from: 0, repeat: true }),
        deletion: deleteRuns(journal, [sold]),
        "trigger of a job": Jobs.trigger("sale"),
        "pause of a job": Jobs.pause("sale"),
        "cancellation of a job": Jobs.cancel("sale")
      }
      for (const [name, write] of Object.entries(writes))
        expect(String(yield* Effect.exit(sql.withTransaction(write))), name).toMatch(
          /cannot join.*after the commit.*Effect.updateContext\(Context.omit\(sql.transactionService\)\)/
        )
      expect(yield* sql.withTransaction(readAll)).toEqual(before)
    }).pipe(Effect.provide(workersAndJobs)))

  test("a start succeeds after the commit, or if it deliberately leaves the transaction", (sql) =>
    Effect.gen(function* () {
      const start = (id: string) => Effect.asVoid(Effect.orDie(Durable.start(Sale, "waits", { id })))
      const beside = start("beside").pipe(Effect.updateContext(Context.omit(sql.transactionService)<Sale>))
      yield* Effect.flip(sql.withTransaction(Effect.andThen(beside, Effect.fail("rolled back"))))
      yield* sql.withTransaction(sql.afterCommit(start("callback")))
      const committed = Latch.makeUnsafe()
      const fiber = yield* sql.withTransaction(Effect.forkDetach(Effect.andThen(committed.await, start("forked"))))
      yield* Effect.andThen(committed.open, Fiber.join(fiber))
      expect((yield* Durable.list(Sale)).map(({ id }) => id)).toEqual(["forked", "callback", "beside"])
    }).pipe(Effect.provide(workers)))

  test("workers that begin inside a transaction still start the children of their runs", (sql) =>
    Effect.gen(function* () {
      yield* Durable.start(Basket, "sells", { id: "first" })
      yield* sql.withTransaction(Durable.work(workers))
      expect(yield* Durable.counts(Basket)).toEqual({ done: 1 })
      yield* Durable.start(Basket, "sells", { id: "second" })
      yield* sql.withTransaction(Effect.provide(Durable.wait(Basket, "second"), workers))
    }).pipe(Effect.provide(Durable.client(Basket))))
}
