/** An order workflow with async handlers that blocks after a failure, and fake external services that can be down. */
import { Schema } from "effect"
import { CompensationFailed, Rejected, Workflow } from "sluice"
import { z } from "zod"

export class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.Union([Rejected, CompensationFailed]))
  .signal("Tip", z.number())
  .event("Label", z.string(), { keep: "all" })
  .state("Charge", z.number(), ["Ship"])
  .state("Ship", z.number(), ["Rate"])
  .state("Rate", z.void(), ["Done"])
  .exit("Done", z.number())
  .start("Charge") {}

export const makeShop = () => {
  const carrier = { isDown: true }
  /** Requests to the external services. Each shows only the part of its idempotency key that identifies the step. */
  const calls: Array<string> = []
  const call = (what: string, key: string) => void calls.push(`${what} ${key.split("/").slice(2, 3)}`)
  const order = Order.implement({
    Charge: Order.task("Charge", async ({ payload, run, to }) => {
      call("charge", run.idempotencyKey)
      return to.Ship(payload)
    }).undo(async ({ run }) => call("refund", run.workKey)),
    Ship: Order.task("Ship", async ({ emit, run, to }) => {
      call("ship", run.idempotencyKey)
      await emit.Label("printed")
      if (carrier.isDown) throw new Error("carrier is down")
      return to.Rate()
    }),
    Rate: Order.wait("Rate", {
      Tip: async ({ run, signal, to }) => {
        call("tip", run.idempotencyKey)
        if (signal < 0) throw new Error("negative tip")
        return to.Done(signal)
      }
    })
  })
  return { calls, carrier, order }
}
