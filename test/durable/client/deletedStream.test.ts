/** Tests what a stream's reader sees when retention deletes the run during the read. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { passing } from "../../support/processes.ts"

class Export extends Workflow.durable("Export", { timeout: Infinity })
  .event("Row", Schema.Int, { keep: "all" })
  .state("Read", Schema.Void, ["Done"])
  .exit("Done")
  .start("Read") {}

const exporting = Export.implement({
  *Read({ emit, to }) {
    yield* emit.Row(1)
    yield* Effect.sleep("1 second")
    yield* emit.Row(2)
    return to.Done()
  }
})

it.effect(
  "a stream fails with `RunNotFound` if retention deletes the run before a slow reader has read every entry",
  () =>
    Effect.gen(function* () {
      // Retention deletes runs once an hour, so start just before the hour.
      yield* Effect.sleep("3597 seconds")
      const rows = Durable.stream(Export, yield* Durable.start(Export, undefined))
      const error = yield* Effect.flip(Stream.runForEach(rows, () => Effect.sleep("5 seconds")))
      expect(error._tag).toBe("RunNotFound")
    }).pipe(
      Effect.provide(Layer.provide(Durable.layer(exporting, { keep: { done: 0 } }), MemoryJournal.layer)),
      passing
    )
)
