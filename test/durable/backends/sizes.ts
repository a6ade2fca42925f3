/** A workflow that fills a run up to its size limits, waits, and then counts the values that are still intact. */
import { Schema } from "effect"
import { Workflow } from "sluice"

/**
 * Just below 1 MiB as JSON. Escaping it a second time doubles its size, and the emoji forces two bytes per character in
 * memory.
 */
export const full = `😀${'"'.repeat(512 * 1024 - 64)}`

/** Also just below 1 MiB as JSON, but with as many characters as possible. */
export const prose = `😀${"a".repeat(1024 * 1024 - 128)}`

export class Archive extends Workflow.durable("Archive", { timeout: Infinity })
  .store({ lines: Schema.Array(Schema.String), last: Schema.String }, { lines: [], last: "" })
  .event("Line", Schema.String, { keep: "all" })
  .signal("Add", Schema.Int)
  .signal("Close")
  .state("Open", Schema.String, ["Open", "Closed"])
  .exit("Closed", Schema.Int)
  .start("Open") {}

/** `Add` appends the payload to the list, and emits it as often as the signal says. `Closed` has the number of intact copies in the store. */
export const archive = Archive.implement({
  Open: Archive.wait("Open", {
    Add: function* ({ emit, payload, signal, store, to }) {
      yield* store.append("lines", payload)
      yield* store.set("last", payload)
      for (let n = 0; n < signal; n++) yield* emit.Line(payload)
      return to.Open(payload)
    },
    Close: function* ({ payload, store, to }) {
      const all = [...(yield* store.get("lines")), yield* store.get("last")]
      return to.Closed(all.filter((line) => line === payload).length)
    }
  })
})
