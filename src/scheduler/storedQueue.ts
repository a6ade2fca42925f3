/** The policies for missed ticks and overlaps, for a job whose queue is part of its state. */
import { makeDue } from "./Due.ts"
import { queueOf } from "./Job.ts"
import type { JobSetup } from "./JobSetup.ts"
import { begin, type JobState } from "./JobState.ts"
import { late } from "./Ticker.ts"

/** Takes the ticks up to `now`, and queues those for which the job has room. */
export const queueTicks = ({ options, timetable }: JobSetup, state: JobState, now: number): JobState => {
  const { missed = "last", overlap = "skip" } = options
  const { backoffUntil, paused, run, tripped } = state
  if (paused || tripped) return dropTicks(state, timetable.after(state.last), now)
  const isFree = run === undefined
  // A run that begins at once takes no place in the queue.
  const first = isFree && backoffUntil <= now ? 1 : 0
  const places = overlap === "cancel" ? 1 : overlap === "skip" ? Number(isFree) : queueOf(overlap) + first
  let { last, queued = [] } = state
  for (let tick = timetable.after(last); tick !== undefined && tick <= now; ) {
    const following = timetable.after(tick)
    const isLast = following === undefined || following > now
    if (missed === "all" || (isLast && (missed === "last" || now - tick < late))) {
      if (overlap === "cancel") queued = [tick]
      else if (queued.length < places) queued = [...queued, tick]
    }
    last = tick
    tick = following
  }
  return last === state.last && queued.length === (state.queued?.length ?? 0)
    ? state
    : withQueue({ ...state, last }, queued)
}

/** Drops the queued ticks, and those from `next` up to `now`. There may be millions, as such a job asks for no call. */
const dropTicks = (state: JobState, next: number | undefined, now: number): JobState => {
  if (next !== undefined && next <= now) return withQueue({ ...state, last: now }, [])
  return state.queued === undefined ? state : withQueue(state, [])
}

/** Begins the run of the first queued tick, if it may begin. */
export const beginQueued = (job: JobSetup, state: JobState, now: number): JobState => {
  const [scheduled, ...rest] = state.queued ?? []
  if (scheduled === undefined || state.run !== undefined) return state
  const { id } = makeDue(job, scheduled, undefined, false)
  // A process that stays may have taken the same tick.
  if (state.ended.includes(id)) return beginQueued(job, withQueue(state, rest), now)
  const begun = begin(state, { id, scheduled, started: now, triggered: false })
  return begun === state ? state : withQueue(begun, rest)
}

const withQueue = (state: JobState, queued: ReadonlyArray<number>): JobState => ({
  ...state,
  queued: queued.length === 0 ? undefined : queued
})
