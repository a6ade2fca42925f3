/**
 * The policies for missed ticks and overlaps. One change of a job's state moves `last` past a tick, and queues or skips that tick. Another
 * one takes it from the queue, and begins its run. So no stop and no crash can lose a tick.
 */
import { Result } from "effect"
import { tickId } from "./DueRun.ts"
import { queueOf } from "./Job.ts"
import type { JobSetup } from "./JobSetup.ts"
import { begin, isKnown, type JobState } from "./JobState.ts"
import type { SkipReason, Skips } from "./SkippedTicks.ts"
import { storedTrigger, type Timetable, timetable } from "./Trigger.ts"

/** Delay from which a tick counts as missed, in milliseconds. */
const late = 60_000

/** Largest number of ticks that one change takes. After a long time without a process, there may be millions. */
const mostAtOnce = 5_000

/** Longest time for which a tick that is due when a process starts waits for the last run, in milliseconds. */
const headStart = 5_000

/**
 * Time at which a process that starts takes its first tick, if the job has a run in progress. That run may have ended, or only be late
 * because no process was up.
 */
export const afterHeadStart = ({ timetable }: JobSetup, now: number): number =>
  Math.min(now + headStart, (timetable.after(now) ?? Number.POSITIVE_INFINITY) - 1)

interface Taking {
  readonly now: number
  /** Source of the ticks. Default: the timetable of the job. */
  readonly ticks?: Pick<Timetable, "after">
  /** Number of triggered runs that wait in this process. */
  readonly triggered?: number
  /** Whether the ticks have to be taken now, because their timetable ends. */
  readonly isFinal?: boolean
}

/**
 * Takes due ticks: each is queued or skipped. With `missed: "all"`, a missed tick for which there is no room stays due, and the job is
 * behind. Repeat it until the state stays the same.
 */
export const takeTicks = (job: JobSetup, state: JobState, skips: Skips, taking: Taking): JobState => {
  const { isFinal = false, now, ticks = job.timetable, triggered = 0 } = taking
  const { missed = "last", overlap = "skip" } = job.options
  const { backoffUntil, paused, run, tripped } = state
  if (paused || tripped) {
    const dropped = dropTicks(job, state, skips, tripped ? "tripped" : "paused", now)
    // The ticks of a job that takes none are not counted.
    return (ticks.after(dropped.last) ?? Number.POSITIVE_INFINITY) <= now ? { ...dropped, last: now } : dropped
  }
  const isFree = run === undefined
  // A run that begins at once takes no place in the queue.
  const first = isFree && (backoffUntil <= now || triggered > 0) ? 1 : 0
  const hasTick = (after: number, until: number) => (job.timetable.after(after) ?? Number.POSITIVE_INFINITY) <= until
  const overdue = overdueAt(job, state)
  const isLeaving = isFree || overdue <= now
  const places = (overlap === "cancel" || overlap === "skip" ? Number(isLeaving) : queueOf(overlap) + first) - triggered
  // If the run of a missed tick becomes overdue while a process is up, the job would never catch up.
  const isReplacing =
    overdue <= now && now - overdue < late && !hasTick(overdue, now) && hasTick(run!.scheduled, run!.started)
  // A process of an earlier release begins a tick, and leaves it in the queue.
  const isNew = (tick: number) => !isKnown(state, tickId(job, tick))
  const queued = (state.queued ?? []).filter(isNew)
  let { last } = state
  const makesUp = missed === "all" && !isReplacing
  let behind = state.behind === true && makesUp
  let tick = ticks.after(last)
  for (let taken = 0; tick !== undefined && tick <= now && (isFinal || taken < mostAtOnce); taken++) {
    const following = ticks.after(tick)
    const isOvertaken = following !== undefined && following <= now
    const isMissed = isOvertaken || now - tick >= late
    const hasRoom = queued.length < places
    behind ||= isMissed && makesUp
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

/** Returns the ticks that a job which is behind has not taken yet. */
export function* ticksBehind({ timetable }: JobSetup, { behind, last }: JobState, now: number): Generator<number> {
  if (behind !== true) return
  for (let tick = timetable.after(last); tick !== undefined && tick <= now; tick = timetable.after(tick)) yield tick
}

/** Skips all ticks that wait. */
export const dropTicks = (job: JobSetup, state: JobState, skips: Skips, reason: SkipReason, now: number): JobState => {
  if (state.queued === undefined && state.behind === undefined) return state
  let { last } = state
  for (const tick of state.queued ?? []) skips.add(tick, reason)
  for (last of ticksBehind(job, state, now)) skips.add(last, reason)
  return { ...state, last, queued: undefined, behind: undefined }
}

/** Begins the run of a queued tick, if it may begin. */
export const beginTick = (job: JobSetup, state: JobState, scheduled: number, now: number): JobState => {
  const { queued = [] } = state
  if (!queued.includes(scheduled)) return state
  const id = tickId(job, scheduled)
  const begun = begin(state, { id, scheduled, started: now, triggered: false })
  const rest = queued.filter((tick) => tick !== scheduled)
  return isKnown(begun, id) ? withQueue(begun, rest) : state
}

/** Returns the queued tick to which earlier runs have to give way, by `overlap: "cancel"`. A missed tick waits until the run is overdue. */
export const overtaking = (job: JobSetup, state: JobState): number | undefined => {
  if (job.options.overlap !== "cancel") return undefined
  if (state.behind !== true) return state.queued?.at(-1)
  return overdueAt(job, state) <= job.now() ? state.queued?.[0] : undefined
}

/** Time at which the run in progress has had a whole interval, and gives way to a missed tick: that of the second tick since its start. */
const overdueAt = ({ options, timetable }: JobSetup, { run }: JobState): number => {
  const first =
    run && options.overlap === "cancel" && options.missed === "all" ? timetable.after(run.started) : undefined
  return (first === undefined ? undefined : timetable.after(first)) ?? Number.POSITIVE_INFINITY
}

/** Sets the timetable of a job, whose trigger has the text `of`. Until now, the ticks are those of the timetable that it had before. */
export const withTimetable = (job: JobSetup, state: JobState, skips: Skips, of: string, now: number): JobState => {
  if (state.of === of) return state
  if (state.of === undefined) return { ...state, of }
  const before = timetable(storedTrigger(state.of), state.origin)
  const taken = Result.isSuccess(before)
    ? takeTicks({ ...job, timetable: before.success }, state, skips, { now, isFinal: true })
    : state
  return { ...taken, of, last: now }
}

const withQueue = (state: JobState, queued: ReadonlyArray<number>): JobState => ({
  ...state,
  queued: queued.length === 0 ? undefined : queued
})
