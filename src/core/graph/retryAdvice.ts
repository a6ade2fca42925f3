/**
 * Gives advice where a retry can make an error type false. The type of `task.after(5, ping).retry({ delay })` has no
 * error, because the retry never gives up. But a retry does not repeat `ping`, whose first failure ends the run.
 *
 * A stricter type would reject correct programs, and at startup we cannot see whether `ping` can fail. So we only advise
 * another order, and only where that changes no run.
 */
import { Array, Predicate, Schedule } from "effect"
import type { Graph } from "./Graph.ts"
import type { HandlerSpec, Policy } from "./HandlerSpec.ts"
import { hasTrait } from "./policyTraits.ts"
import { isUnrepeatable } from "./unrepeatableWork.ts"

/**
 * Whether this argument of `.retry` may remove errors from the type. A condition does so if it is a type predicate. Like
 * the compiler, we look at keys rather than values, which may come from settings that load later.
 */
export const mayNarrowErrors = (options: unknown): boolean => {
  const has = (key: string): boolean => Predicate.hasProperty(options, key)
  return !Schedule.isSchedule(options) && !["times", "schedule"].some(has) && ["delay", "while", "until"].some(has)
}

export const findRetryAdvice = (
  graph: Graph,
  specs: ReadonlyMap<string, HandlerSpec> = new Map(),
  shared: ReadonlyArray<Policy> = []
): ReadonlyArray<string> => [
  ...adviceFor("the shared `policy`", shared),
  // A `.retry` must stay behind the handlers of unrepeatable work, and there it removes no error from the type.
  ...[...specs].flatMap(([state, spec]) =>
    isUnrepeatable(graph, spec.work) ? [] : adviceFor(`state '${state}'`, advisablePolicies(spec))
  )
]

/**
 * A wait's first `.after` is its deadline, which a retry does repeat. A reader who is told to move `.after` would move the
 * deadline too, and that changes runs.
 */
const advisablePolicies = ({ policies, work }: HandlerSpec): ReadonlyArray<Policy> =>
  work._tag === "wait" && work.limit !== undefined ? policies.filter(({ _tag }) => _tag !== "after") : policies

const adviceFor = (owner: string, policies: ReadonlyArray<Policy>): ReadonlyArray<string> => {
  const movable = policies.filter(
    (policy, index) => hasTrait(policy, "listens") && reachesNarrowingRetry(policies.slice(index + 1))
  )
  const names = Array.dedupe(movable.map(({ _tag }) => `\`.${_tag}\``)).join(" and ")
  return names
    ? [
        `${owner}: \`.retry\` does not repeat the handlers of ${names}, but may remove their errors from the type. In case they can fail, put ${names} after \`.retry\`, which changes no run`
      ]
    : []
}

/** A catch or a compensation covers the handlers before it, so they cannot move past it. */
const reachesNarrowingRetry = (later: ReadonlyArray<Policy>): boolean =>
  Array.takeWhile(later, (policy) => !hasTrait(policy, "catches") && policy._tag !== "undo").some(
    (policy) => policy._tag === "retry" && policy.mayNarrowErrors
  )
