/** The time limits of generated steps, in milliseconds. */
import type { Step } from "../life/Life.ts"

export const withinMillis = 6000

/** Returns the duration of the step's `.timeout`, assuming that it has one. */
export const timeoutOf = ({ child, kind, timeout }: Step): number => {
  if (timeout === "attempt") return child || kind === "poll" ? 14_000 : 5000
  return kind === "poll" ? 20_000 : 10_000
}

/** Returns the shortest limit on the step's work, or Infinity if there is none. */
export const timeLimitOf = (step: Step): number =>
  Math.min(...(step.timeout ? [timeoutOf(step)] : []), ...(step.join === "within" ? [withinMillis] : []))
