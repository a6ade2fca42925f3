/** The remedies that docs/reference/compiler-errors.md gives for correct workflows that the compiler rejects. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

class NoConfig extends Schema.TaggedError<NoConfig>()("NoConfig", {}) {}
declare const isConfigured: boolean

class Ticker extends Workflow.define("Ticker")
  .signal("Stop")
  .state("Tick", Schema.Void, ["Tick"])
  .exit("Stopped")
  .phase("On", ["Tick"], ["Stopped"])
  .start("Tick") {}

Ticker.implement(
  Workflow.phase(Ticker, "On", { Tick: ({ to }) => to.Tick.after("1 second") }, (step) =>
    step.on({ Stop: ({ to }) => to.Stopped() })
  )
)

class Worker extends Workflow.define("Worker")
  .failure(NoConfig)
  .state("SetUp", Schema.Void, ["Work"])
  .state("Work", Schema.Void, ["Work"])
  .start("SetUp") {}

Worker.implement({
  SetUp: ({ to }) => (isConfigured ? Effect.succeed(to.Work()) : Effect.fail(new NoConfig())),
  Work: ({ to }) => to.Work.after("1 second")
})

class Job extends Workflow.define("Job")
  .signal("Next")
  .state("Begin", Schema.Void, ["CleanUp"])
  .state("CleanUp", NoConfig, ["Failed"])
  .exit("Failed", NoConfig)
  .start("Begin") {}

Job.implement({
  Begin: (): any => {
    throw new Error("to do")
  },
  CleanUp: ({ payload, to }) => to.Failed(payload)
})

const next = (id: string): Effect.Effect<void> => Effect.orDie(job.signal(id, "Next"))

const job = Job.implement({
  *Begin({ run, to }) {
    yield* next(run.id)
    return to.CleanUp(new NoConfig())
  },
  CleanUp: Job.wait("CleanUp", { Next: ({ payload, to }) => to.Failed(payload) })
})
