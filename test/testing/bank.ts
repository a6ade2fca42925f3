/** A payout workflow written without Effect. */
import { Rejected, Workflow } from "sluice"
import { z } from "zod"

export class Payout extends Workflow.define("Payout")
  .state("Pay", z.int(), ["Paid"])
  .exit("Paid")
  .failure(Rejected)
  .start("Pay") {}

/** Creates a workflow that calls `pay`, and then waits one millisecond per cent before it ends. */
export const makePayout = (pay: (key: string, cents: number) => unknown = () => {}) =>
  Payout.implement({
    Pay: async ({ payload, run, to }) => {
      await pay(run.idempotencyKey, payload)
      return payload === 0 ? to.Paid() : to.Paid.after(payload)
    }
  })
