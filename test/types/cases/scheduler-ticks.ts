/** Rejects a durable job whose ticks differ, unless it says what happens to those that cannot start on time. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Scheduler from "sluice/scheduler"

class Bill extends Workflow.durable("Bill", { timeout: "7 days" })
  .state("Write", Schema.String, ["Sent"])
  .exit("Sent")
  .start("Write") {}

class Draft extends Workflow.define("Draft").state("Write", Schema.String, ["Sent"]).exit("Sent").start("Write") {}

const input = ({ id }: Scheduler.Tick) => id

export const neither = Scheduler.job(Bill, { cron: "0 2 * * *", input: ({ id }) => id }) // expect: "set 'missed' and 'overlap'"
export const noOverlap = Scheduler.job(Bill, { every: "1 day", input, missed: "all" }) // expect: "set 'missed' and 'overlap'"
export const noMissed = Scheduler.job(Bill, { every: "1 day", input, overlap: "queue" }) // expect: "set 'missed' and 'overlap'"

export const correct = [
  Scheduler.job(Bill, { cron: "0 2 * * *", input: ({ id }) => id, missed: "all", overlap: "queue" }),
  Scheduler.job(Bill, { cron: "0 2 * * *", input: "the same every night" }),
  Scheduler.job(Bill, { input }),
  Scheduler.job(Draft, { cron: "0 2 * * *", input })
]
