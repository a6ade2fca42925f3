/**
 * Runs the same durable workflows either in a single process, or in simulated processes that crash at every journal
 * write.
 */
import { Effect, Layer, type Scope } from "effect"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { everywhere, keepUp } from "../support/processes.ts"

export const durableHosts = ["one process", "dying processes"] as const
export type DurableHost = (typeof durableHosts)[number]

/** Executes the runs of `workers` until the scope closes. Returns a journal Layer for clients of those runs. */
export const serve = <A, E>(
  host: DurableHost,
  workers: Layer.Layer<A, E, Durable.Journal>
): Effect.Effect<Layer.Layer<Durable.Journal>, never, Scope.Scope> =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    yield* keepUp(memory, workers, undefined, host === "one process" ? undefined : everywhere())
    return Layer.succeed(Durable.Journal, make(memory))
  })
