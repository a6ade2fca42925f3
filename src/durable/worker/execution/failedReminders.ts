/**
 * Keeps a failed reminder from holding a run past its state's deadline.
 *
 * Suppose an approval expires after a week, and the mail that reminds the approver fails on the first day. The run is
 * blocked, because a reminder may also renew a lease, without which the work must not go on. But it still wakes after the
 * week. It then drops the reminder, and continues like any run that is loaded late: the signals that were sent in time
 * come first, and then the deadline.
 */
import { type Cause, Record } from "effect"
import type { StoredTimer, TimerIdentity } from "../../../core/engine/model/waiting.ts"
import { waitDeadlineName } from "../../../core/engine/names/storedNames.ts"
import { askDateAt } from "../../../core/engine/userCode/timerDates.ts"
import type { Node } from "../../../core/engine/visit/Visit.ts"
import { isReminderId } from "../../../core/graph/timerIds.ts"
import { type CheckpointData, checkpointAfter, parseCheckpoint, startLayer } from "../../journal/checkpointData.ts"
import type { LoadedRun, StatusRecord } from "../../journal/Journal.ts"
import { isBlockedByReminder } from "../../journal/runStatus.ts"
import { blockedStatus } from "../claiming/blockedStatus.ts"
import { isCompensationFailed } from "../owned/nextStatus.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"
import { progressOf } from "../owned/storedTimers.ts"
import { matchStoredTimers } from "../owned/timerMatching.ts"

/**
 * Returns `stateDeadline` for a run that `failure` is about to block. If a deadline only starts after a delay, the run
 * wakes at the delay's end to find out when it is due.
 */
export const deadlineAfterFailure = (
  owned: OwnedRun,
  failure: Cause.Cause<unknown>,
  checkpoint: CheckpointData
): number | null | undefined => {
  const { node } = owned.run
  const isInReminder = node.timers.some(({ id, name }) => name === checkpoint.calling && isReminderId(id))
  if (!isInReminder || failure.reasons.some(isCompensationFailed)) return undefined
  const delayEndsAt = delayEndOf(owned)
  return earliest(deadlinesOf(node).map((timer) => knownTime(owned, checkpoint, timer) ?? delayEndsAt))
}

/** Whether a deploy has given the state a deadline that the blocked run does not know yet. */
export const lacksDeadline = (run: LoadedRun, node: Node | undefined): boolean => {
  if (node === undefined || !isBlockedByReminder(run)) return false
  const { timers, undecided } = parseCheckpoint(run.notes)
  const known: ReadonlyArray<string | undefined> = undecided!.deadlineIds ?? timers!.map(({ id }) => id)
  return deadlinesOf(node).some(({ id }) => !known.includes(id))
}

/**
 * Returns the next status of a run that was woken while a reminder blocks it. It stays blocked unless a deadline is due,
 * because its work would otherwise go on without the reminder.
 */
export const statusAtDeadline = (owned: OwnedRun, payload: unknown): StatusRecord => {
  const { host, loaded, run, visit } = owned
  const stored = parseCheckpoint(loaded.notes)
  const checkpoint = withoutReminders(owned, stored)
  const delayEndsAt = delayEndOf(owned)
  const since = delayEndsAt ?? checkpoint.heard!.since
  const deadlines = deadlinesOf(run.node)
  const foresee = ({ name }: TimerIdentity) => askDateAt(run, { node: run.node, seq: visit.seq, payload }, name, since)
  const times = deadlines.map((timer) => {
    const known = knownTime(owned, checkpoint, timer)
    return [timer.name, known ?? Math.max(foresee(timer) ?? Infinity, delayEndsAt ?? -Infinity)] as const
  })
  const stateDeadline = earliest(times.map(([, at]) => at))
  if (stateDeadline !== null && stateDeadline <= host.now()) {
    const isDuringDelay = stateDeadline < (delayEndsAt ?? -Infinity)
    const resumed = isDuringDelay
      ? checkpoint
      : withDeadlinesStarted(checkpoint, times, since, delayEndsAt !== undefined)
    return owned.buildStatus("running", { wakeAt: host.now(), notes: JSON.stringify(resumed) })
  }
  const resumeStatus = { ...owned.buildStatus("running", { notes: loaded.notes }), since: loaded.since }
  const undecided = { ...stored.undecided, stateDeadline, deadlineIds: deadlines.map(({ id }) => id!) }
  return blockedStatus(host.code.graph, loaded, resumeStatus, { kind: "failure", reason: loaded.reason!, undecided })
}

const deadlinesOf = ({ timers }: Node): ReadonlyArray<TimerIdentity> => timers.filter(({ id }) => !isReminderId(id))

const delayEndOf = ({ visit: { notes } }: OwnedRun): number | undefined => (notes.isDelayed ? notes.begins : undefined)

const earliest = (times: ReadonlyArray<number | undefined>): number | null => {
  const at = Math.min(...times.map((at) => at ?? Infinity))
  return Number.isFinite(at) ? at : null
}

/** The time of a deadline that this visit or an earlier one has started, or that a phase has set within the delay. */
const knownTime = (owned: OwnedRun, checkpoint: CheckpointData, timer: TimerIdentity): number | undefined => {
  const { run, visit } = owned
  const progress = progressOf(checkpoint, timer)
  if (progress !== undefined) return progress.at ?? Infinity
  const firstVisit = run.node.firstVisitTimers.find(({ name }) => name === timer.name)
  const firstVisitTimer = timer.name === waitDeadlineName ? run.node.firstVisitDeadline : firstVisit
  const at = firstVisitTimer && run.signals.firstVisits.read(firstVisitTimer)?.at
  const delayEndsAt = delayEndOf(owned)
  if (delayEndsAt === undefined) return at
  return visit.phaseDeadlines?.dateOf(timer.name) ?? (at === undefined ? undefined : Math.max(at, delayEndsAt))
}

/**
 * Drops the failed reminder, and counts its call, so that no later call can get its idempotency key. A reminder that a
 * deploy has added meanwhile goes too, because it may be the same one under a new name.
 */
const withoutReminders = ({ run, visit }: OwnedRun, stored: CheckpointData): CheckpointData => {
  const { calling, heard, timers } = stored
  const times = { ...heard!.times, [calling!]: { at: null, calls: heard!.times[calling!]!.calls + 1 } }
  const dropped = { ...checkpointAfter("retry", stored), calling: undefined, heard: { ...heard!, times } }
  const { notes } = matchStoredTimers(dropped, run.node, visit.transition.at)
  const added = run.node.timers.filter(({ id }) => isReminderId(id) && !timers!.some((timer) => timer.id === id))
  const spent = Object.fromEntries(added.map(({ name }) => [name, { at: null, calls: 1 }]))
  return { ...notes, heard: { ...notes.heard!, times: { ...notes.heard!.times, ...spent } } }
}

/** A deadline that only started when the run continues would not be due yet, so the work would begin. */
const withDeadlinesStarted = (
  checkpoint: CheckpointData,
  deadlines: ReadonlyArray<readonly [name: string, at: number]>,
  since: number,
  wasDelayed: boolean
): CheckpointData => {
  const { heard, limits } = checkpoint
  const toTimer = (at: number): StoredTimer => ({ at: Number.isFinite(at) ? at : null, calls: 0 })
  const { [waitDeadlineName]: alarm, ...times } = Record.map(Object.fromEntries(deadlines), toTimer)
  return {
    ...checkpoint,
    alarm: checkpoint.alarm ?? alarm,
    heard: { since, times: { ...times, ...heard!.times } },
    limits: wasDelayed ? Record.remove(limits, String(startLayer)) : limits
  }
}
