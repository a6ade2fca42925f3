import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schedule, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"

class Import extends Workflow.durable("Import", { timeout: Infinity })
  .store({ sums: Schema.Array(Schema.Int) }, { sums: [] })
  .state("Read", Schema.Void, ["Done"])
  .exit("Done")
  .failure(Schema.Unknown)
  .start("Read") {}

const schedule = Schedule.spaced("1 minute")

const polling = Import.implement({
  Read: Import.poll(
    "Read",
    ({ pending, run, store, to }) => Effect.as(store.append("sums", 1, 2.5), run.id === "i" ? pending : to.Done()),
    { schedule }
  )
})

// The failed attempt's change is taken back, but that of its undo has to be stored.
const retrying = Import.implement({
  Read: Import.task("Read", ({ to }) => Effect.as(Effect.fail("down"), to.Done()))
    .undo(({ store }) => store.append("sums", 1, 2.5))
    .retry({ schedule })
})

// The step's next attempt is a minute later. The log message must not wait for it.
it.effect.each([
  { work: "poll", layer: Durable.layer(polling), status: "blocked", line: "is blocked" },
  { work: "retry", layer: Durable.layer(retrying), status: "waiting", line: "store key 'sums'" }
])(
  "a worker warns right away when a step writes an invalid value to the run's store (kind of step: $work)",
  ({ layer, line, status }) => {
    const lines: Array<string> = []
    const logger = Logger.layer([Logger.make(({ message }) => lines.push(String(message)))])
    return Effect.gen(function* () {
      yield* Durable.start(Import, undefined, { id: "i" })
      yield* TestClock.adjust("1 second")
      expect((yield* Durable.get(Import, "i")).status).toBe(status)
      expect(lines.join()).toContain(line)
    }).pipe(Effect.provide(Layer.provide(layer, [MemoryJournal.layer, logger])))
  }
)
