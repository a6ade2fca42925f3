/**
 * Applies a job's `missed` and `overlap` policies to its ticks (the times at which it is due).
 *
 * One atomic change to the job's state marks a tick as processed, and queues or skips it. A second atomic change takes
 * the tick out of the queue and marks its run as started. So neither a shutdown nor a crash can lose a tick.
 */
import { Result } from "effect"
import { tickRunId } from "./DueRun.ts"
import { queueOf } from "./Job.ts"
import type { JobSetup } from "./JobSetup.ts"
import { hasStarted, type JobState, recordRunStart } from "./JobState.ts"
import type { SkippedTicks, SkipReason } from "./SkippedTicks.ts"
import { storedTrigger, type Timetable, timetable, triggerToJson } from "./Trigger.ts"

/** A scheduled run counts as missed once it is this late. */
const missedAfterMillis = 60_000

/**
 * The maximum number of scheduled runs to queue or skip in one update of the job's state. Millions may be due after a
 * long downtime.
 */
const maxTicksPerChange = 5_000

const startupGraceMillis = 5_000

/**
 * Returns the time until which a newly started process lets a job's existing run finish, before it handles newly due
 * runs. The existing run gets this grace period because it could make no progress while no process was up.
 */
export const startupGraceEnd = ({ timetable }: JobSetup, now: number): number =>
  Math.min(now + startupGraceMillis, (timetable.after(now) ?? Number.POSITIVE_INFINITY) - 1)

interface TakeSettings {
  readonly now: number
  /** Computes the job's scheduled times. Default: the job's timetable. */
  readonly ticks?: Pick<Timetable, "after">
  /** How many manually triggered runs are queued in this process. */
  readonly triggered?: number
  /** Whether all due runs must be queued or skipped now, because a deploy is replacing the job's schedule. */
  readonly isFinal?: boolean
}

/**
 * Queues or skips each scheduled run that is due. With `missed: "all"`, a missed run that does not fit in the queue is
 * left for later, and the job is marked `behind`. Call this repeatedly until the state stops changing.
 */
export const takeTicks = (job: JobSetup, state: JobState, skips: SkippedTicks, options: TakeSettings): JobState => {
  const { isFinal = false, now, ticks = job.timetable, triggered = 0 } = options
  if (state.paused || state.tripped) {
    const dropped = dropTicks(job, state, skips, state.tripped ? "tripped" : "paused", now)
    // Runs that become due while the job is paused, or stopped after too many failures, are not counted as skipped.
    return isDue(ticks.after(dropped.last), now) ? { ...dropped, last: now } : dropped
  }
  const { places, ...rules } = readQueueRules(job, state, now, triggered)
  // A queue that an older release stored may still hold runs that have started.
  const isNew = (tick: number) => !hasStarted(state, tickRunId(job, tick))
  const queued = (state.queued ?? []).filter(isNew)
  let { last } = state
  let isBehind = state.behind === true && catchesUp(rules)
  let tick = ticks.after(last)
  for (let taken = 0; isDue(tick, now) && (isFinal || taken < maxTicksPerChange); taken++) {
    const following = ticks.after(tick)
    const hasRoom = queued.length < places
    const verdict = judgeTick(rules, { lateMillis: now - tick, isOvertaken: isDue(following, now), hasRoom, isBehind })
    isBehind = verdict === "catchUp"
    if (isBehind && !hasRoom && !isFinal) break
    if (isNew(tick)) applyVerdict(verdict, tick, queued, skips)
    last = tick
    tick = following
  }
  const hasCaughtUp = state.run === undefined && queued.length === 0 && !isDue(tick, now)
  return withProgress(state, last, isBehind && !hasCaughtUp, queued)
}

const isDue = (tick: number | undefined, now: number): tick is number => tick !== undefined && tick <= now

export interface TickRules {
  readonly missed: NonNullable<JobSetup["options"]["missed"]>
  readonly overlap: NonNullable<JobSetup["options"]["overlap"]>
  /**
   * Set if a run started late and has taken longer than the job's interval. At that pace the job would never catch up,
   * so we stop catching up on missed runs and let newer runs replace older runs.
   */
  readonly isReplacing: boolean
}

/** `places` is how many ticks the queue may hold. */
const readQueueRules = (
  job: JobSetup,
  state: JobState,
  now: number,
  triggered: number
): TickRules & { readonly places: number } => {
  const { missed = "last", overlap = "skip" } = job.options
  const { backoffUntil, run } = state
  const isFree = run === undefined
  // A run that can start immediately does not use up a place in the queue.
  const immediatePlaces = isFree && (backoffUntil <= now || triggered > 0) ? 1 : 0
  const overdue = overdueAt(job, state)
  const mayStartNext = isFree || overdue <= now
  const places = overlap === "cancel" || overlap === "skip" ? Number(mayStartNext) : queueOf(overlap) + immediatePlaces
  const isReplacing =
    overdue <= now &&
    now - overdue < missedAfterMillis &&
    !isDue(job.timetable.after(overdue), now) &&
    isDue(job.timetable.after(run!.scheduled), run!.started)
  return { missed, overlap, isReplacing, places: places - triggered }
}

