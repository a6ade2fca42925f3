/** Binds the functions of `sluice/durable` to one definition. */
import { Context, Effect, type Layer, Stream } from "effect"
import type { HasGraph } from "../core/graph/Graph.ts"
import type { AnyDefinition } from "../core/types/Table.ts"
import * as Durable from "../durable/index.ts"
import type { Calls } from "./Calls.ts"
import type { CallOptions, Runs } from "./Runs.ts"

/** What all `Runs` of one `open` share. */
export interface Opened {
  readonly definition: HasGraph
  /** Services of the journal, of all Layers, and of the runs. */
  readonly context: Context.Context<never>
  readonly calls: Calls
  readonly layer: Layer.Layer<never>
  readonly handler: Runs<AnyDefinition>["handler"]
  readonly close: () => Promise<void>
}

type Arguments = ReadonlyArray<unknown>

export const bindRuns = (opened: Opened, options: CallOptions): object => {
  const { calls, close, definition, handler, layer } = opened
  const { operator, signal } = options
  const context = operator === undefined ? opened.context : Context.add(opened.context, Durable.Operator, operator)
  // `Runs` has checked the arguments, and the context has the service of the definition.
  const call = <Out>(f: unknown, given: Arguments): Out => (f as (...all: Arguments) => Out)(definition, ...given)
  const method =
    (f: unknown) =>
    (...given: Arguments): Promise<unknown> =>
      calls.run(
        Effect.suspend(() => call<Effect.Effect<unknown, unknown>>(f, given)),
        context,
        signal
      )
  return {
    start: method(Durable.start),
    signal: method(Durable.signal),
    wait: method(Durable.wait),
    get: method(Durable.get),
    list: method(Durable.list),
    history: method(Durable.history),
    follow: (...given: Arguments): AsyncIterable<unknown> =>
      calls.iterate(
        Stream.suspend(() => call<Stream.Stream<unknown, unknown>>(Durable.follow, given)),
        context,
        signal
      ),
    counts: method(Durable.counts),
    summary: method(Durable.summary),
    cancel: method(Durable.cancel),
    pause: method(Durable.pause),
    resume: method(Durable.resume),
    retry: method(Durable.retry),
    fork: method(Durable.fork),
    actions: method(Durable.actions),
    toUndo: method(Durable.toUndo),
    undoAgain: method(Durable.undoAgain),
    resolve: method(Durable.resolve),
    with: (more: CallOptions): object => bindRuns(opened, { ...options, ...more }),
    handler,
    close,
    layer,
    // Where the runtime lacks the symbol, compilers that rewrite `await using` look for this one.
    [Symbol.asyncDispose ?? Symbol.for("Symbol.asyncDispose")]: close
  } satisfies Record<(keyof Runs<AnyDefinition> & string) | symbol, unknown>
}
