/**
 * An order that charges the customer and then waits for a decision. If it is refused, `rollback: true` refunds the
 * charge.
 */
import { Workflow } from "sluice"
import * as z from "zod"
import type { Bank } from "./bank.ts"

export class Order extends Workflow.durable("PlainOrder", { timeout: "7 days" })
  .signal("Decision", z.object({ approved: z.boolean() }))
  .state("Charge", z.object({ cents: z.int().positive() }), ["Decide"])
  .state("Decide", z.object({ receipt: z.string() }), ["Accepted", "Refused"])
  .exit("Accepted", z.object({ receipt: z.string() }))
  .exit("Refused", z.object({ reason: z.string() }), { rollback: true })
  .start("Charge") {}

export const makeOrder = (bank: Bank) =>
  Order.implement({
    Charge: Order.task("Charge", async ({ abortSignal, payload, run, to }) =>
      to.Decide({ receipt: await bank.charge(run.idempotencyKey, payload.cents, abortSignal) })
    )
      .timeout("10 seconds")
      .retry({ times: 10, delay: "1 second", maxDelay: "1 minute" }) // the delay doubles
      // `undo` also runs if the charge never got a response, because the bank may still have taken the money.
      .undo(({ run }) => bank.refund(run.workKey)),

    Decide: Order.wait("Decide", {
      Decision: ({ payload, signal, to }) =>
        signal.approved ? to.Accepted(payload) : to.Refused({ reason: "not approved" })
    }).after("3 days", ({ to }) => to.Refused({ reason: "no decision" }))
  })
