/** An order that is charged, and then waits for a decision. A refusal refunds it. */
import { CompensationFailed, Rejected, Workflow } from "sluice"
import { z } from "zod"
import type { Bank } from "./bank.ts"

export class Order extends Workflow.define("PlainOrder")
  .signal("Decision", z.object({ approved: z.boolean() }))
  .state("Charge", z.object({ cents: z.int().positive() }), ["Decide"])
  .state("Decide", z.object({ receipt: z.string() }), ["Accepted", "Refused"])
  .exit("Accepted", z.object({ receipt: z.string() }))
  .exit("Refused", z.object({ reason: z.string() }), { rollback: true })
  .failure(Rejected)
  .failure(CompensationFailed)
  .start("Charge") {}

const retry = { times: 10, delay: "1 second", maxDelay: "1 minute" } as const

export const makeOrder = (bank: Bank) =>
  Order.implement(
    {
      Charge: Order.task("Charge", async ({ payload, run, to }) =>
        to.Decide({ receipt: await bank.charge(run.idempotencyKey, payload.cents) })
      )
        .retry(retry)
        // A charge without a response may have been made, so `unfinished` refunds it, too.
        .compensate(
          { Decide: ({ run }) => bank.refund(run.workKey) },
          { unfinished: ({ run }) => bank.refund(run.workKey), retry }
        ),

      Decide: Order.wait("Decide", {
        Decision: ({ payload, signal, to }) =>
          signal.approved ? to.Accepted(payload) : to.Refused({ reason: "not approved" })
      }).after("3 days", ({ to }) => to.Refused({ reason: "no decision" }))
    },
    { onFailure: "block" }
  )
