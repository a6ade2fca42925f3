import { Effect, Layer, Logger, type Scope } from "effect"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { keepUp, passing } from "../../support/processes.ts"

/** Runs a scenario beside a journal in memory. `up` keeps a process up for its scope, and returns what kills the present one. */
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
  return passing(Effect.provide(scenario(keepUp(memory, layer), memory), [outside, Logger.layer([])]))
}

/** Starts a process that shuts down in order when its scope closes. That of `up` dies then. */
export const upUntilStop = <D>(
  layer: Layer.Layer<D, unknown, Durable.Journal>,
  memory: MemoryDatabase
): Effect.Effect<unknown, unknown, Scope.Scope> =>
  Layer.build(Layer.provide(Layer.fresh(layer), Layer.succeed(Durable.Journal, make(memory))))
