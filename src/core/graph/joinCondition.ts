/**
 * Separates the `until` option from the rest of a join rule. Any other function in a rule computes a setting once for
 * each attempt, whereas `until` is called after each success. So `until` must not make a rule count as computed.
 */
import { Predicate } from "effect"
import type { AllSettled, Strategy } from "../types/JoinRule.ts"

export const untilOf = (strategy: Strategy<never>): AllSettled<never>["until"] =>
  hasUntil(strategy) ? strategy.until : undefined

export const withoutUntil = (strategy: Strategy<never>): Strategy<never> => {
  if (!hasUntil(strategy)) return strategy
  const { until: _, ...rest } = strategy
  return rest
}

const hasUntil = (strategy: Strategy<never>): strategy is AllSettled<never> => Predicate.hasProperty(strategy, "until")
