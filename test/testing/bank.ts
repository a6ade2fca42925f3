/** A payout workflow written without Effect. */
import { Rejected, Workflow } from "sluice"
import { z } from "zod"

export class Payout extends Workflow.durable("Payout", { timeout: Infinity })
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

const InMemoryPayout = Workflow.define("Payout").state("Pay", z.int(), ["Paid"]).exit("Paid").start("Pay")

/** Creates a workflow without a journal that calls `pay`, and then waits one millisecond per cent. */
export const makeInMemoryPayout = (pay: () => unknown = () => {}) =>
  InMemoryPayout.implement({
    Pay: async ({ payload, to }) => {
      await pay()
      return to.Paid.after(payload)
    }
  })
