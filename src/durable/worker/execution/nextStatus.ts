/** Status that a durable run has next: after a transition, in a wait, or at its end. */
import { Cause } from "effect"
import { CompensationFailed } from "../../../core/base/Errors.ts"
import type { EndedStatus, RunStatus } from "../../../core/base/status.ts"
import type { Node, Transition } from "../../../core/engine/model.ts"
import { checkpointStartingAt } from "../../../core/engine/parking/checkpointData.ts"
import { instantOf } from "../../../core/engine/time.ts"
import type { StatusRecord } from "../../journal/Journal.ts"

export const statusRecord = (status: RunStatus, since: number, rest: Partial<StatusRecord> = {}): StatusRecord => {
  const wakeAt = Number.isFinite(rest.wakeAt) ? rest.wakeAt : undefined
  return { waitsFor: [], notes: undefined, reason: undefined, ...rest, status, since, wakeAt }
}

/** Circumstances of a transition. */
interface Leaving {
  /** Time of the transition, in milliseconds since the epoch. */
  readonly at: number
  /** Time at which the run times out. */
  readonly deadline: number | undefined
  readonly isPaused: boolean
  /** Whether the process is about to end. */
  readonly isStopping: boolean
}

/** Status of a run after a transition to a node; `undefined` if it continues there at once. */
export const statusAfter = (
  { edges, policySignals, rollsBack }: Node,
  { after }: Transition,
  { at, deadline, isPaused, isStopping }: Leaving
): StatusRecord | undefined => {
  const wakeAt = after === undefined ? at : instantOf(after, at)
  if (wakeAt > at) {
    const notes = checkpointStartingAt(wakeAt)
    return isPaused
      ? statusRecord("paused", at, { notes })
      : statusRecord("waiting", at, {
          notes,
          wakeAt: Math.min(wakeAt, deadline ?? wakeAt),
          waitsFor: [...policySignals]
        })
  }
  if (edges === undefined) return statusRecord(rollsBack ? "undoing" : "done", at)
  if (isPaused) return statusRecord("paused", at)
  return isStopping ? statusRecord("running", at, { wakeAt: at }) : undefined
}

/** Status of a run that has ended with a cause. `isAtExit` says whether it had arrived at an exit, `isToEnd` whether it was cancelled. */
export const statusOfFailure = (cause: Cause.Cause<unknown>, isAtExit: boolean, isToEnd: boolean): EndedStatus => {
  if (cause.reasons.some(isCompensationFailed)) return "failed"
  // A run that had failed before it was cancelled has the status `failed`.
  if (isToEnd && Cause.hasInterrupts(cause) && !Cause.hasFails(cause)) return "cancelled"
  // A completed run is undone because its caller is undone.
  return isAtExit ? "undone" : "failed"
}

/** Whether a run has failed because a compensation did. */
export const isCompensationFailed = (reason: Cause.Reason<unknown>): boolean =>
  (Cause.isFailReason(reason) && reason.error instanceof CompensationFailed) ||
  (Cause.isDieReason(reason) && reason.defect instanceof CompensationFailed)
