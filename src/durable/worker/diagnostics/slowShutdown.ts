/** Runs that have not left a stopping worker in time. */
import { Duration, Effect, Option } from "effect"
import type { ActiveRuns } from "../ActiveRuns.ts"
import type { Execution } from "../execution/Execution.ts"
import type { Invocation } from "../serverless/Invocation.ts"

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
  const open = [...execution.promises.open]
  const pending = open.some(({ kind }) => kind === "Promise")
    ? `a Promise of state '${state}' has not settled`
    : `an Effect of state '${state}' is still in its \`grace\``
  const warning = Effect.logWarning(
    `Run '${id}' of workflow '${workflow}' is left to the next process, although ${pending}. Compensated work stays in \`toUndo\` until a repetition succeeds`
  )
  // Work in its grace period must not outlive the services of the Layer.
  const cutOff = Effect.forEach(open, (work) => work.cutOff, { concurrency: "unbounded", discard: true })
  return Effect.andThen(Effect.andThen(warning, execution.abandon()), cutOff)
}

const warnOfDelay = ({ run: { id, state, workflow } }: Execution): Effect.Effect<void> =>
  Effect.logWarning(
    `Workflow '${workflow}' cannot stop yet: run '${id}' is in a finalizer, a write or an uninterruptible Effect of state '${state}'. It stops when that has ended`
  )

/** Warns of the steps that have had almost the whole call. One that began later may end in the next call. */
export const warnOfLongSteps = (
  workflow: string,
  active: ActiveRuns,
  { began, timeout }: Invocation
): Effect.Effect<void> => {
  const long = [...active.all.values()].filter(({ visit }) => visit.begins <= began + timeout / 10)
  const examples = new Map(long.map(({ loaded, run }) => [run.node.name, loaded.id]))
  return Effect.forEach(
    examples,
    ([state, id]) =>
      Effect.logWarning(
        `State '${state}' of run '${id}' in workflow '${workflow}' did not end within the \`timeout\` of \`work\` (${Duration.format(Duration.millis(timeout))}). Each call restarts it, so it may never end: raise \`timeout\`, or divide the work into several states`
      ),
    { discard: true }
  )
}
