/** The time limits of generated steps, in milliseconds. */
import { callsChild, hasBranches, type Step } from "../life/Life.ts"

export const withinMillis = 6000

export const giveUpMillis = 8500

export const overallMillis = 40_000

export const slowLoopMillis = 100_000

export const slowJoinMillis = 4000

export const pollPauseMillis = 6000

/** Returns the duration of the step's `.timeout`, assuming that it has one. */
export const timeoutOf = ({ child, kind, timeout }: Step): number => {
  if (timeout === "long") return 40_000
  if (timeout === "attempt") return child || kind === "poll" ? 14_000 : 5000
  return kind === "poll" ? 20_000 : 10_000
}

/** Returns the duration of a branch's `.timeout`, or Infinity if it has none. */
export const branchTimeoutOf = (step: Step, part: string): number => {
  if (!hasBranches(step)) return Infinity
  if (step.eachTimeout === "all") return 9000
  if (callsChild(step, part)) return step.eachTimeout ? 5500 : Infinity
  return step.eachTimeout || step.each ? 5000 : Infinity
}

/** Returns the shortest limit that discards all of the step's work, or Infinity if there is none. */
export const stateLimitOf = (step: Step): number =>
  Math.min(step.timeout ? timeoutOf(step) : Infinity, step.giveUp ? giveUpMillis : Infinity)

/** Returns the shortest limit on one part of the step's work, or Infinity if there is none. */
export const timeLimitOf = (step: Step, part: string): number =>
  Math.min(stateLimitOf(step), branchTimeoutOf(step, part), step.join === "within" ? withinMillis : Infinity)
