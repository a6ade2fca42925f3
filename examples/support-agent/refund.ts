/** The refund workflow, with one run per refund. The model can only request a refund, and a person must approve it. */
import { type Rejected, Workflow } from "sluice"
import * as z from "zod"
import { Claim } from "./model.ts"

// An approved refund must be paid however long the bank is down, so it has no timeout.
export class Refund extends Workflow.durable("Refund", { timeout: Number.POSITIVE_INFINITY })
  .signal("Approve")
  .signal("Decline")
  .state("Decide", Claim.extend({ chat: z.string() }), ["Pay", "Notify"])
  .state("Pay", z.void(), ["Notify"])
  .state("Notify", z.enum(["paid", "declined", "not decided in time"]), ["Ended"])
  .exit("Ended", z.string())
  .start("Decide") {}

/** `Pay` and `Notify` must be idempotent: calling either again with the same key must have no further effect. */
export type Pay = (claim: Claim, key: string) => Promise<void>
export type Notify = (chat: string, text: string, key: string) => Promise<void>

export const makeRefund = (pay: Pay, notify: Notify): Workflow.Workflow<typeof Refund, Rejected, never> =>
  Refund.implement({
    Decide: Refund.wait("Decide", {
      Approve: ({ to }) => to.Pay(),
      Decline: ({ to }) => to.Notify("declined")
    }).after("3 days", ({ to }) => to.Notify("not decided in time")),

    Pay: Refund.task("Pay", async ({ input, run, to }) => {
      await pay(input, run.idempotencyKey)
      return to.Notify("paid")
    }).retry({ times: 10, delay: "1 second" }),

    Notify: Refund.task("Notify", async ({ input, payload, run, to }) => {
      await notify(input.chat, `The refund of order ${input.order} was ${payload}.`, run.idempotencyKey)
      return to.Ended(payload)
    }).retry({ times: 10, delay: "1 second" })
  })
