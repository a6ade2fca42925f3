/**
 * Adds activities, guards, policies on a child's branch, splits that mix children with functions, and timers that end a
 * state's work. guideCoverage.slow.test.ts fails if the guide teaches a method that no scenario uses.
 */
import type { Dice } from "./Dice.ts"
import { hasBranches, type Life, mapSteps, needsApproval, type Step, withoutRejectedRetry } from "./Life.ts"

const withBranchForms = (original: Step, dice: Dice): Step => {
  const { child, join, kind, until } = original
  const step: Step = {
    ...dice.features<Step>({ eachTimeout: [0.3, "attempt", "all", "date"], fallback: [0.2] }),
    ...original,
    ...dice.features<Step>({
      join: [join && !until ? 0.2 : 0, "atLeast"],
      mixed: [child && kind === "split" ? 0.6 : 0]
    })
  }
  const isActivity = kind === "split" && (!child || step.mixed) && dice.has("activity", 0.9)
  return {
    ...withoutRejectedRetry(step),
    ...(isActivity && { activity: true, journal: true })
  }
}

const withForms = (step: Step, dice: Dice): Step => ({
  ...dice.features<Step>({
    giveUp: [needsApproval(step) ? 0 : 0.15, "next", "refuse"],
    // A rate limit around a poll is rejected.
    guardedBy: [step.kind === "wait" ? 0 : 0.2, "breaker", "bulkhead", step.kind === "poll" ? "breaker" : "limiter"]
  }),
  ...(hasBranches(step) ? withBranchForms(step, dice) : step),
  ...dice.features<Step>({ timeout: [step.timeout === "all" ? 0.3 : 0, "date"] })
})

export const withTaughtForms = (life: Life, dice: Dice): Life =>
  !life.noJournal ? { ...life, steps: mapSteps(life.steps, (step) => withForms(step, dice)) } : life
