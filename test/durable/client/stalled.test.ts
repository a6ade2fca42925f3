/** `Durable.get` explains why no worker is executing a run that is due. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"

class Note extends Workflow.durable("Note", { timeout: Infinity })
  .signal("Seen", Schema.Void)
  .state("Show", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .start("Show") {}

class Note2 extends Workflow.durable("Note", { version: 2, timeout: Infinity })
  .state("Show", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .start("Show") {}

// Either no worker is running, or no worker accepts the run's version.
it.effect("a run's `stalled` field explains why no worker is executing the run", () => {
  const memory = new MemoryDatabase()
  const journal = Layer.sync(Durable.Journal, () => make(memory))
  const stalled = Effect.map(Durable.get(Note, "n"), ({ stalled }) => stalled)
  return Effect.gen(function* () {
    yield* Durable.start(Note, undefined, { id: "n" })
    yield* TestClock.adjust("1 second")
    assert.strictEqual(yield* stalled, "no running process executes runs")

    const newer = Durable.layer(Note2.implement({ Show: ({ to }) => to.Done() }))
    yield* Effect.gen(function* () {
      yield* Layer.build(Layer.provide(newer, journal))
      assert.isUndefined(yield* stalled)
      yield* TestClock.adjust("2 minutes")
      assert.match((yield* stalled)!, /^no running process accepts version 1 of 'Note'/)
    }).pipe(Effect.scoped)

    const note = Note.implement({ Show: Note.wait("Show", { Seen: ({ to }) => to.Done() }) })
    yield* Layer.build(Layer.provide(Durable.layer(note), journal))
    yield* TestClock.adjust("2 minutes")
    const { status, waitsFor } = yield* Durable.get(Note, "n")
    assert.deepStrictEqual([status, waitsFor, yield* stalled], ["waiting", ["Seen"], undefined])
  }).pipe(Effect.provide(Layer.provide(Durable.client(Note), journal)))
})
