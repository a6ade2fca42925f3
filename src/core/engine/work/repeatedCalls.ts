/** Calls that start a new run in place of an earlier one. They are refused if that run has final steps. */
import { Effect } from "effect"
import type { AnyEffect, Callee, RepeatedCall, RetryOptions } from "../../graph/Spec.ts"
import type { Run, Visit } from "../model.ts"
import { guardStartOf } from "../run/frame.ts"
import { calleeIdOf, first, type Generation, generationOfCallee } from "../run/idempotencyKeys.ts"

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

/** Returns the earlier call of the same work, in this visit or in one that it repeats. */
export const repeatedCall = (visit: Visit, generation: Generation = first): RepeatedCall | undefined => {
  const { journal, seq } = visit.runtime
  if (generation.state === 1 && generation.number === 1) return journal?.earlier?.callAt(seq, generation)
  const ids = earlierCallees(visit, generation)
  return ids.length === 0 ? undefined : { ids, renewsFailed: true }
}

/** Returns the ids of the runs that the ended generations of the same work may have called, the latest first. */
const earlierCallees = (visit: Visit, generation: Generation): ReadonlyArray<string> => {
  const { journal, keys, seq } = visit.runtime
  const { branch, number, state } = generation
  if (!keys.format.storesItems || mayHaveUndoneAll(visit)) return []
  const last = { branch, state: branch === undefined ? state - 1 : state, number: number - 1 }
  const idOf = (ended: Generation) => calleeIdOf(keys.origin, seq, ended)
  // A guard may start its work several times at once. No two starts repeat the same callee.
  if (guardStartOf(visit.frame) !== undefined) return number > 1 && keys.generations.hasEnded(last) ? [idOf(last)] : []
  const ids: Array<string> = []
  for (let before = state; before > 0; before--) {
    if (before < state) ids.push(idOf({ branch, state: before, number }))
    if (branch !== undefined && number > 1) ids.push(idOf({ ...last, state: before }))
  }
  return [...ids, ...(journal?.earlier?.callAt(seq, { ...first, branch })?.ids ?? [])]
}

/** Whether a compensation of the caller may have undone all that a callee has done. */
const mayHaveUndoneAll = ({ named, node, runtime }: Visit): boolean => {
  const { compensated = false, policies = [] } =
    runtime.machine.graph.places.find(({ name }) => name === node.name)?.work ?? {}
  if (policies.some(({ kind }) => kind === "compensate")) return true
  return typeof compensated === "boolean" ? compensated : compensated.some((name) => name === named?.name)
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
