/** Combinations of observers and tracers, for testing that they do not change a run's behaviour. */
import { Context, Effect, Layer, type Scope, Tracer } from "effect"
import { observerLayer } from "../../src/core/engine/telemetry/observers.ts"

/** A context that observes or traces runs, and discards what it receives. */
export interface Watcher {
  readonly who: string
  readonly context: Effect.Effect<Context.Context<never>, never, Scope.Scope>
}

const observer = Layer.build(observerLayer(Effect.succeed(() => undefined)))

const tracer = Effect.sync(() =>
  Context.make(Tracer.Tracer, Tracer.make({ span: (options) => new Tracer.NativeSpan(options) }))
)

const both = Effect.flatMap(observer, (observing) => Effect.map(tracer, (tracing) => Context.merge(observing, tracing)))

/** Nobody, an observer, a tracer, and both. */
export const watchers: ReadonlyArray<Watcher> = [
  { who: "nobody", context: Effect.succeed(Context.empty()) },
  { who: "an observer", context: observer },
  { who: "a tracer", context: tracer },
  { who: "an observer and a tracer", context: both }
]

/** The combinations that have at least an observer or a tracer. */
export const somebody: ReadonlyArray<Watcher> = watchers.slice(1)