const catchesUp = ({ isReplacing, missed }: TickRules): boolean => missed === "all" && !isReplacing

export interface DueTick {
  readonly lateMillis: number
  /** Whether the following tick is due too. */
  readonly isOvertaken: boolean
  readonly hasRoom: boolean
  /** Whether the job is already catching up on earlier ticks. */
  readonly isBehind: boolean
}

/** With `catchUp`, the tick is queued as soon as there is room. With `replace`, it displaces all queued ticks. */
type TickVerdict = "queue" | "catchUp" | "replace" | SkipReason

export const judgeTick = (rules: TickRules, { hasRoom, isBehind, isOvertaken, lateMillis }: DueTick): TickVerdict => {
  const { isReplacing, missed, overlap } = rules
  const isMissed = isOvertaken || lateMillis >= missedAfterMillis
  if (catchesUp(rules) && (isBehind || isMissed)) return "catchUp"
  if (missed === "none" && isMissed) return "none"
  if (isOvertaken && !isReplacing) return "last"
  if (overlap === "cancel") return "replace"
  if (hasRoom) return "queue"
  return overlap === "skip" ? "busy" : "full"
}

const applyVerdict = (verdict: TickVerdict, tick: number, queued: Array<number>, skips: SkippedTicks): void => {
  if (queued.includes(tick)) return
  if (verdict === "queue" || verdict === "catchUp") queued.push(tick)
  else if (verdict === "replace") for (const old of queued.splice(0, queued.length, tick)) skips.add(old, "replaced")
  else skips.add(tick, verdict)
}

/** Returns the same object if nothing has changed. */
const withProgress = (state: JobState, last: number, behind: boolean, queued: ReadonlyArray<number>): JobState =>
  last === state.last && queued.length === (state.queued?.length ?? 0) && behind === (state.behind ?? false)
    ? state
    : withQueue({ ...state, last, behind: behind || undefined }, queued)

/** While a job is catching up, yields the due times of the missed runs that it has not queued yet. */
export function* ticksBehind({ timetable }: JobSetup, { behind, last }: JobState, now: number): Generator<number> {
  if (behind !== true) return
  for (let tick = timetable.after(last); tick !== undefined && tick <= now; tick = timetable.after(tick)) yield tick
}

/** Skips all queued scheduled runs, and any missed runs that the job has yet to catch up on. */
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

/**
 * Marks the queued run that is due at `scheduled` as started, or returns the state unchanged if the run may not start
 * yet.
 */
export const beginTick = (job: JobSetup, state: JobState, scheduled: number, now: number): JobState => {
  const { queued = [] } = state
  if (!queued.includes(scheduled)) return state
  const id = tickRunId(job, scheduled)
  const begun = recordRunStart(state, { id, scheduled, started: now, triggered: false })
  const rest = queued.filter((tick) => tick !== scheduled)
  return hasStarted(begun, id) ? withQueue(begun, rest) : state
}

/**
 * With `overlap: "cancel"`, a queued run replaces any runs that were due before it. Returns that queued run's due time.
 * While the job is catching up on missed runs, returns `undefined` until the current run is overdue (see `overdueAt`).
 */
export const findSupersedingTick = (job: JobSetup, state: JobState): number | undefined => {
  if (job.options.overlap !== "cancel") return undefined
  if (state.behind !== true) return state.queued?.at(-1)
  return overdueAt(job, state) <= job.now() ? state.queued?.[0] : undefined
}

/**
 * Returns when the current run becomes overdue, and so may be cancelled to let a missed run start. The run gets at
 * least one full interval: in an hourly job, a run that started at 9:40 is overdue at 11:00.
 */
const overdueAt = ({ options, timetable }: JobSetup, { run }: JobState): number => {
  const nextTick =
    run && options.overlap === "cancel" && options.missed === "all" ? timetable.after(run.started) : undefined
  return (nextTick === undefined ? undefined : timetable.after(nextTick)) ?? Number.POSITIVE_INFINITY
}

/**
 * Switches a job to a new schedule after a deploy. Runs that were due up to `now` under the old schedule are queued or
 * skipped first, so that no run is silently lost.
 */
export const switchTimetable = (
  job: JobSetup,
  state: JobState,
  skips: SkippedTicks,
  triggerJson: string,
  now: number
): JobState => {
  if (state.of === triggerJson) return state
  if (state.of === undefined || triggerToJson(storedTrigger(state.of)) === triggerJson)
    return { ...state, of: triggerJson }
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
