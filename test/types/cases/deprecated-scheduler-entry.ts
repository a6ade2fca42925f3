/** Rejects mistakes in the deprecated `Scheduler.entry` and `Scheduler.cron`. */
import { Schema } from "effect"
import { Scheduler, Workflow } from "sluice"
import { shop } from "../right/workflow.ts"

class Report extends Workflow.define("Report")
  .state("Write", Schema.Struct({ day: Schema.String }), ["Done"])
  .exit("Done", Schema.Void)
  .start("Write") {}

const daily = Scheduler.cron("0 2 * * *", "Europe/Berlin")
const input = { day: "" }

export const valid = Scheduler.entry(Report, daily, { input })

export const missingInput = Scheduler.entry(Report, daily) // expect: 'but got 2'
export const wrongInput = Scheduler.entry(Report, daily, { input: { day: 1 } }) // expect: 'number', 'string'
export const tripZero = Scheduler.entry(Report, daily, { input, trip: 0 }) // expect: 'trip', 'at least 1', '0'
export const noTrigger = Scheduler.entry(Report, "0 2 * * *", { input }) // expect: 'string', 'Trigger'
export const noDefinition = Scheduler.entry(shop, Scheduler.manual, {}) // expect: 'this is a workflow: pass its definition'

export const fourFields = Scheduler.cron("0 2 * *") // expect: '5 or 6 fields, not 4'
export const hour = Scheduler.cron("0 24 * * *") // expect: 'hour cannot be 24'
export const zone = Scheduler.cron("0 2 * * *", 1) // expect: 'number', 'string'
