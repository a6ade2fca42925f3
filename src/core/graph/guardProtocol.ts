/** What the guards of this folder learn from a durable run about the call that they surround. */
import { Context, type Effect, Function } from "effect"

/** A call that waits for its turn. */
export interface Waiting {
  /** Of the calls of a tenant, those with the smallest number go first. */
  readonly order: number
  /** Whether the process stops, and leaves the call to the next one. */
  readonly isLeft: () => boolean
  /** Receives a time before which the call cannot begin, in milliseconds since the epoch. */
  readonly notBefore: (at: number) => void
}

/** Executes the wait of a call for a service. A durable run rests meanwhile. */
export type Queueing = (service: string, wait: (waiting: Waiting) => Effect.Effect<void>) => Effect.Effect<void>

/**
 * Key of the function that makes a guard for a `Queueing`. A function that wraps the guard lacks the key. Such a function may start other
 * work beside the wait, so its run must not rest.
 */
export const WithQueueing: unique symbol = Symbol.for("sluice/WithQueueing")

/** How far a branch had come before its run restarted: to a stored value, or to a failure or a durable child. */
export type Progress = "stored" | "begun"

/** Returns the progress of the guarded branch. Such a branch passes its policies again, but does not repeat its call. */
export const EarlierProgress: Context.Reference<() => Progress | undefined> = Context.Reference<
  () => Progress | undefined
>("sluice/EarlierProgress", { defaultValue: () => Function.constUndefined })
