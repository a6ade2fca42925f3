/** The scheduled job of a scenario, which sends a bill on each of nine ticks. */
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Scheduler from "sluice/scheduler"
import type { Job } from "../life/Life.ts"
import type { Program } from "./Program.ts"

/** Times of all ticks, in milliseconds. */
export const ticks = [0, 1, 2].flatMap((minute) => [10, 30, 50].map((second) => (minute * 60 + second) * 1000))

export const billOf = (tick: number): string => `bills/bill:/t${tick}`

export const defineBill = (suffix: number) =>
  class extends Workflow.durable(`Bill${suffix}` as "Bill", { timeout: "1 day" })
    .state("Bill", Schema.Int, ["Billed"])
    .exit("Billed")
    .start("Bill") {}

export const billing = ({ business, process }: Program, { missed, overlap, slow }: Job) => {
  const { bank, diary, world } = business
  const Bill = defineBill(world.suffix)
  const bill = Bill.implement({
    *Bill({ payload, run, to }) {
      const id = billOf(payload)
      const recordActivity = () =>
        process.isOut || diary.beginnings.push({ runId: run.id, visit: id, path: "bills", at: world.now })
      recordActivity()
      // Skip the delay under `Durable.work`, because no call would be long enough to finish the bill.
      if (slow && !world.life.work) yield* Effect.sleep("25 seconds")
      recordActivity()
      yield* Effect.orDie(bank.pay({ id, key: run.idempotencyKey, account: "bills", by: process }))
      return to.Billed()
    }
  })
  class Jobs extends Scheduler.define(`Jobs${world.suffix}` as "Jobs", {
    bill: Scheduler.job(Bill, {
      cron: "10,30,50 0-2 0 1 1 *",
      input: ({ time }) => time.epochMilliseconds,
      missed: missed ?? "last",
      overlap: overlap ?? "skip"
    })
  }) {}
  const { grace } = world.life
  return { Jobs, layer: Layer.provide(Jobs.layer(), Durable.layer(bill, { shutdownTimeout: grace })) }
}
