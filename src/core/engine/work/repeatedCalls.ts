/** Refuses to repeat a call whose callee has final steps, if the call would start a new run. */
import { Effect } from "effect"
import type { AnyEffect, Callee, RetryOptions } from "../../graph/Spec.ts"
import type { Run, Visit } from "../model.ts"
import { type Generation, generationOfCallee } from "../run/idempotencyKeys.ts"

/**
 * Returns what happens in place of a call whose new callee would repeat final steps; `undefined` for any other call. That is left for a
 * guard, and for a visit that restarts. After a restart, a callee that has failed gives its failure once more.
 */
export const refusedCall = (run: Run, callee: Callee, generation: Generation | undefined): AnyEffect | undefined => {
  const { finalCalls } = run.keys
  const repeated = finalCalls?.repeatedBy(run.keys.calleeIdOf(generation))
  if (repeated === undefined) return undefined
  const refused = Effect.die(refusalOf(run, repeated))
  return finalCalls!.recovered.delete(repeated) ? Effect.andThen(callee.failAgain(repeated), refused) : refused
}

/** Makes a retry end with the failure of its attempt, if the next attempt would repeat final steps. */
export const unlessFinal = (visit: Visit, options: RetryOptions): RetryOptions => ({
  ...options,
  until: (failure) => {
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

/** Returns the id of a callee whose final steps the next attempt of a state, or of a branch, would repeat. */
export const repeatedByRetry = ({ frame, named, runtime: { keys, seq } }: Visit): string | undefined => {
  const { finalCalls } = keys
  if (finalCalls === undefined) return undefined
  const branches = named === undefined ? finalCalls.of(seq).map((id) => generationOfCallee(id).branch) : [named]
  return branches
    .map((branch) => finalCalls.repeatedBy(keys.calleeIdOf(keys.generationOf(branch, frame))))
    .find((id) => id !== undefined)
}

const refusalOf = ({ state, workflow }: Run, callee: string): Error =>
  new Error(
    `State '${state}' of workflow '${workflow}' does not repeat its call: the callee '${callee}' has final steps, which a new run would execute again. Catch the failure, or retry only the work that has failed: within the callee, or in its own branch`
  )
