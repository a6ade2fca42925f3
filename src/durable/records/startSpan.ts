/**
 * The span in which a run was started, as a journal keeps it. It is the parent of the run's spans in every process.
 */
import { Effect, Tracer } from "effect"

/** Encodes a span as text. */
export const writeSpan = ({ sampled, spanId, traceId }: Tracer.AnySpan): string =>
  JSON.stringify({ traceId, spanId, sampled })

/** Executes an Effect with a stored span as its parent. */
export const withinSpan = <A, E, R>(effect: Effect.Effect<A, E, R>, written: string): Effect.Effect<A, E, R> =>
  Effect.withParentSpan(effect, Tracer.externalSpan(JSON.parse(written)))
