/** Other processes can read a run's progress events and store, at the cost of only a few journal writes. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Logger, Redacted, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Change } from "../../../src/durable/journal/Journal.ts"
import { Import, importing } from "../importing.ts"
import { memoryJournal, sqliteJournal } from "../kinds.ts"
import { postgresJournal, serverOfTests, until } from "../postgres.ts"

const server = serverOfTests()

describe.each([
  ["memory", memoryJournal],
  ["SQLite", sqliteJournal],
  ["PostgreSQL", postgresJournal(() => server().url)]
])("reading a run's progress (journal: %s)", (_, journal) => {
  // Progress events are visible while a step is running. Changes to the store are visible once the step has ended.
  it.live("another process can read a run's progress events and store", () =>
    Effect.gen(function* () {
      const open = Layer.effect(Durable.Journal, yield* journal)
      yield* Layer.build(Layer.fresh(Layer.provide(Durable.layer(importing), open)))
      const looking = yield* Layer.build(Layer.fresh(Layer.provide(Durable.client(Import), open)))
      yield* Effect.gen(function* () {
        yield* Durable.start(Import, 30, { id: "i-1" })
        const early = yield* until(Durable.get(Import, "i-1"), ({ events }) => events.Progress !== undefined)
        assert.deepStrictEqual([early.state, early.store], ["Read", { rows: 0 }])
        const { events, store } = yield* until(Durable.get(Import, "i-1"), ({ state }) => state === "Check")
        assert.deepStrictEqual([events.Progress, store.rows, store.note], [30, 30, undefined])
        assert.strictEqual(Redacted.value(events.Session!), "hunter2")
        assert.strictEqual(Redacted.value(store.key!), "hunter2")
      }).pipe(Effect.provide(looking))
    })
  )
})

/** Sets up the import workflow, and records its journal writes and log messages. */
const withRecording = (workflow = importing) => {
  const journal = make()
  const changes: Array<Change> = []
  const logged: Array<string> = []
  const commit = (change: Change) => {
    changes.push(change)
    return journal.commit(change)
  }
  const live = Layer.provide(Durable.layer(workflow), Layer.succeed(Durable.Journal, { ...journal, commit }))
  const logger = Logger.layer([Logger.make(({ message }) => void logged.push(String(message)))])
  return { changes, logged, live: Layer.provide(live, logger) }
}

it.effect("progress events are written to the journal once a second and at the next transition", () => {
  const { changes, live } = withRecording()
  return Effect.gen(function* () {
    yield* Durable.start(Import, 95, { id: "i-1" })
    yield* TestClock.adjust("5 seconds")
    assert.include([40, 41, 50, 51], (yield* Durable.get(Import, "i-1")).events.Progress)
    yield* TestClock.adjust("1 minute")
    const written = changes.map(({ cells = {}, next }) => [next?.place, ...Object.keys(cells)])
    assert.deepStrictEqual(written, [
      ...Array.from({ length: 9 }, () => [undefined, "event Progress"]),
      ["Check", "event Progress", "event Session", "key", "rows"],
      [undefined]
    ])
  }).pipe(Effect.provide(live))
})

it.effect("an event that does not match its schema blocks the run", () => {
  const half = Import.implement({
    Read: ({ emit, payload, to }) => Effect.as(emit.Progress(payload / 2), to.Check()),
    Check: Import.wait("Check", { Go: ({ to }) => to.Done() })
  })
  const { live } = withRecording(half)
  return Effect.gen(function* () {
    yield* Durable.start(Import, 1, { id: "i-1" })
    yield* TestClock.adjust("1 minute")
    const { events, reason, state, status } = yield* Durable.get(Import, "i-1")
    assert.deepStrictEqual([status, state, events], ["blocked", "Read", {}])
    assert.match(reason!, /event 'Progress'.*integer/s)
  }).pipe(Effect.provide(live))
})

it.effect("without a journal, a run's `changes` stream still includes its progress events", () =>
  Effect.gen(function* () {
    class Count extends Workflow.define("Count")
      .signal("Go")
      .event("Progress", Schema.Int, { keep: true })
      .state("Read", Schema.Void, ["Check"])
      .state("Check", Schema.Void, ["Done"])
      .exit("Done")
      .start("Read") {}
    const counting = Count.implement({
      Read: ({ emit, to }) =>
        Effect.as(
          Effect.forEach([1, 2, 3], (row) => Effect.andThen(emit.Progress(row), Effect.sleep(100))),
          to.Check()
        ),
      Check: Count.wait("Check", { Go: ({ to }) => to.Done() })
    })
    const run = yield* counting.fork()
    const seen = yield* Effect.forkChild(Stream.runCollect(Stream.map(run.changes, ({ events }) => events.Progress)))
    yield* TestClock.adjust("1 minute")
    yield* run.signal("Go")
    assert.deepStrictEqual([...new Set(yield* Fiber.join(seen))], [1, 2, 3])
  })
)
