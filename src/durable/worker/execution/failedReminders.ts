/**
 * Keeps a failed reminder from holding a run past its state's deadline.
 *
 * Suppose an approval expires after a week, and the mail that reminds the approver fails on the first day. The run is
 * blocked, because a reminder may also renew a lease, without which the work must not go on. But it still wakes after the
 * week. It then drops the reminder, and continues like any run that is loaded late: the signals that were sent in time
 * come first, and then the deadline.
 */
import type { Cause } from "effect"
import { isReminderId } from "../../../core/graph/timerIds.ts"
import { type CheckpointData, checkpointAfter, parseCheckpoint } from "../../journal/checkpointData.ts"
import type { StatusRecord } from "../../journal/Journal.ts"
import { blockedStatus } from "../claiming/blockedStatus.ts"
import { isCompensationFailed } from "../owned/nextStatus.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"
import { progressOf } from "../owned/storedTimers.ts"

/** When a run that `failure` is about to block must wake, or `undefined` if it waits for an operator. */
export const deadlineAfterFailure = (
  owned: OwnedRun,
  failure: Cause.Cause<unknown>,
  checkpoint: CheckpointData
): number | undefined => {
  const isInReminder = owned.run.node.timers.some(({ id, name }) => name === checkpoint.calling && isReminderId(id))
  return isInReminder && !failure.reasons.some(isCompensationFailed) ? firstDeadline(owned, checkpoint) : undefined
}

/**
 * Returns the next status of a blocked run that was woken for its state's deadline. The run stays blocked if the
 * journal's clock is ahead of ours, or if a deploy has removed the deadline. Its work would otherwise go on without the
 * reminder.
 */
export const statusAtDeadline = (owned: OwnedRun): StatusRecord => {
  const { host, loaded, visit } = owned
  const stored = parseCheckpoint(loaded.notes)
  const stateDeadline = visit.hasMovedTimer ? undefined : firstDeadline(owned, visit.restart.data)
  if (stateDeadline !== undefined && stateDeadline <= host.now())
    return owned.buildStatus("running", { wakeAt: host.now(), notes: JSON.stringify(withoutReminder(stored)) })
  const resumeStatus = { ...owned.buildStatus("running", { notes: loaded.notes }), since: loaded.since }
  const undecided = { ...stored.undecided, stateDeadline }
  return blockedStatus(host.code.graph, loaded, resumeStatus, { kind: "failure", reason: loaded.reason!, undecided })
}

const firstDeadline = (owned: OwnedRun, checkpoint: CheckpointData): number | undefined => {
  const deadlines = owned.run.node.timers.filter(({ id }) => !isReminderId(id))
  const at = Math.min(
    ...deadlines.map((timer) => progressOf(checkpoint, timer)?.at ?? deadlineAfterDelay(owned, timer.name))
  )
  return Number.isFinite(at) ? at : undefined
}

/** During a delayed transition, a deadline that has not started is known only if a phase or an earlier visit has set it. */
const deadlineAfterDelay = ({ run, visit }: OwnedRun, name: string): number => {
  const { begins, isDelayed } = visit.notes
  if (!isDelayed) return Infinity
  const firstVisit = run.node.firstVisitTimers.find((timer) => timer.name === name)
  const at = visit.phaseDeadlines?.answerOf(name) ?? (firstVisit && run.signals.firstVisits.read(firstVisit)?.at)
  return visit.phaseDeadlines?.dateOf(name) ?? Math.max(at ?? Infinity, begins!)
}

/** The failed call is counted, so that no later call can get its idempotency key. */
const withoutReminder = (checkpoint: CheckpointData): CheckpointData => {
  const { calling, heard } = checkpoint
  const times = { ...heard!.times, [calling!]: { at: null, calls: heard!.times[calling!]!.calls + 1 } }
  return { ...checkpointAfter("retry", checkpoint), calling: undefined, heard: { ...heard!, times } }
}
