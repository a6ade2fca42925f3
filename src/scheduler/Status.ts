/** The public types that describe a scheduler's jobs and their runs. */
import type { DateTime, Effect, Exit, Option } from "effect"
import type { RunTimeout } from "../core/base/Errors.ts"
import type { AnyDefinition, Failure, Outcome } from "../core/types/Table.ts"

/** A run that is in progress. */
export interface RunInProgress {
  /**
   * The id of the run: `<scheduler>/<job>/<due time>` for a scheduled run, or `<scheduler>/<job>/<UUID>` for a manually
   * triggered one.
   */
  readonly id: string
  /** When the run was due, in the cron expression's time zone or in UTC. */
  readonly scheduled: DateTime.DateTime
  /** When the run started. */
  readonly started: DateTime.Utc
}

/** A run that has ended. */
export interface CompletedRun<out D extends AnyDefinition> extends RunInProgress {
  /** When the run ended, including its finalizers. */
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
  /** Whether scheduled runs are skipped until `resume` is called. */
  readonly paused: boolean
  /** Whether the job has stopped after too many consecutive failures. `reset` restarts it. */
  readonly tripped: boolean
  /**
   * When the job is next due. It is `None` if the job has no schedule, is paused or has stopped after too many
   * failures, or if the scheduler has stopped.
   */
  readonly next: Option.Option<DateTime.DateTime>
  /** The run in progress. */
  readonly running: Option.Option<RunInProgress>
  /**
   * The number of runs that are due but have not started. It includes the queued runs, and up to 1,000 missed runs that
   * the job has yet to queue.
   */
  readonly waiting: number
  /** When the backoff after a failure ends. Until then, no scheduled run starts. */
  readonly backoffUntil: Option.Option<DateTime.Utc>
  /** Number of failed runs in a row. */
  readonly failures: number
  /**
   * How many scheduled runs were skipped. Each skip is logged with its reason. A durable job counts the skips of all
   * processes. Runs that become due while the job is paused or stopped do not count.
   */
  readonly missed: number
  /** The last run that ended. */
  readonly last: Option.Option<CompletedRun<D>>
}

/** Options for triggering a job manually. */
export interface TriggerOptions<Input> {
  /**
   * The input for this run. Default: the job's input. An explicit `undefined` overrides the default only if the start
   * state's schema accepts `undefined`.
   */
  readonly input?: Input | undefined
}

/** A run that was requested with `trigger`. */
export interface TriggeredRun<out D extends AnyDefinition> {
  /** Id of the run, known before the run begins. */
  readonly id: string
  /** Waits for the end of the run. A run that is dropped before it begins ends as interrupted. */
  readonly await: Effect.Effect<Exit.Exit<Outcome<D>, Failure<D> | RunTimeout>>
}
