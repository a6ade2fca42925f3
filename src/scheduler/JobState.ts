/** State of a job, shared by all processes with its scheduler. It is stored in the journal of its workflow. */
import { Cause, Exit } from "effect"
import { endOfTime } from "./Trigger.ts"

/** Run that has begun, and whose end is not known. */
export interface Begun {
  readonly id: string
  /** Time at which the run was due. All times in this file are in milliseconds since the epoch. */
  readonly scheduled: number
  readonly started: number
  /** Whether a call triggered the run, not a tick. */
  readonly triggered: boolean
  /** Whether the journal has had the run. If it is missing then, it has ended and was deleted, and must not start again. */
  readonly isStored?: true
}

export interface JobState {
  /** Time of the first start of the scheduler. Intervals count from this time. */
  readonly origin: number
  readonly paused: boolean
  readonly tripped: boolean
  /** Number of failed runs in a row. */
  readonly failures: number
  /** Delay after the last failure, and its end. */
  readonly delay: number
  readonly backoffUntil: number
  /** Time up to which each tick was queued or skipped. */
  readonly last: number
  /** Timetable of the last tick. */
  readonly of?: string | undefined
  readonly run: Begun | undefined
  /** Ticks whose runs have not begun. */
  readonly queued?: ReadonlyArray<number> | undefined
  /** Ids of the triggered runs that wait in some process. */
  readonly triggers?: ReadonlyArray<string> | undefined
  /** Whether the job is making up for missed ticks, by `missed: "all"`. Ticks after `last` then stay due until there is room for them. */
  readonly behind?: true | undefined
  /** Number of skipped ticks. */
  readonly missed?: number | undefined
  /** Ids of the last runs that ended. A process that is late with one of their ticks does not start the run again. */
  readonly ended: ReadonlyArray<string>
}

/** Time within which a run that another process has begun must appear in the journal, in milliseconds. */
export const untilStarted = 10_000

/** Number of ended runs that a job remembers. */
const mostEnded = 32

export const initial = (now: number): JobState => ({
  origin: now,
  paused: false,
  tripped: false,
  failures: 0,
  delay: 0,
  backoffUntil: 0,
  last: now,
  run: undefined,
  ended: []
})

/** Whether a run is in progress, or is one of the last that have ended. */
export const isKnown = ({ ended, run }: JobState, id: string): boolean => run?.id === id || ended.includes(id)

/**
 * Records the start of a run in the state of a job. Returns the state unchanged if another run is in progress, the job has tripped, or the
 * run has already ended. A pause or a backoff holds back only ticks.
 */
export const begin = (state: JobState, run: Begun): JobState => {
  const { backoffUntil, ended, paused, tripped } = state
  const mayBegin = run.triggered || !(paused || backoffUntil > run.started)
  return state.run === undefined && !tripped && mayBegin && !ended.includes(run.id)
    ? withoutTriggers({ ...state, run }, [run.id])
    : state
}

/** Records that triggered runs wait no longer. */
export const withoutTriggers = (state: JobState, ids: ReadonlyArray<string>): JobState => {
  const rest = state.triggers?.filter((id) => !ids.includes(id))
  return rest?.length === state.triggers?.length ? state : { ...state, triggers: rest?.length ? rest : undefined }
}

/** Records that the journal has the run in progress. */
export const stored = (state: JobState, id: string): JobState =>
  state.run?.id === id && !state.run.isStored ? { ...state, run: { ...state.run, isStored: true } } : state

/** Result of a run, and its consequences for the job. */
interface End {
  readonly exit: Exit.Exit<unknown, unknown>
  readonly at: number
  /** Delay of the job if the run has failed. */
  readonly delay: number
  /** Number of failures in a row after which the job stops. */
  readonly trip: number | undefined
  /** Whether other processes have the job, too. They may be late with the same tick. */
  readonly isShared: boolean
}

/** Records the end of a run in the state of a job. Returns the state unchanged if another process has already recorded the end. */
export const end = (state: JobState, id: string, { at, delay, exit, isShared, trip = Infinity }: End): JobState => {
  if (state.run?.id !== id) return state
  const known = isShared ? [...state.ended, id].slice(-mostEnded) : []
  const ended = { ...state, delay, run: undefined, ended: known }
  if (Exit.isSuccess(exit)) return { ...ended, failures: 0, backoffUntil: 0 }
  // An interrupted run has been cancelled: it neither failed nor succeeded.
  if (Cause.hasInterruptsOnly(exit.cause)) return ended
  const failures = state.failures + 1
  return { ...ended, failures, backoffUntil: Math.min(at + delay, endOfTime), tripped: failures >= trip }
}
