/**
 * The state of a scheduled job, and pure functions that update it. A durable job's state is stored as JSON and shared
 * by all processes, so the field names must not change. Times are in epoch milliseconds.
 */
import { Cause, Exit } from "effect"
import { endOfTime } from "./Trigger.ts"

/** A run that some process has started, and that is not yet known to have ended. */
export interface StartedRun {
  readonly id: string
  /** When the run was due. */
  readonly scheduled: number
  readonly started: number
  /** Whether the run was started manually with `trigger`, rather than by the schedule. */
  readonly triggered: boolean
  /**
   * Set once the run has been written to the journal. If the journal later lacks the run, it was deleted and must not
   * be started again.
   */
  readonly isStored?: true
}

/** A manually triggered run that the journal does not have yet. */
export interface StoredTrigger {
  readonly id: string
  readonly scheduled: number
  /** The input as JSON, after the journal's codec. Absent if the run uses the job's own `input`. */
  readonly input?: string
  /** The version of the definition that has encoded the input. */
  readonly version: number
}

export interface JobState {
  /** When the scheduler first started. Intervals are counted from this time. */
  readonly origin: number
  readonly paused: boolean
  readonly tripped: boolean
  /** The number of consecutive failed runs. */
  readonly failures: number
  /** The backoff after the last failure, in milliseconds. It ends at `backoffUntil`. */
  readonly delay: number
  readonly backoffUntil: number
  /** Every scheduled run that was due up to this time has already been queued or skipped. */
  readonly last: number
  /** The job's `Trigger` as JSON, stored to detect that a deploy has changed the schedule. */
  readonly of?: string | undefined
  readonly run: StartedRun | undefined
  /** The due times of the scheduled runs that are waiting to start. */
  readonly queued?: ReadonlyArray<number> | undefined
  /** The triggered runs that wait, oldest first. Each stays here until its run is in the journal. */
  readonly stored?: ReadonlyArray<StoredTrigger> | undefined
  /** The ids of triggered runs that 0.12.0 had queued in some process, without storing their inputs. */
  readonly triggers?: ReadonlyArray<string> | undefined
  /**
   * Set while a job with `missed: "all"` is catching up on missed runs. Meanwhile, runs that do not fit in the queue
   * are postponed rather than skipped.
   */
  readonly behind?: true | undefined
  /** How many scheduled runs have been skipped in total. */
  readonly missed?: number | undefined
  /** The ids of recently ended runs, so that a slow process does not start one of them again. */
  readonly ended: ReadonlyArray<string>
}

/** How long a process has to write a run to the journal after recording its start in the job state. */
export const startTimeoutMillis = 10_000

const maxRememberedRuns = 32

export const initialJobState = (now: number): JobState => ({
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

/** Whether the run is in progress or has recently ended. */
export const hasStarted = ({ ended, run }: JobState, id: string): boolean => run?.id === id || ended.includes(id)

/**
 * Records that `run` has started. Returns the state unchanged if:
 *
 * - another run is in progress, or `run` has already ended
 * - the job has stopped after too many failures
 * - the job is paused or backing off, unless `run` was triggered manually
 */
export const recordRunStart = (state: JobState, run: StartedRun): JobState => {
  const { backoffUntil, ended, paused, tripped } = state
  const mayBegin = run.triggered || !(paused || backoffUntil > run.started)
  return state.run === undefined && !tripped && mayBegin && !ended.includes(run.id) ? { ...state, run } : state
}

export const withoutTriggers = (state: JobState, ids: ReadonlyArray<string>): JobState => {
  const rest = state.triggers?.filter((id) => !ids.includes(id))
  return rest?.length === state.triggers?.length ? state : { ...state, triggers: rest?.length ? rest : undefined }
}

export const findStored = ({ stored }: JobState, id: string): StoredTrigger | undefined =>
  stored?.find((trigger) => trigger.id === id)

export const withoutStored = (state: JobState, ids: ReadonlyArray<string>): JobState => {
  const rest = state.stored?.filter(({ id }) => !ids.includes(id))
  return rest?.length === state.stored?.length ? state : { ...state, stored: rest?.length ? rest : undefined }
}

export const markRunStored = (state: JobState, id: string): JobState =>
  state.run?.id === id && !state.run.isStored
    ? withoutStored({ ...state, run: { ...state.run, isStored: true } }, [id])
    : state

interface RunResult {
  readonly exit: Exit.Exit<unknown, unknown>
  readonly at: number
  /** The backoff in milliseconds, if the run failed. */
  readonly delay: number
  /** The job stops after this many consecutive failures. */
  readonly trip: number | undefined
  /** Whether other processes run this job too. If so, we remember ended runs, so that no process starts them again. */
  readonly isShared: boolean
}

/** Returns the state unchanged if another process has already recorded the end of this run. */
export const recordRunEnd = (
  state: JobState,
  id: string,
  { at, delay, exit, isShared, trip = Infinity }: RunResult
): JobState => {
  if (state.run?.id !== id) return state
  const endedIds = isShared ? [...state.ended, id].slice(-maxRememberedRuns) : []
  const ended = { ...withoutStored(state, [id]), delay, run: undefined, ended: endedIds }
  if (Exit.isSuccess(exit)) return { ...ended, failures: 0, backoffUntil: 0 }
  // An interrupted run was cancelled, so it counts as neither a failure nor a success.
  if (Cause.hasInterruptsOnly(exit.cause)) return ended
  const failures = state.failures + 1
  return { ...ended, failures, backoffUntil: Math.min(at + delay, endOfTime), tripped: failures >= trip }
}
