/**
 * A guard, such as a rate limiter, wraps a handler. This module lets built-in guards cooperate with the handler's
 * run.
 */
import { Context, type Effect, Function, Option, Predicate } from "effect"

const BuiltIn: unique symbol = Symbol.for("sluice/BuiltInGuard")

interface BuiltInInfo {
  /** The option, such as `key`, that receives the handler's context if it is a function. Nothing else reads the context. */
  readonly option: unknown
}

/** Marks a guard that only admits, delays or rejects a call, and so does nothing that a compensation must undo. */
export const markBuiltIn = <G extends object>(guard: G, info: BuiltInInfo): G =>
  Object.assign(guard, { [BuiltIn]: info })

export const builtInInfoOf = (guard: object & { readonly [BuiltIn]?: BuiltInInfo }): BuiltInInfo | undefined =>
  guard[BuiltIn]

export const HandlerResult: unique symbol = Symbol.for("sluice/HandlerResult")

/** The engine's wrapper for the result of the Effect that a `.guard` policy receives. User code must not see it. */
export interface WrappedResult {
  /** `None` if the handler has no result yet, because its durable run is about to be parked. */
  readonly [HandlerResult]: Option.Option<unknown>
}

const isWrappedResult = (value: unknown): value is WrappedResult => Predicate.hasProperty(value, HandlerResult)

/** Returns what the handler produced. With `effect.pipe(guard)`, that is the value itself. */
export const unwrapResult = (value: unknown): Option.Option<unknown> =>
  isWrappedResult(value) ? value[HandlerResult] : Option.some(value)

/** A call that is queued at a rate limiter. */
export interface QueuedCall {
  /** The call's position among the queued calls of the same tenant: the lowest number goes first. */
  readonly order: number
  /** Whether the limiter should skip this call because of a shutdown. The next process then makes the call. */
  readonly isLeft: () => boolean
  /** The limiter calls this to report the earliest time at which the call can start, in epoch milliseconds. */
  readonly notBefore: (at: number) => void
}

/**
 * Marks the durable run as idle while a call is queued at the rate limiter for `service`. The limiter passes in `wait`,
 * which does the actual waiting.
 */
export type Queueing = (service: string, wait: (call: QueuedCall) => Effect.Effect<void>) => Effect.Effect<void>

/**
 * Built-in guards, such as rate limiters, have a factory function under this symbol. The factory creates a variant of
 * the guard. While a call is queued, that variant marks the run as idle.
 *
 * A user's wrapper around such a guard lacks the symbol, so the run is not marked as idle. This is intended, because
 * the wrapper may still be busy.
 */
export const WithQueueing: unique symbol = Symbol.for("sluice/WithQueueing")

/**
 * How far a branch got before its run restarted. `"stored"`: its result is in the journal. `"begun"`: the branch had
 * started a durable child, or had failed.
 */
export type Progress = "stored" | "begun"

/**
 * Tells a guard, such as a rate limiter, whether the branch that it wraps is being replayed after a restart. A replayed
 * branch passes through the guard again, but does not repeat its external call.
 */
export const EarlierProgress: Context.Reference<() => Progress | undefined> = Context.Reference<
  () => Progress | undefined
>("sluice/EarlierProgress", { defaultValue: () => Function.constUndefined })
