/**
 * An Effect can end with an interruption although nobody has interrupted its fiber, for example by joining a token
 * refresh that was interrupted. Background work must treat that as a defect, and not mistake it for a shutdown.
 */
import { Cause, Context, Effect } from "effect"

const Closed = Context.Service<true>("sluice/Closed")

/** Interrupts an operation because its worker or journal has closed for good. No background task repeats it. */
export const interruptAsClosed: Effect.Effect<never> = Effect.withFiber(({ id }) =>
  Effect.failCause(Cause.annotate(Cause.interrupt(id), Context.make(Closed, true)))
)

export const isInterruptedAsClosed = <E>(cause: Cause.Cause<E>): boolean =>
  Cause.hasInterruptsOnly(cause) && Context.getOrUndefined(Cause.annotations(cause), Closed) === true

export const dieOnSelfInterruption = <A, E, R>(effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
  Effect.catchCause(effect, (cause) => {
    if (!Cause.hasInterruptsOnly(cause) || isInterruptedAsClosed(cause)) return Effect.failCause(cause)
    const message = "An Effect has interrupted itself, or has joined a fiber that was interrupted"
    // In an uninterruptible region, a real interruption gets here too. It takes effect again in `interruptible`.
    return Effect.andThen(Effect.interruptible(Effect.void), Effect.die(new Error(message)))
  })
