/**
 * Describes one call of `Durable.work`. The workers and scheduled jobs that start during the call register here, so
 * that the call can drive them and stop them before its timeout.
 */
import { Context, type Effect } from "effect"
import { InvalidOptions } from "../../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"

export interface InvocationWorker {
  /** Whether all of the worker's runs are waiting, and it knows of no due runs. */
  readonly isIdle: () => boolean
  /** Completes when the worker may have become idle. Check `isIdle` afterwards. */
  readonly whenIdle: Effect.Effect<void>
  readonly stop: Effect.Effect<void>
  /** Deletes a batch of the runs and history entries whose retention has expired. */
  readonly cleanUp: Effect.Effect<CleanupResult, JournalUnavailable>
  /** When the worker's next run is due, in epoch milliseconds, or `Infinity` if there is none. */
  readonly nextDue: Effect.Effect<number, JournalUnavailable>
}

export interface CleanupResult {
  /** True if runs were deleted. Cleaning up again may then find more to delete, such as their children. */
  readonly hasDeleted: boolean
  /** When the next deletion is due, in epoch milliseconds, or `Infinity` if there is none. */
  readonly next: number
}

export interface InvocationJob {
  /**
   * Keeps starting the job's scheduled runs as they become due while the workers are busy. Runs until it is
   * interrupted.
   */
  readonly ticks: Effect.Effect<never>
  /**
   * Records whether the scheduled job's last run has ended, and handles the scheduled times that have passed. Returns
   * whether a run is now due as a result.
   */
  readonly advance: Effect.Effect<boolean, JournalUnavailable>
  /** When `advance` next has to be called, in epoch milliseconds, or `Infinity` if never. */
  readonly next: () => number
}

export interface Invocation {
  readonly workers: Array<InvocationWorker>
  readonly jobs: Array<InvocationJob>
  /** When the `Durable.work` call started, in epoch milliseconds. */
  readonly began: number
  /** How long the `Durable.work` call may take, in milliseconds. */
  readonly timeout: number
}

/** No new step starts after this time, which is halfway through the timeout of the `Durable.work` call. */
export const lastStepStart = ({ began, timeout }: Invocation): number => began + timeout / 2

/** Running steps are interrupted at this time, which leaves the last tenth of the timeout for writing their status. */
export const interruptionTime = ({ began, timeout }: Invocation): number => began + 0.9 * timeout

/** The `Durable.work` call that is building the Layer, or `undefined` in a long-running process. */
export const Invocation: Context.Reference<Invocation | undefined> = Context.Reference<Invocation | undefined>(
  "sluice/Invocation",
  { defaultValue: () => undefined }
)

export const rejectWorkOptions = (...problems: ReadonlyArray<string>): void => {
  if (problems.length > 0) throw new InvalidOptions({ of: "Durable.work", problems })
}
