/**
 * A workflow that makes one charge. When forked, this file acts as a serverless function: it calls `Durable.work`
 * whenever the parent process sends "work".
 */
import { PgClient } from "@effect/sql-pg"
import { Effect, Layer, Redacted, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"

export class Sale extends Workflow.durable("Sale", { timeout: Infinity })
  .state("Charge", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Void)
  .start("Charge") {}

/** A message to the parent process. The parent confirms a charge by sending its key back. */
export type ChildMessage =
  { readonly _tag: "Charge"; readonly run: string; readonly key: string } | { readonly _tag: "Answer" }

if (process.argv[1] === import.meta.filename) {
  const [url, schema] = process.argv.slice(2)
  const say = (said: ChildMessage) => process.send!(said)
  const unconfirmed = new Map<string, () => void>()
  const sale = Sale.implement({
    Charge: function* ({ run, to }) {
      yield* Effect.callback<void>((resume) => {
        unconfirmed.set(run.idempotencyKey, () => resume(Effect.void))
        say({ _tag: "Charge", run: run.id, key: run.idempotencyKey })
      })
      return to.Paid()
    }
  })
  const layer = Durable.layer(sale, { concurrency: 10 }).pipe(
    Layer.provide(PostgresJournal.layer({ schema, lease: "4 seconds" })),
    Layer.provide(PgClient.layer({ url: Redacted.make(url!) }))
  )
  process.on("message", async (message: string) => {
    if (message !== "work") return unconfirmed.get(message)!()
    await Effect.runPromise(Durable.work(layer, { timeout: "1 minute" }))
    say({ _tag: "Answer" })
  })
  process.on("disconnect", () => process.exit())
}
