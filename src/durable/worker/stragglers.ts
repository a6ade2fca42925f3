/** Runs that have not left a stopping worker, although it has interrupted them. */
import { Effect, Option } from "effect"
import type { ActiveRuns } from "./ActiveRuns.ts"
import type { Execution } from "./execution/Execution.ts"
import type { Invocation } from "./Invocation.ts"

/** Time in which an aborted function can still end, so that its result is stored, in milliseconds. */
const grace = 250

/** Time after which the worker logs the runs that it still waits for, in milliseconds. */
const patience = 3_000

/**
 * Waits until a worker is `quiet`. Runs that wait for a Promise go to the next process, because a Promise may never settle. Finalizers and
 * uninterruptible Effects finish: they need the services of the Layer.
 */
export const awaitStragglers = Effect.fnUntraced(function* (
  active: ActiveRuns,
  quiet: Effect.Effect<void>,
  invocation: Invocation | undefined
): Effect.fn.Return<void> {
  let wait = Math.min(grace, (invocation?.timeout ?? Number.POSITIVE_INFINITY) / 20)
  for (let waited = 0; Option.isNone(yield* Effect.timeoutOption(quiet, wait)); wait = waited) {
    const hung = [...active.all.values()].filter(({ promises }) => promises.open.size > 0)
    yield* Effect.forEach(hung, abandon, { concurrency: "unbounded", discard: true })
    if (waited < patience && waited + wait >= patience) yield* Effect.forEach([...active.all.values()], warnOfDelay)
    waited += wait
  }
})

const abandon = (execution: Execution): Effect.Effect<void> => {
  const { id, state, workflow } = execution.run
  return Effect.andThen(
    Effect.logWarning(
      `Run '${id}' of workflow '${workflow}' is left to the next process, although a Promise of state '${state}' has not settled. Compensated work stays in \`toUndo\` until a repetition succeeds`
    ),
    execution.abandon()
  )
}

const warnOfDelay = ({ run: { id, state, workflow } }: Execution): Effect.Effect<void> =>
  Effect.logWarning(
    `Workflow '${workflow}' cannot stop yet: run '${id}' is in a finalizer, a write or an uninterruptible Effect of state '${state}'. It stops when that has ended`
  )
