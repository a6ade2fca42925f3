/** Lets the built-in guards, such as rate limiters, cooperate with the durable run whose work they wrap. */
import { Context, type Effect, Function } from "effect"

/** A call that is queued at a rate limiter. */
export interface QueuedCall {
  /** Among one tenant's queued calls, the lowest number goes first. */
  readonly order: number
  /** Whether this process is shutting down, and leaves the call for the next process to make. */
  readonly isLeft: () => boolean
  /** The limiter calls this to report the earliest time at which the call can start, in epoch milliseconds. */
  readonly notBefore: (at: number) => void
}

/** Wraps a call's wait at a service's rate limiter, so that a durable run counts as idle in the meantime. */
export type Queueing = (service: string, wait: (call: QueuedCall) => Effect.Effect<void>) => Effect.Effect<void>

/**
 * A guard exposes a factory under this key, to create a variant of itself that reports its waits to the run. A user
 * function that wraps the guard lacks the key. That is intended: the wrapper may do other work during the wait, so the
 * run must not count as idle.
 */
export const WithQueueing: unique symbol = Symbol.for("sluice/WithQueueing")

/**
 * How far a branch got before its run restarted: `"stored"` if its result is in the journal, or `"begun"` if it had
 * failed or started a durable child.
 */
export type Progress = "stored" | "begun"

/**
 * Tells a guard whether its branch is being replayed after a restart. A replayed branch passes through its guards
 * again, but does not repeat its external call.
 */
export const EarlierProgress: Context.Reference<() => Progress | undefined> = Context.Reference<
  () => Progress | undefined
>("sluice/EarlierProgress", { defaultValue: () => Function.constUndefined })
