import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { z } from "zod"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { passing } from "../../support/processes.ts"

const Old = Workflow.durable("Job", { timeout: Infinity })
  .store({ batch: z.int() }, { batch: 0 })
  .state("Begin", z.int().nullable(), ["Report"])
  .state("Report", z.void(), ["Done"])
  .exit("Done")
  .start("Begin")

const old = Old.implement({
  *Begin({ payload, store, to }) {
    if (payload !== null) yield* store.set("batch", payload)
    return to.Report.after("5 seconds")
  },
  Report: ({ to }) => to.Done()
})

// The migration has no conversion function.
it.effect.each([
  ["an invalid initial value, which is replaced", 10, null, { status: "done", store: { batch: 50 } }],
  ["a valid initial value, which is kept", 0, null, { status: "done", store: { batch: 0 } }],
  ["an invalid value that the run wrote, which blocks the run", 10, 5, { status: "blocked" }]
] as const)(
  "a migration keeps a value in a run's store only if the new schema accepts the value (stored value: %s)",
  ([, least, input, expected]) =>
    Effect.gen(function* () {
      const Next = Workflow.durable("Job", { version: 2, timeout: Infinity })
        .store({ batch: z.int().min(least) }, { batch: 50 })
        .state("Begin", z.int().nullable(), ["Report"])
        .state("Report", z.void(), ["Done"])
        .exit("Done")
        .start("Begin")
      const next = Next.implement({ Begin: ({ to }) => to.Report(), Report: ({ to }) => to.Done() })
      const journal = Layer.succeed(Durable.Journal, make(new MemoryDatabase()))
      const starting = Effect.andThen(Durable.start(Old, input, { id: "j" }), Effect.sleep("1 second"))
      yield* Effect.provide(starting, Layer.provide(Durable.layer(old), journal))
      const layer = Durable.layer(next, { migrations: [Durable.migrate(Old, Next, {})] })
      const reading = Effect.delay(Durable.get(Next, "j"), "1 minute")
      expect(yield* Effect.provide(reading, Layer.provide(layer, journal))).toMatchObject(expected)
    }).pipe(Effect.provide(Logger.layer([])), passing)
)
