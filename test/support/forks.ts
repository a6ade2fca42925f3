/** Forks runs that have not ended, which `Durable.fork` rejects. */
import { Effect, Struct } from "effect"
import * as Durable from "sluice/durable"
import type { AnyDefinition, HasGraph } from "sluice/types"

interface ForkOptions {
  readonly from: number
  readonly id?: string
}

/** Ends a run without undoing anything, and forks it. A worker must be running. */
export const endAndFork = <D extends AnyDefinition>(definition: D & HasGraph, id: string, options: ForkOptions) =>
  Durable.cancel<D>(definition, id, { compensate: false }).pipe(
    Effect.andThen(Effect.exit(Durable.wait<D>(definition, id))),
    Effect.andThen(Durable.fork<D>(definition, id, { ...options, repeat: true }))
  )

/**
 * Leaves a parked run beside its fork, as releases up to 0.12.0 could. The run is marked as ended only for the call of
 * `fork`.
 */
export const forkParkedRun = <D extends AnyDefinition>(definition: D & HasGraph, id: string, options: ForkOptions) =>
  Effect.gen(function* () {
    const journal = yield* Durable.Journal
    const run = (yield* journal.find(definition.graph.name, id))!
    const real = Struct.pick(run, ["status", "since", "wakeAt", "waitsFor", "notes", "reason"])
    const change = { run: run.key, seq: run.visit.seq }
    yield* journal.revise({ ...change, standing: { ...real, status: "cancelled", wakeAt: undefined } }, [run.status])
    const restoring = journal.revise({ ...change, standing: real }, ["cancelled"])
    return yield* Effect.ensuring(
      Durable.fork<D>(definition, id, { ...options, repeat: true }),
      Effect.orDie(restoring)
    )
  })
