/**
 * Applies a job's `missed` and `overlap` policies to its ticks (the times at which it is due).
 *
 * One atomic change to the job's state moves `last` past a tick and queues or skips it. Another removes it from the
 * queue and starts its run. So neither a shutdown nor a crash can lose a tick.
 */
import { Result } from "effect"
import { tickRunId } from "./DueRun.ts"
import { queueOf } from "./Job.ts"
import type { JobSetup } from "./JobSetup.ts"
import { hasStarted, type JobState, recordRunStart } from "./JobState.ts"
import type { SkippedTicks, SkipReason } from "./SkippedTicks.ts"
import { storedTrigger, type Timetable, timetable } from "./Trigger.ts"

/** A tick counts as missed once it is this late. */
const missedAfterMillis = 60_000

/** Limits the work of one state change, because millions of ticks may be due after a long downtime. */
const maxTicksPerChange = 5_000

const startupGraceMillis = 5_000

/**
 * Returns when a starting process should handle its first tick if the job has a run in progress. The short delay lets
 * that run finish, since it may only be late because no process was up.
 */
export const startupGraceEnd = ({ timetable }: JobSetup, now: number): number =>
  Math.min(now + startupGraceMillis, (timetable.after(now) ?? Number.POSITIVE_INFINITY) - 1)

interface TakeOptions {
  readonly now: number
  /** Where the ticks come from. Default: the job's timetable. */
  readonly ticks?: Pick<Timetable, "after">
  /** How many manually triggered runs are queued in this process. */
  readonly triggered?: number
  /** Whether all due ticks must be handled now, because a deploy is replacing their timetable. */
  readonly isFinal?: boolean
}

/**
 * Queues or skips each due tick. With `missed: "all"`, a missed tick that does not fit in the queue stays due, and the
 * job is marked `behind`. Call this repeatedly until the state stops changing.
 */
export const takeTicks = (job: JobSetup, state: JobState, skips: SkippedTicks, options: TakeOptions): JobState => {
  const { isFinal = false, now, ticks = job.timetable, triggered = 0 } = options
  const { missed = "last", overlap = "skip" } = job.options
  const { backoffUntil, paused, run, tripped } = state
  if (paused || tripped) {
    const dropped = dropTicks(job, state, skips, tripped ? "tripped" : "paused", now)
    // Ticks that pass while the job is paused or tripped are not counted as skipped.
    return (ticks.after(dropped.last) ?? Number.POSITIVE_INFINITY) <= now ? { ...dropped, last: now } : dropped
  }
  const isFree = run === undefined
  // A run that can start immediately does not use up a place in the queue.
  const immediatePlaces = isFree && (backoffUntil <= now || triggered > 0) ? 1 : 0
  const hasTick = (after: number, until: number) => (job.timetable.after(after) ?? Number.POSITIVE_INFINITY) <= until
  const overdue = overdueAt(job, state)
  const mayStartNext = isFree || overdue <= now
  const places =
    (overlap === "cancel" || overlap === "skip" ? Number(mayStartNext) : queueOf(overlap) + immediatePlaces) - triggered
  // If even a catch-up run takes longer than the job's interval, the job would never catch up. In that case, stop
  // catching up and let newer ticks replace older ones.
  const isReplacing =
    overdue <= now &&
    now - overdue < missedAfterMillis &&
    !hasTick(overdue, now) &&
    hasTick(run!.scheduled, run!.started)
  // Older releases start a tick's run without removing the tick from the queue.
  const isNew = (tick: number) => !hasStarted(state, tickRunId(job, tick))
  const queued = (state.queued ?? []).filter(isNew)
  let { last } = state
  const catchesUp = missed === "all" && !isReplacing
  let behind = state.behind === true && catchesUp
  let tick = ticks.after(last)
  for (let taken = 0; tick !== undefined && tick <= now && (isFinal || taken < maxTicksPerChange); taken++) {
    const following = ticks.after(tick)
    const isOvertaken = following !== undefined && following <= now
    const isMissed = isOvertaken || now - tick >= missedAfterMillis
    const hasRoom = queued.length < places
    behind ||= isMissed && catchesUp
    if (behind && !hasRoom && !isFinal) break
    if (isNew(tick) && !queued.includes(tick)) {
      if (behind) queued.push(tick)
      else if (missed === "none" ? isMissed : isOvertaken && !isReplacing)
        skips.add(tick, missed === "none" ? "none" : "last")
      else if (overlap === "cancel") for (const old of queued.splice(0, queued.length, tick)) skips.add(old, "replaced")
      else if (hasRoom) queued.push(tick)
      else skips.add(tick, overlap === "skip" ? "busy" : "full")
    }
    last = tick
    tick = following
  }
  if (isFree && queued.length === 0 && (tick === undefined || tick > now)) behind = false
  const isSame =
    last === state.last && queued.length === (state.queued?.length ?? 0) && behind === (state.behind ?? false)
  return isSame ? state : withQueue({ ...state, last, behind: behind || undefined }, queued)
}

