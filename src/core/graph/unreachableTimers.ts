/** Rejects a timer that can never fire, such as a 45-day dispute window in a workflow whose runs time out after 30 days. */
import { Duration } from "effect"
import { toLimit } from "../base/numericValidation.ts"
import type { Graph } from "./Graph.ts"
import type { HandlerSpec, Policy, WaitLimit } from "./HandlerSpec.ts"

/** The handlers must have been validated. */
export const unreachableTimerProblems = (
  { durable }: Graph,
  specs: ReadonlyMap<string, HandlerSpec>,
  shared: ReadonlyArray<Policy>
): ReadonlyArray<string> => {
  if (durable === undefined) return []
  const problemsOf = (owner: string, timers: ReadonlyArray<WaitLimit>): ReadonlyArray<string> =>
    timers.flatMap(({ until }) => {
      const limit = typeof until === "function" ? undefined : toLimit(until)
      return Duration.isDuration(limit) && Duration.isFinite(limit) && !Duration.isLessThan(limit, durable.timeout)
        ? `${owner}: the \`.after\` of ${Duration.format(limit)} can never fire, because a run times out after ${Duration.format(durable.timeout)}: raise the definition's \`timeout\``
        : []
    })
  return [
    ...problemsOf("the shared `policy`", timersOf(shared)),
    ...[...specs].flatMap(([state, { policies, work }]) =>
      problemsOf(`state '${state}'`, [
        ...(work._tag === "wait" && work.limit ? [work.limit] : []),
        ...timersOf(policies)
      ])
    )
  ]
}

const timersOf = (policies: ReadonlyArray<Policy>): ReadonlyArray<WaitLimit> =>
  policies.filter((policy) => policy._tag === "after")
