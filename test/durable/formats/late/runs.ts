/** A run that was shut down while the Promise of its charge was still pending. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"

export class Sale extends Workflow.durable("Sale", { timeout: "1 day" })
  .state("Charge", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

export const salesWith = (request: (key: string) => Promise<unknown>) => {
  const Charge = Sale.task("Charge", async ({ run, to }) => {
    await request(run.idempotencyKey)
    return to.Paid()
  }).undo(async ({ run }) => void (await request(run.idempotencyKey)))
  return Durable.layer(Sale.implement({ Charge }), { shutdownTimeout: 0 })
}

export const leave = Effect.provide(
  Effect.andThen(Durable.start(Sale, undefined, { id: "s" }), Effect.sleep("2 seconds")),
  salesWith(() => new Promise(() => {}))
)
