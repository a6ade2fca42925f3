/** The oracles' own model of the join rules. */
import { hasBranches, type Step } from "../life/Life.ts"
import { partsOf } from "../program/Table.ts"

type TimeOf = (part: string) => number

/**
 * Returns when a step had all the results that it needs to go on, or Infinity if it never had. `settledAt` includes the
 * branches that have failed for good.
 */
export const decisionTime = (step: Step, succeededAt: TimeOf, settledAt = succeededAt): number => {
  if (!hasBranches(step)) return succeededAt("x")
  const { join, until } = step
  const successes = partsOf(step)
    .map(succeededAt)
    .sort((one, other) => one - other)
  if (join === undefined) return successes.at(-1)!
  if (join === "any") return successes[0]!
  if (join === "atLeast") return successes[1]!
  const conditionMetAt = until === "two" ? successes[1]! : until === "second" ? succeededAt("1") : Infinity
  return Math.min(conditionMetAt, Math.max(...partsOf(step).map(settledAt)))
}
