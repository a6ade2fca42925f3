/** What a part of the worker hands to `Commits` in order to change a run that this process owns. */
import type { Effect } from "effect"
import type { Hooks } from "../../../core/engine/visit/Visit.ts"
import type { Change, Committed } from "../../journal/Journal.ts"

/** Sends one change to the journal, and retries until the journal has answered. */
export type Commit = (change: Change) => Effect.Effect<Committed>

export type Send = (commit: Commit) => Effect.Effect<Committed>

export interface Write<A> {
  readonly change: Change
  /**
   * Called once the run's earlier writes have ended, perhaps more than once. If the change must be stored together with
   * events of the run's stream, or has to get past a cancellation, it returns the function that sends it.
   */
  readonly withEvents?: (() => Send | undefined) | undefined
  /**
   * The execution that the change comes from. If that loses the run while the write waits, the write is dropped. This
   * process may have claimed the run again since, and the journal would then accept the stale change.
   */
  readonly stop?: { readonly reason: string | undefined } | undefined
  /** `stalled` is called if the write has to wait for an unavailable journal. */
  readonly hooks?: Pick<Hooks, "stalled"> | undefined
  /** Called before the run's next write is built, so that it can record what is now stored, such as a new visit. */
  readonly onAnswer: (committed: Committed) => Effect.Effect<A>
}

/**
 * Returns a write, or the Effect to continue with if there is nothing to write. A lazy caller continues only after the
 * writes that were built earlier, because one of them may have taken its change along.
 */
export type BuildWrite<A> = () => Write<A> | Effect.Effect<A>
