/** Restarts a simulated process on the same in-memory journal whenever it crashes. */
import { type Cause, Context, Effect, Layer, Scope } from "effect"
import { type MemoryDatabase, make } from "../durable/backends/memory/MemoryJournal.ts"
import { Journal } from "../durable/journal/Journal.ts"
import { type CrashTriggers, SimulatedProcess } from "./SimulatedProcess.ts"

export interface SupervisorOptions<A, E> extends CrashTriggers {
  /** The in-memory journal's data, which survives crashes because all processes share it. */
  readonly memory: MemoryDatabase
  readonly layer: Layer.Layer<A, E, Journal>
  /** Replaces that method of each process's journal. */
  readonly stamps?: Journal["stamps"] | undefined
  /** Called when a process has died, before the next one starts. */
  readonly died: () => void
  /** Called if a process could not build its Layer. No other process starts after that. */
  readonly failed?: ((cause: Cause.Cause<E>) => void) | undefined
}

/**
 * Keeps a simulated process running until the scope closes, restarting it after each crash. Returns a function that
 * kills the current process.
 */
export const superviseProcess = <A, E>({
  died,
  failed,
  layer,
  memory,
  stamps,
  ...crashTriggers
}: SupervisorOptions<A, E>): Effect.Effect<() => void, never, Scope.Scope> =>
  Effect.gen(function* () {
    const context = Context.omit(Scope.Scope)(yield* Effect.context<Scope.Scope>())
    const startProcess = () =>
      new SimulatedProcess({ ...make(memory), ...(stamps && { stamps }) }, context, crashTriggers)
    let current = startProcess()
    const runUntilCrash = Effect.suspend(() =>
      current.run(Layer.launch(Layer.provide(Layer.fresh(layer), Layer.succeed(Journal, current.journal))))
    )
    const runThenReplace = Effect.tap(runUntilCrash, (exit) => {
      if (exit !== undefined) return Effect.tapCause(exit, (cause) => Effect.sync(() => failed?.(cause)))
      died()
      current = startProcess()
      return Effect.void
    })
    yield* Effect.addFinalizer(() => Effect.sync(() => current.die()))
    yield* Effect.forkScoped(Effect.forever(runThenReplace, { disableYield: true }), { startImmediately: true })
    return () => current.die()
  })
