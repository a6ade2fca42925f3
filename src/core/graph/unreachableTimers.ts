/** Rejects a timer that can never fire, such as a 45-day dispute window in a workflow whose runs time out after 30 days. */
import { Duration } from "effect"
import { toLimit } from "../base/numericValidation.ts"
import type { Graph } from "./Graph.ts"
import type { HandlerSpec, Policy, WaitLimit } from "./HandlerSpec.ts"
import { ownTimersOf, timersIn } from "./timerIds.ts"

/** The handlers must have been validated. */
export const unreachableTimerProblems = (
  { durable }: Graph,
  specs: ReadonlyMap<string, HandlerSpec>,
  shared: ReadonlyArray<Policy>
): ReadonlyArray<string> => {
  if (durable === undefined) return []
  const problemsOf = (owner: string, timers: ReadonlyArray<WaitLimit>): ReadonlyArray<string> =>
    timers.flatMap(({ isReminder, until }) => {
      const limit = typeof until === "function" ? undefined : toLimit(until)
      return Duration.isDuration(limit) && Duration.isFinite(limit) && !Duration.isLessThan(limit, durable.timeout)
        ? `${owner}: the \`.${isReminder ? "remind" : "after"}\` of ${Duration.format(limit)} can never fire, because a run times out after ${Duration.format(durable.timeout)}: raise the definition's \`timeout\``
        : []
    })
  return [
    ...problemsOf("the shared `policy`", timersIn(shared)),
    ...[...specs].flatMap(([state, spec]) => problemsOf(`state '${state}'`, ownTimersOf(spec)))
  ]
}
