/**
 * A parked run waits only for the signals of the branches that have started. So it would drop an early signal for a branch
 * that `concurrency` is holding back, and that branch would then wait in vain.
 */
import type { Graph } from "./Graph.ts"
import type { HandlerSpec } from "./HandlerSpec.ts"
import { isDroppedIfUnhandled } from "./handledSignals.ts"

/** The handlers must have been validated. */
export const unheardBranchProblems = (
  { durable, signals }: Graph,
  specs: ReadonlyMap<string, HandlerSpec>
): ReadonlyArray<string> => {
  if (durable === undefined) return []
  const dropped = new Set(signals.filter(isDroppedIfUnhandled).map(({ name }) => name))
  return [...specs].flatMap(([state, { work }]) => {
    if (work._tag !== "split" || work.concurrency === "unbounded") return []
    const alwaysStarted = typeof work.concurrency === "number" ? work.concurrency : 1
    return Object.entries(work.branches)
      .slice(alwaysStarted)
      .flatMap(([name, branch]) =>
        typeof branch !== "function" && branch._tag === "signal" && dropped.has(branch.signal)
          ? `state '${state}': the signal '${branch.signal}' would be dropped while \`concurrency\` holds back the branch '${name}': list that branch first, remove \`concurrency\`, or declare the signal with \`early: "keep"\``
          : []
      )
  })
}
