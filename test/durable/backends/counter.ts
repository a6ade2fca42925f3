/** Workflows for tests in which several browser tabs share one storage. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

const Total = Schema.Struct({ total: Schema.Int, ballast: Schema.String })

export class Counter extends Workflow.durable("Counter", { timeout: Infinity })
  .signal("Add", Schema.Int)
  .state("Count", Total, ["Count"])
  .start("Count") {}

export const counter = Counter.implement({
  Count: Counter.wait("Count", {
    Add: ({ payload, signal, to }) => to.Count({ ...payload, total: payload.total + signal })
  })
})

export class Job extends Workflow.durable("Job", { timeout: Infinity })
  .state("Work", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .start("Work") {}

export const jobWith = (work: (id: string) => Effect.Effect<void>) =>
  Job.implement({ Work: ({ run, to }) => Effect.as(work(run.id), to.Done()) })
