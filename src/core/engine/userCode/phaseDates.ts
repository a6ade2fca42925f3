/** Calls the date functions of a state's phases while the delayed transition into the state has not ended. */
import { limitProblems, toLimit } from "../../base/numericValidation.ts"
import { StateVisit, withInput } from "../contexts.ts"
import type { Node, Run } from "../model.ts"
import { type Delay, PhaseDeadlines } from "../PhaseDeadlines.ts"
import { instantOf } from "../time.ts"

/** The visit that begins when the delay ends. */
interface DelayedVisit {
  readonly node: Node
  readonly seq: number
  readonly payload: unknown
}

/** Returns `undefined` if no phase of the state has a deadline. */
export const phaseDeadlinesOf = (run: Run, visit: DelayedVisit, delay: Delay): PhaseDeadlines | undefined =>
  visit.node.phaseTimers.size === 0
    ? undefined
    : new PhaseDeadlines(visit.node.phaseTimers, delay, (name) => askDate(run, visit, name, delay.endsAt))

/**
 * `Workflow.now` shows the delay's end during the call. Otherwise a phase that ends "today at 17:00" would cut off a job
 * that sleeps until tomorrow morning.
 */
const askDate = (run: Run, visit: DelayedVisit, name: string, endsAt: number): number | undefined => {
  run.extras.assumedTime = endsAt
  try {
    // The cast only hides the type of the context, which depends on the definition.
    const limit = visit.node.computedLimits.get(name)!(contextOf(run, visit) as never)
    return limitProblems("", limit).length > 0 ? undefined : instantOf(toLimit(limit), endsAt)
  } catch {
    return undefined
  } finally {
    run.extras.assumedTime = undefined
  }
}

/** The visit's own `context` would give the key of the state that the run may still be in, and record it as used. */
const contextOf = (run: Run, { node, payload, seq }: DelayedVisit): object => {
  const { abortSignal, attempt, emit, state, store } = new StateVisit(run, node, payload, 1, undefined)
  const key = run.keys.keyAt(seq, undefined)
  const info = { id: run.id, idempotencyKey: key, key }
  return withInput(run, { run: info, state, payload, attempt, store, emit, abortSignal })
}
