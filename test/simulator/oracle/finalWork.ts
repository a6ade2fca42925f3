/**
 * Checks that no cancellation or timeout stops a run in the middle of `final` work, and that no run rolls back in a delay
 * that is longer than its whole timeout.
 */
import { sentByParent } from "../../../src/durable/journal/storedNames.ts"
import type { Report } from "../Auditor.ts"
import { allSteps, type Life, needsApproval, type Step } from "../life/Life.ts"
import { lineOf, type Position, type StoredRun, type StoredRuns, type StoredStatus } from "../world/StoredRuns.ts"
import type { World } from "../world/World.ts"

export const stepAt = ({ steps }: Life, place: string | undefined): Step | undefined =>
  allSteps(steps).find(({ id }) => id === place?.replaceAll("_", ""))

const neverWaits = (step: Step): boolean =>
  step.child === undefined &&
  step.kind !== "poll" &&
  !(step.kind === "forEach" && step.source === "stream") &&
  !needsApproval(step)

const changesOf = ({ acts = [], events = [] }: Life) => [...acts, ...events]

/** A migration moves a run out of a removed step without a write, so its stored place no longer tells where it is. */
const mayBeMoved = (life: Life, step: Step): boolean =>
  changesOf(life).some(({ change, of }) => change === "remove" && of === step.id)

const hasFinalWork = (life: Life, place: string | undefined): boolean => {
  const step = stepAt(life, place)
  return step?.final === true && neverWaits(step) && !mayBeMoved(life, step)
}

export const mayHaveFinalWork = (life: Life, place: string | undefined): boolean => {
  const step = stepAt(life, place)
  if (step === undefined || life.noJournal) return false
  const mayBeFinal = step.final || changesOf(life).some(({ change, of }) => change === "final" && of === step.id)
  return mayBeMoved(life, step) || (mayBeFinal && neverWaits(step))
}

export const isBlockedInFinalWork = (life: Life, { state, status }: Report["run"]): boolean =>
  status === "blocked" && mayHaveFinalWork(life, state)

/** Runs with `localStart` get their first timeout from `start`, and the others from the definition. */
export const hasOwnTimeout = ({ localStart, noJournal }: Life, run?: StoredRun): boolean =>
  Boolean(noJournal || localStart) && !run?.hasRenewedTimeout

/**
 * Returns when the run began the final work that it may be doing, or `Infinity`. Only an earlier stop should have
 * prevented that work. A delay or a transition to the same state begins new work, unless it is an operator's retry.
 */
export const finalWorkSince = (life: Life, { delayedUntil, enteredAt, isRetry, place, previous }: Position): number => {
  if (!mayHaveFinalWork(life, place)) return Infinity
  if (delayedUntil !== undefined || previous === undefined || (previous.place === place && !isRetry))
    return delayedUntil ?? enteredAt
  return Math.min(enteredAt, finalWorkSince(life, previous))
}

/** A run that gives up a child waits for it, even past its own deadline. */
export const awaitsBlockedFinalWork = (life: Life, runs: StoredRuns, id: string): boolean =>
  runs.all.some(
    (run) =>
      run.status === "blocked" &&
      mayHaveFinalWork(life, run.position.place) &&
      run.messages.some(({ name }) => name === sentByParent) &&
      lineOf(run.parent).some((ancestor) => ancestor.id === id)
  )

/** An operator may stop final work with `compensate: false`, or by cancelling a run that is blocked or paused. */
const wasStoppedOnPurpose = (life: Life, run: StoredRun, stop: StoredStatus, before?: StoredStatus): boolean => {
  const isCancelled =
    run.messages.some(
      ({ kind, name, removedAt = Infinity }) => kind === "cancel" && name !== sentByParent && removedAt >= stop.at
    ) ||
    // A transaction bypasses the simulated network, which records the messages.
    (run.parent === undefined &&
      changesOf(life).some(({ act, transaction }) => act === "cancel" && transaction === "commit"))
  return (
    run.messages.some(({ kind }) => kind === "terminate") ||
    (isCancelled && /blocked|paused/.test(before?.status ?? ""))
  )
}

export const judgeRollback = (world: World, run: StoredRun): void => {
  const { life } = world
  const { messages, statuses } = run
  const index = statuses.findIndex(({ status }) => /undoing|cancelled|failed/.test(status))
  const stop = statuses[index]
  if (stop === undefined) return
  const isCancelled = messages.some(({ kind }) => kind === "terminate" || kind === "cancel")
  if (stop.isPastReturn && hasFinalWork(life, stop.place)) {
    const excuse =
      (wasStoppedOnPurpose(life, run, stop, statuses[index - 1]) && "an operator has stopped it on purpose") ||
      (isCancelled && stop.previous?.place === stop.place && "a cancellation takes effect in a loop of one state")
    if (world.cases.admit("Final work, rollbacks", excuse))
      world.violate("final work abandoned", `${run.id} is ${stop.status} in ${stop.place}`)
  }
  if (!isCancelled && run.parent === undefined && isInLongDelay(life, stop))
    world.violate("rolled back in a delay longer than its timeout", `${run.id} before ${stop.place}`)
}

const isInLongDelay = (life: Life, { at, delayedUntil = 0, enteredAt }: StoredStatus): boolean =>
  !hasOwnTimeout(life) && at < delayedUntil && delayedUntil - enteredAt >= (life.runTimeout ?? Infinity)
