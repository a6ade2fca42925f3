/** A job in two versions. Version 2 renames `Approve` to `Review`, and counts cents instead of euros. */
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as z from "zod"

export class Job1 extends Workflow.durable("Job", { timeout: "7 days" })
  .signal("Go")
  .state("Draft", z.int(), ["Approve"])
  .state("Approve", z.int(), ["Ship"])
  .state("Ship", z.void(), ["Done"])
  .exit("Done", z.string())
  .phase("Open", ["Draft", "Approve"])
  .start("Draft") {}

export const job1 = Job1.implement({
  Draft: Job1.wait("Draft", { Go: ({ payload, to }) => to.Approve(payload) }),
  Approve: Job1.wait("Approve", { Go: ({ to }) => to.Ship() }),
  Ship: Job1.wait("Ship", { Go: ({ to }) => to.Done("shipped") })
})

export class Job extends Workflow.durable("Job", { timeout: "7 days", version: 2 })
  .signal("Go")
  .state("Draft", z.int(), ["Review"])
  .state("Review", z.int(), ["Ship"])
  .state("Ship", z.void(), ["Done"])
  .exit("Done", z.string())
  .phase("Open", ["Draft", "Review"])
  .start("Draft") {}

export const job = Job.implement({
  Draft: Job.wait("Draft", { Go: ({ payload, to }) => to.Review(payload) }),
  Review: Job.wait("Review", { Go: ({ to }) => to.Ship() }),
  Ship: Job.wait("Ship", { Go: ({ to }) => to.Done("shipped") })
})

export const fromV1 = Durable.migrate(Job1, Job, {
  input: ({ input }) => input * 100,
  states: {
    Draft: ({ payload, to }) => to.Draft(payload * 100),
    Approve: ({ payload, to }) => to.Review(payload * 100)
  }
})
