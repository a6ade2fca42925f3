/**
 * Runs one order on any JavaScript runtime, and prints the charge's idempotency key and the exit. Usage:
 * `shop.mjs hang|finish FILE|URL SCHEMA`.
 */
import { PgClient } from "@effect/sql-pg"
import { Console, Effect, Layer, Logger, Redacted, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"

const [role, where = "", schema] = process.argv.slice(2)

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Approval")
  .state("Charge", Schema.Void, ["Approve"])
  .state("Approve", Schema.Void, ["Shipped"])
  .exit("Shipped")
  .start("Charge") {}

const order = Order.implement({
  Charge: function* ({ run, to }) {
    yield* Console.log(run.idempotencyKey)
    if (role === "hang") yield* Effect.sleep("10 minutes")
    return to.Approve()
  },
  Approve: Order.wait("Approve", { Approval: ({ to }) => to.Shipped() })
})

const storage: Layer.Layer<Durable.Journal | SqlClient.SqlClient, Error> = where.startsWith("postgres:")
  ? Layer.provideMerge(PostgresJournal.layer({ schema }), PgClient.layer({ url: Redacted.make(where) }))
  : Layer.merge(SqliteJournal.layer({ filename: where }), SqliteJournal.sqlClient({ filename: where }))

await Effect.gen(function* () {
  const sql = yield* SqlClient.SqlClient
  yield* sql`create table if not exists orders (id text)`.raw
  yield* Durable.start(Order, undefined, { id: "o-1" })
  if (role === "finish")
    yield* sql.withTransaction(Effect.andThen(sql`select 1`.values, Order.signal("o-1", "Approval")))
  yield* Console.log((yield* Durable.wait(Order, "o-1"))._tag)
}).pipe(
  Effect.provide(Durable.layer(order).pipe(Layer.provideMerge(storage), Layer.provide(Logger.layer([])))),
  Effect.catch(({ message }) => Console.log(message)),
  Effect.runPromise
)
