/**
 * State of the jobs of a scheduler, and of their runs.
 */
import type { DateTime, Effect, Exit, Option } from "effect"
import type { RunTimeout } from "../core/base/Errors.ts"
import type { AnyDefinition, Failure, Outcome } from "../core/types/Table.ts"

/** Run in progress. */
export interface RunInProgress {
  /** Id of the run: `<scheduler>/<job>/<due time>` if a tick started it, otherwise `<scheduler>/<job>/<UUID>`. */
  readonly id: string
  /** Time at which the run was due, in the time zone of the cron text, or in UTC. */
  readonly scheduled: DateTime.DateTime
  /** Start of the run. */
  readonly started: DateTime.Utc
}

/** Run that has ended. */
export interface CompletedRun<out D extends AnyDefinition> extends RunInProgress {
  /** End of the run, including its finalizers. */
  readonly ended: DateTime.Utc
  /** Result of the run. */
  readonly exit: Exit.Exit<Outcome<D>, Failure<D> | RunTimeout>
}

/** State of a job. */
export interface Status<out Id extends string, out D extends AnyDefinition> {
  /** The id of the job. */
  readonly id: Id
  /** The name of the workflow. */
  readonly workflow: string
  /** Whether ticks are ignored until `resume`. */
  readonly paused: boolean
  /** Whether the job has stopped after too many failures in a row, until `reset`. */
  readonly tripped: boolean
  /** Next tick. There is none for a job without times, or while the job is paused, tripped or stopped. */
  readonly next: Option.Option<DateTime.DateTime>
  /** The run in progress. */
  readonly running: Option.Option<RunInProgress>
  /** Number of runs that are due and have not started. Of the missed ticks outside the queue, at most 1,000 count. */
  readonly waiting: number
  /** End of the backoff after a failure. Until then, no tick starts a run. */
  readonly backoffUntil: Option.Option<DateTime.Utc>
  /** Number of failed runs in a row. */
  readonly failures: number
  /**
   * Number of skipped ticks, each of which is logged with its reason. A durable job counts them for all processes. Ticks that come while
   * the job is paused, tripped or stopped do not count.
   */
  readonly missed: number
  /** The last run that ended. */
  readonly last: Option.Option<CompletedRun<D>>
}

/** Options of a trigger. */
export interface TriggerOptions<Input> {
  /** Input of this run. Default: the input of the job. `undefined` is an input only if the schema of the workflow's start accepts it. */
  readonly input?: Input | undefined
}

/** Run that `trigger` has requested. */
export interface TriggeredRun<out D extends AnyDefinition> {
  /** Id of the run, known before the run begins. */
  readonly id: string
  /** Waits for the end of the run. A run that is dropped before it begins ends as interrupted. */
  readonly await: Effect.Effect<Exit.Exit<Outcome<D>, Failure<D> | RunTimeout>>
}
