import { Effect, Layer, type Scope } from "effect"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { withoutEngineBugs } from "../../support/engineDefects.ts"
import { keepUp, passing } from "../../support/processes.ts"

/**
 * Runs a scenario as a client of an in-memory journal. `up` keeps a worker process running until its scope closes, and
 * returns a function that kills the current process.
 */
export const beside = <D, A, E>(
  client: Layer.Layer<D, never, Durable.Journal>,
  layer: Layer.Layer<D, unknown, Durable.Journal>,
  scenario: (
    up: Effect.Effect<() => void, never, Scope.Scope>,
    memory: MemoryDatabase
  ) => Effect.Effect<A, E, D | Scope.Scope>
) => {
  const memory = new MemoryDatabase()
  const outside = Layer.provide(client, Layer.succeed(Durable.Journal, make(memory)))
  return withoutEngineBugs(passing(Effect.provide(scenario(keepUp(memory, layer), memory), outside)))
}

/**
 * Starts a worker process that shuts down gracefully when its scope closes, whereas a process started by `up` crashes.
 */
export const upUntilStop = <D>(
  layer: Layer.Layer<D, unknown, Durable.Journal>,
  memory: MemoryDatabase
): Effect.Effect<unknown, unknown, Scope.Scope> =>
  Layer.build(Layer.provide(Layer.fresh(layer), Layer.succeed(Durable.Journal, make(memory))))
