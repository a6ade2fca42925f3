/** A workflow that both 0.12.0 and today's release can execute. Its only step waits until the test lets it finish. */
import { Effect, Latch, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"

class Job extends Workflow.durable("Job", { timeout: "1 day" })
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Work") {}

const mayFinish = Latch.makeUnsafe()

/** The keys of the steps that this process has begun, and of those that it is still executing. */
const steps = { begun: [] as Array<string>, working: new Set<string>() }

export const worker = Durable.layer(
  Job.implement({
    Work: ({ run: { idempotencyKey }, to }) => {
      steps.begun.push(idempotencyKey)
      steps.working.add(idempotencyKey)
      const leave = Effect.sync(() => steps.working.delete(idempotencyKey))
      return Effect.as(Effect.ensuring(mayFinish.await, leave), to.Done())
    }
  })
)

export const client = Durable.client(Job)

/** Executes a command such as `start a`, and returns its result or its error as a string. */
export const execute = (command: string): Effect.Effect<string, never, Job> => {
  const [verb, id = ""] = command.split(" ")
  const commands: Record<string, Effect.Effect<unknown, unknown, Job>> = {
    start: Effect.suspend(() => Durable.start(Job, undefined, { id })),
    cancel: Effect.suspend(() => Durable.cancel(Job, id)),
    status: Effect.suspend(() => Effect.map(Durable.get(Job, id), ({ status }) => status)),
    finish: mayFinish.open,
    begun: Effect.sync(() => steps.begun),
    working: Effect.sync(() => steps.working.size)
  }
  return Effect.matchCause(commands[verb!]!, { onSuccess: String, onFailure: String })
}
