/** A payout and its bank, without Effect. */
import { Rejected, Workflow } from "sluice"
import { z } from "zod"

export class Payout extends Workflow.define("Payout")
  .state("Pay", z.int(), ["Paid"])
  .exit("Paid")
  .failure(Rejected)
  .start("Pay") {}

/** Makes a workflow that pays, and ends so many milliseconds later as it has paid cents. */
export const makePayout = (pay: (key: string, cents: number) => unknown = () => {}) =>
  Payout.implement({
    Pay: async ({ payload, run, to }) => {
      await pay(run.idempotencyKey, payload)
      return payload === 0 ? to.Paid() : to.Paid.after(payload)
    }
  })
