/** Calls that start a new run in place of an earlier one. They are refused if that run has final steps, or was cancelled. */
import { Effect, Exit } from "effect"
import {
  AllBranchesFailed,
  CompensationFailed,
  QuorumNotReached,
  RunCancelled,
  ToleranceExceeded
} from "../../base/Errors.ts"
import type { AnyEffect, ChildWorkflow, RetryOptions } from "../../graph/HandlerSpec.ts"
import { cancellationOf } from "../idempotency/CancelledCalls.ts"
import { generationOfCallee, type WorkId } from "../idempotency/idempotencyKeys.ts"
import type { Run, Visit } from "../model.ts"

/**
 * Returns what happens in place of a call whose new callee would repeat a cancelled one, or final steps; `undefined` for any other call.
 * Final steps are left for a guard, and for a visit that restarts. After a restart, a callee that has failed gives its failure once more.
 */
export const refusedCall = (run: Run, callee: ChildWorkflow, generation: WorkId | undefined): AnyEffect | undefined => {
  const cancelled = run.keys.cancelledCall(generation?.branch)
  if (cancelled !== undefined && cancelled.id !== run.keys.calleeIdOf(generation)) {
    const { fate, id } = cancelled
    // A retry of this run may lift only what its own visit has noted.
    const noted = run.keys.noteCancelled(generation?.branch, id, fate) ?? Effect.void
    const before = fate === "below" ? Effect.andThen(noted, callee.failAgain(id)) : noted
    return Effect.andThen(before, Effect.fail(new RunCancelled({ workflow: callee.name, runId: id })))
  }
  const { finalCalls } = run.keys
  const repeated = finalCalls?.repeatedBy(run.keys.calleeIdOf(generation))
  if (repeated === undefined) return undefined
  const refused = Effect.die(refusalOf(run, repeated))
  return finalCalls!.recovered.delete(repeated) ? Effect.andThen(callee.failAgain(repeated), refused) : refused
}

/** Notes whether a call has failed because an operator has cancelled its callee, or a run below it. */
export const noteEnd = (
  { named, runtime: { keys } }: Visit,
  id: string,
  exit: Exit.Exit<unknown, unknown>
): Effect.Effect<void> | undefined => {
  // An operator may have retried the callee after its cancellation.
  if (Exit.isSuccess(exit)) return keys.cancelledCall(named) && keys.noteCancelled(named, id, "over")
  const cancellation = cancellationOf(exit.cause)
  return cancellation && keys.noteCancelled(named, id, cancellation.runId === id ? "cancelled" : "below")
}

/** Makes a retry end with the failure of its attempt, if the next attempt would repeat final steps, or its failure forbids it. */
export const unlessFinal = (visit: Visit, options: RetryOptions): RetryOptions => ({
  ...options,
  until: (failure) => {
    if (forbidsRetry(failure)) return true
    const { runtime: run } = visit
    const repeated = repeatedByRetry(visit)
    const isOver = options.until?.(failure) ?? false
    if (repeated === undefined) return isOver
    return Effect.flatMap(Effect.isEffect(isOver) ? isOver : Effect.succeed(isOver), (isOver) => {
      if (isOver) return Effect.succeed(true)
      const error = refusalOf(run, repeated)
      run.keys.finalCalls!.refusal = { seq: run.seq, error }
      return Effect.as(Effect.logWarning(error.message), true)
    })
  }
})

/** Whether a failure is the failed rollback of a callee, its cancellation, or that of a join which contains one. */
export const forbidsRetry = (failure: unknown): boolean =>
  errorsIn(failure).some((error) => error instanceof CompensationFailed || error instanceof RunCancelled)

/** Returns the errors of the branches within the failure of a join, at any depth, or else the failure itself. */
export const errorsIn = (failure: unknown): ReadonlyArray<unknown> =>
  failure instanceof AllBranchesFailed || failure instanceof QuorumNotReached || failure instanceof ToleranceExceeded
    ? failure.failures.flatMap(({ error }) => errorsIn(error))
    : [failure]

/** Returns the id of a callee whose final steps the next attempt of a state, or of a branch, would repeat. */
export const repeatedByRetry = ({ frame, named, runtime: { keys } }: Visit): string | undefined => {
  const { finalCalls } = keys
  if (finalCalls === undefined) return undefined
  const branches = named === undefined ? finalCalls.of(keys.seq).map((id) => generationOfCallee(id).branch) : [named]
  return branches
    .map((branch) => finalCalls.repeatedBy(keys.calleeIdOf(keys.generationOfCall(branch, frame))))
    .find((id) => id !== undefined)
}

const refusalOf = ({ state, workflow }: Run, callee: string): Error =>
  new Error(
    `State '${state}' of workflow '${workflow}' does not repeat its call: the child workflow '${callee}' has final steps, which a new run would execute again. Catch the failure, or retry only the work that has failed: within the child workflow, or in its own branch`
  )
