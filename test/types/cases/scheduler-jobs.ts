/** Rejects invalid options for a job's schedule, input and limits. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Scheduler from "sluice/scheduler"
import { purchase } from "../right/buying.ts"

class Sync extends Workflow.define("Sync")
  .state("Pull", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .start("Pull") {}

class Report extends Workflow.define("Report")
  .state("Write", Schema.Struct({ day: Schema.String }), ["Done"])
  .exit("Done", Schema.Void)
  .start("Write") {}

export const hour = Scheduler.job(Sync, { cron: "0 24 * * *" }) // expect: 'hour cannot be 24'
export const fields = Scheduler.job(Report, { cron: "0 2 * *", input: { day: "" } }) // expect: '5 or 6 fields, not 4'
export const misspelt = Scheduler.job(Sync, { evry: "5 minutes" }) // expect: "'evry'"
export const missing = Scheduler.job(Report) // expect: 'but got 1'
export const missingAmongOthers = Scheduler.job(Report, { cron: "0 2 * * *" }) // expect: "'input'"
export const wrong = Scheduler.job(Report, { every: "1 day", input: { day: 1 } }) // expect: 'number', 'string'
export const wrongResult = Scheduler.job(Report, { every: "1 day", input: ({ id }) => ({ day: id.length }) }) // expect: 'number', 'string'
export const unwanted = Scheduler.job(Sync, { every: "1 day", input: 1 }) // expect: "'input'"
export const trip = Scheduler.job(Sync, { every: "1 day", trip: 0 }) // expect: 'trip', 'at least 1', '0'
export const workflow = Scheduler.job(purchase, { input: { id: "a", total: 1 } }) // expect: 'this is a workflow: pass its definition'
