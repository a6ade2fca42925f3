/** One call of `work`, as the workers and jobs that start within it see it. */
import { Context, type Effect } from "effect"
import { InvalidOptions } from "../../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"

/** A worker that lives for one call. */
export interface InvocationWorker {
  /** Whether its runs only wait, and it knows of none that is due. */
  readonly isResting: () => boolean
  /** Waits until it may be resting. */
  readonly whenResting: Effect.Effect<void>
  /** Begins no further step, and interrupts those that have not ended in time. */
  readonly stop: Effect.Effect<void>
  /** Deletes some of the runs and visits whose retention is over. */
  readonly tidy: Effect.Effect<Tidied, JournalUnavailable>
  /** Time at which its next run is due. Infinite if there is none, like all times here. */
  readonly nextDue: Effect.Effect<number, JournalUnavailable>
}

export interface Tidied {
  /** Whether runs were deleted. There may be more of them, and their callees are no longer needed. */
  readonly hasDeleted: boolean
  /** Time of the next deletion. */
  readonly next: number
}

/** A job of a scheduler that lives for one call. */
export interface InvocationJob {
  /** Takes ticks while the workers are busy, until it is interrupted. */
  readonly ticks: Effect.Effect<never>
  /** Records the end of its run, and takes its due ticks. Returns whether that has made a run due. */
  readonly advance: Effect.Effect<boolean, JournalUnavailable>
  /** Time at which it has to advance again. */
  readonly next: () => number
}

export interface Invocation {
  readonly workers: Array<InvocationWorker>
  readonly jobs: Array<InvocationJob>
  /** Start of the call, in milliseconds since the epoch. */
  readonly began: number
  /** Longest time of the call, in milliseconds. */
  readonly timeout: number
}

/** Time after which no step begins. */
export const lastBegin = ({ began, timeout }: Invocation): number => began + timeout / 2

/** Time at which steps are interrupted. The rest of the call is for writing that. */
export const lastEnd = ({ began, timeout }: Invocation): number => began + 0.9 * timeout

/** The call of `work` that builds a Layer; `undefined` in a process that stays. */
export const Invocation: Context.Reference<Invocation | undefined> = Context.Reference<Invocation | undefined>(
  "sluice/Invocation",
  { defaultValue: () => undefined }
)

/** Name of the workflow whose durable run a fiber belongs to. */
export const WithinRun: Context.Reference<string | undefined> = Context.Reference<string | undefined>(
  "sluice/WithinRun",
  { defaultValue: () => undefined }
)

/** Throws `InvalidOptions` for a call of `work`, if there are any problems. */
export const refuse = (...problems: ReadonlyArray<string>): void => {
  if (problems.length > 0) throw new InvalidOptions({ of: "Durable.work", problems })
}