/** Yields the missed ticks that a job which is catching up has not queued yet. */
export function* ticksBehind({ timetable }: JobSetup, { behind, last }: JobState, now: number): Generator<number> {
  if (behind !== true) return
  for (let tick = timetable.after(last); tick !== undefined && tick <= now; tick = timetable.after(tick)) yield tick
}

/** Skips all queued ticks, and any missed ticks that the job has yet to catch up on. */
export const dropTicks = (
  job: JobSetup,
  state: JobState,
  skips: SkippedTicks,
  reason: SkipReason,
  now: number
): JobState => {
  if (state.queued === undefined && state.behind === undefined) return state
  let { last } = state
  for (const tick of state.queued ?? []) skips.add(tick, reason)
  for (last of ticksBehind(job, state, now)) skips.add(last, reason)
  return { ...state, last, queued: undefined, behind: undefined }
}

/** Marks a queued tick's run as started, or returns the state unchanged if it may not start yet. */
export const beginTick = (job: JobSetup, state: JobState, scheduled: number, now: number): JobState => {
  const { queued = [] } = state
  if (!queued.includes(scheduled)) return state
  const id = tickRunId(job, scheduled)
  const begun = recordRunStart(state, { id, scheduled, started: now, triggered: false })
  const rest = queued.filter((tick) => tick !== scheduled)
  return hasStarted(begun, id) ? withQueue(begun, rest) : state
}

/**
 * With `overlap: "cancel"`, returns the queued tick that cancels earlier runs. While the job is catching up, that only
 * happens once the current run is overdue.
 */
export const findSupersedingTick = (job: JobSetup, state: JobState): number | undefined => {
  if (job.options.overlap !== "cancel") return undefined
  if (state.behind !== true) return state.queued?.at(-1)
  return overdueAt(job, state) <= job.now() ? state.queued?.[0] : undefined
}

/**
 * Returns when the current run may be cancelled in favour of a missed tick: at the second tick after it started, so
 * that it gets at least one full interval.
 */
const overdueAt = ({ options, timetable }: JobSetup, { run }: JobState): number => {
  const nextTick =
    run && options.overlap === "cancel" && options.missed === "all" ? timetable.after(run.started) : undefined
  return (nextTick === undefined ? undefined : timetable.after(nextTick)) ?? Number.POSITIVE_INFINITY
}

/**
 * Switches a job to a new trigger after a deploy. Ticks up to `now` are first processed with the old trigger, so that
 * none is lost.
 */
export const switchTimetable = (
  job: JobSetup,
  state: JobState,
  skips: SkippedTicks,
  triggerJson: string,
  now: number
): JobState => {
  if (state.of === triggerJson) return state
  if (state.of === undefined) return { ...state, of: triggerJson }
  const before = timetable(storedTrigger(state.of), state.origin)
  const taken = Result.isSuccess(before)
    ? takeTicks({ ...job, timetable: before.success }, state, skips, { now, isFinal: true })
    : state
  return { ...taken, of: triggerJson, last: now }
}

const withQueue = (state: JobState, queued: ReadonlyArray<number>): JobState => ({
  ...state,
  queued: queued.length === 0 ? undefined : queued
})
