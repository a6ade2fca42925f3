/** A test workflow that imports rows and reports its progress through events. */
import { Effect, Redacted, Schema } from "effect"
import { Workflow } from "sluice"

const Secret = Schema.RedactedFromValue(Schema.String)

export class Import extends Workflow.durable("Import", { timeout: Infinity })
  .signal("Go", Schema.Void)
  .event("Progress", Schema.Int, { keep: true })
  .events({ Session: { payload: Secret, keep: true }, Row: { payload: Schema.String } })
  .store({ rows: Schema.Int, key: Secret, note: Schema.String }, { rows: 0 })
  .state("Read", Schema.Int, ["Check"])
  .state("Check", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .start("Read") {}

/** Reads ten rows a second. */
export const importing = Import.implement({
  Read: ({ emit, payload, store, to }) =>
    Effect.gen(function* () {
      for (let row = 1; row <= payload; row++) {
        yield* emit.Row(`row ${row}`)
        yield* emit.Progress(row)
        yield* Effect.sleep("100 millis")
      }
      yield* emit.Session(Redacted.make("hunter2"))
      yield* store.set("key", Redacted.make("hunter2"))
      yield* store.set("rows", payload)
      return to.Check()
    }),
  Check: Import.wait("Check", { Go: ({ to }) => to.Done() })
})
