/** Checks that no run rolls back in the middle of `final` work, or in a delay that is longer than its whole timeout. */
import { allSteps, type Life, needsApproval, type Step } from "../life/Life.ts"
import type { Position, StoredRun, StoredStatus } from "../world/StoredRuns.ts"
import type { World } from "../world/World.ts"

export const stepAt = ({ steps }: Life, place: string | undefined): Step | undefined =>
  allSteps(steps).find(({ id }) => id === place?.replaceAll("_", ""))

const neverWaits = (step: Step): boolean =>
  step.child === undefined && step.kind !== "poll" && step.source !== "stream" && !needsApproval(step)

/** A deploy may mark any state as final, or move a run, so the scenario's steps no longer tell. */
const mayChangeFinality = ({ acts = [], events = [] }: Life): boolean =>
  [...acts, ...events].some(({ change }) => change === "final" || change === "remove")

export const hasFinalWork = (life: Life, place: string | undefined): boolean => {
  const step = stepAt(life, place)
  return step?.final === true && neverWaits(step) && !mayChangeFinality(life)
}

export const mayHaveFinalWork = (life: Life, place: string | undefined): boolean => {
  const step = stepAt(life, place)
  return step !== undefined && (mayChangeFinality(life) || (step.final === true && neverWaits(step)))
}

/** Runs with `localStart` get their timeout from `start`, and the others from the definition. */
export const hasOwnTimeout = ({ localStart, noJournal }: Life): boolean => Boolean(noJournal || localStart)

const isInFinalWork = (life: Life, { isPastReturn, place }: Position): boolean =>
  isPastReturn && hasFinalWork(life, place)

export const judgeRollback = (world: World, run: StoredRun): void => {
  const { life } = world
  const stop = run.statuses.find(({ status }) => /undoing|cancelled|failed/.test(status))
  if (stop === undefined || run.messages.some(({ kind }) => kind === "terminate" || kind === "cancel")) return
  if (isInFinalWork(life, stop)) world.violate("final work abandoned", `${run.id} is ${stop.status} in ${stop.place}`)
  if (run.parent === undefined && isInLongDelay(life, stop))
    world.violate("rolled back in a delay longer than its timeout", `${run.id} before ${stop.place}`)
}

const isInLongDelay = (life: Life, { at, delayedUntil = 0, enteredAt }: StoredStatus): boolean =>
  !hasOwnTimeout(life) && at < delayedUntil && delayedUntil - enteredAt >= (life.runTimeout ?? Infinity)
