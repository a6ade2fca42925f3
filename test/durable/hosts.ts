/** Places in which the same workflows run: in memory, in one process, and in processes that die at each write. */
import { Effect, Layer, type Scope } from "effect"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { everywhere, keepUp } from "../support/processes.ts"

export const durableHosts = ["one process", "dying processes"] as const
export type DurableHost = (typeof durableHosts)[number]

/** Executes the runs of a Layer until the scope closes. Returns the journal for their clients. */
export const serve = <A, E>(
  host: DurableHost,
  workers: Layer.Layer<A, E, Durable.Journal>
): Effect.Effect<Layer.Layer<Durable.Journal>, never, Scope.Scope> =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    yield* keepUp(memory, workers, undefined, host === "one process" ? undefined : everywhere())
    return Layer.succeed(Durable.Journal, make(memory))
  })
