/** What the journal of a durable run records about its undos. */
import type { DateTime } from "effect"

/** Says which of a step's work is meant. The state's own work has neither a `branch` nor a `child`. */
export interface StepWork {
  /** The name of the branch, or the name that the item has in its idempotency key. */
  readonly branch?: string
  /** The item's position in its list, starting at 0. An item that calls a child has none. */
  readonly index?: number
  /** The child run that the work has called. Its own history lists its own undos. */
  readonly child?: { readonly workflow: string; readonly id: string }
  /**
   * Set if the work started but produced no result, so that it may or may not have taken effect. In `inEffect`, it is also
   * set for a child that is not done, and has no completed step of its own to undo.
   */
  readonly unfinished?: true
}

/** How an undo has ended. If it has failed several times, only the latest failure is kept. */
export interface UndoRecord extends StepWork {
  /**
   * - `done`: the undo succeeded.
   * - `failed`: the undo failed, after any retries.
   * - `resolved`: an operator marked the work as undone.
   * - `skipped`: a child keeps some or all of its work. It is done and has no undos, has passed a final state, or was
   *   cancelled by an operator without undoing.
   */
  readonly result: "done" | "failed" | "resolved" | "skipped"
  /** When the undo ended. */
  readonly at: DateTime.Utc
  /** Why the undo failed, in one line. */
  readonly error?: string
  /** The operator's explanation, if the result is `resolved`. */
  readonly note?: string
}
