/** Processes that execute durable runs, one after another. When a process dies, the next one continues from its writes. */
import { Context, Effect, Layer, Scope } from "effect"
import { type MemoryDatabase, make } from "../durable/backends/memory/MemoryJournal.ts"
import { Journal } from "../durable/journal/Journal.ts"
import { type Mortality, MortalProcess } from "./SimulatedProcess.ts"

/** Common parts of the processes. */
export interface Processes<A, E> extends Mortality {
  /** Memory of the journal, which all processes share. */
  readonly memory: MemoryDatabase
  /** Services of each process. */
  readonly layer: Layer.Layer<A, E, Journal>
  /** Called when a process has died, before the next one starts. */
  readonly died: () => void
}

/** Keeps one process running until the scope closes. Returns a function that kills the present process. */
export const keepUp = <A, E>({
  died,
  layer,
  memory,
  ...mortality
}: Processes<A, E>): Effect.Effect<() => void, never, Scope.Scope> =>
  Effect.gen(function* () {
    const context = Context.omit(Scope.Scope)(yield* Effect.context<Scope.Scope>())
    const begin = () => new MortalProcess(make(memory), context, mortality)
    let present = begin()
    const live = Effect.suspend(() =>
      present.run(Layer.launch(Layer.provide(Layer.fresh(layer), Layer.succeed(Journal, present.journal))))
    )
    const lives = Effect.tap(live, (exit) => {
      if (exit !== undefined) return exit
      died()
      present = begin()
      return Effect.void
    })
    yield* Effect.addFinalizer(() => Effect.sync(() => present.die()))
    yield* Effect.forkScoped(Effect.forever(lives, { disableYield: true }), { startImmediately: true })
    return () => present.die()
  })
