/** One call of `work`, as the workers and jobs that start within it see it. */
import { Context, type Duration, type Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"

/** A worker or a job that lives for one call of `work`. */
export interface ShiftMember {
  /** Whether it does nothing, and knows of nothing that is due. */
  readonly isResting: () => boolean
  /** Waits until it may be resting. */
  readonly whenResting: Effect.Effect<void>
  /** Begins nothing more, and interrupts what has not ended within a time. */
  readonly stop: (within: Duration.Duration) => Effect.Effect<void>
  /** Time at which it has something to do again, once it has stopped. Infinite if there is none. */
  readonly next: Effect.Effect<number, JournalUnavailable>
}

export interface Shift {
  readonly workers: Array<ShiftMember>
}

/** The call of `work` that builds a Layer; `undefined` in a process that stays. */
export const Shift: Context.Reference<Shift | undefined> = Context.Reference<Shift | undefined>("sluice/Shift", {
  defaultValue: () => undefined
})
