/** Lets the built-in guards, such as rate limiters, cooperate with the durable run whose work they wrap. */
import { Context, type Effect, Function } from "effect"

/** A call that is queued at a rate limiter. */
export interface QueuedCall {
  /** The call's position among the queued calls of the same tenant: the lowest number goes first. */
  readonly order: number
  /**
   * Whether the limiter should skip this call, because the process is shutting down and the next process will make the
   * call.
   */
  readonly isLeft: () => boolean
  /** The limiter calls this to report the earliest time at which the call can start, in epoch milliseconds. */
  readonly notBefore: (at: number) => void
}

/**
 * Wraps the time that a call spends queued at a service's rate limiter, so that the durable run counts as idle
 * meanwhile.
 */
export type Queueing = (service: string, wait: (call: QueuedCall) => Effect.Effect<void>) => Effect.Effect<void>

/**
 * A built-in guard has a factory under this symbol, which creates a variant of the guard that tells the run when it is
 * merely waiting. A user function that wraps the guard deliberately lacks the symbol: it may do other work during the
 * wait, so the run must not count as idle.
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
