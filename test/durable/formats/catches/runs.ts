/** A run that was shut down while the refund before its `.catch` waited for another attempt. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"

export class Sale extends Workflow.durable("Sale", { timeout: "100 days" })
  .state("Charge", Schema.Void, ["Paid", "Unpaid"])
  .exit("Paid")
  .exit("Unpaid", Schema.String)
  .start("Charge") {}

export const salesWith = (request: (key: string) => Effect.Effect<void, string>) => {
  const Charge = Sale.task("Charge", ({ run, to }) => Effect.as(request(run.idempotencyKey), to.Paid()))
    .undo(({ run }) => request(run.idempotencyKey), { retry: { times: 1, delay: "1 minute" } })
    .catch(({ error, to }) => to.Unpaid(String(error)))
  return Durable.layer(Sale.implement({ Charge }), { shutdownTimeout: 0 })
}

export const leave = Effect.provide(
  Effect.andThen(Durable.start(Sale, undefined, { id: "s" }), Effect.sleep("2 seconds")),
  salesWith(() => Effect.fail("no answer"))
)
