/**
 * A script that only waits for a run that another process executes. Its arguments are the way to wait, and a SQLite
 * file or PostgreSQL URL.
 */
import { PgClient } from "@effect/sql-pg"
import { Effect, Layer, Redacted, Schema, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"

export class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Price", Schema.Void, { reply: Schema.Int, early: "keep" })
  .state("Pack", Schema.String, ["Quote", "Done"])
  .state("Quote", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pack") {}

export const journalAt = (place: string): Layer.Layer<Durable.Journal, unknown> =>
  place.startsWith("postgres")
    ? Layer.provide(PostgresJournal.layer(), PgClient.layer({ url: Redacted.make(place) }))
    : SqliteJournal.layer({ filename: place })

const started = (way: string) => Durable.start(Order, way)

export const ways: Readonly<Record<string, Effect.Effect<unknown, unknown, Order>>> = {
  run: Order.run("run"),
  fork: Effect.scoped(Effect.flatMap(Order.fork("fork"), (handle) => handle.await)),
  wait: Effect.flatMap(started("wait"), (id) => Durable.wait(Order, id)),
  follow: Effect.flatMap(started("follow"), (id) => Stream.runDrain(Durable.follow(Order, id))),
  request: Effect.flatMap(started("request"), (id) => Order.signal(id, "Price"))
}

if (import.meta.main) {
  const [way, place] = process.argv.slice(2)
  const live = Layer.provide(Durable.client(Order), journalAt(place!))
  // Without a top-level `await`, Node ends with code 0 when nothing keeps it alive.
  Effect.runPromise(Effect.provide(ways[way!]!, live)).then(() => console.log("over"))
}
