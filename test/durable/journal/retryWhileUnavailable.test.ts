/** Tests durable runs whose journal is temporarily unavailable. */
import { assert, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Layer, Logger, Metric, Schema, Scope } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { JournalUnavailable } from "sluice/durable"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { journalStalled } from "../../../src/durable/journal/journalMetrics.ts"

class Note extends Workflow.durable("Note", { timeout: Infinity })
  .state("Write", Schema.String, ["Done"])
  .exit("Done", Schema.String)
  .start("Write") {}

const note = Note.implement({ Write: ({ payload, to }) => Effect.delay(Effect.succeed(to.Done(payload)), "1 second") })

/** Sets up the workflow with a disk that can be made full, and captures the log. */
const setUp = () => {
  const disk = { isFull: false }
  const logged: Array<unknown> = []
  const journal = make()
  const commit: Durable.Journal["commit"] = (change) =>
    Effect.suspend(() =>
      disk.isFull ? new JournalUnavailable({ reason: "the disk is full" }) : journal.commit(change)
    )
  const live = Durable.layer(note).pipe(
    Layer.provide(Layer.succeed(Durable.Journal, { ...journal, commit })),
    Layer.provide(Logger.layer([Logger.make(({ message }) => void logged.push(message))]))
  )
  return { disk, logged, live }
}

it.effect("runs wait while the journal cannot be written, and the outage and the recovery are each logged once", () => {
  const { disk, live, logged } = setUp()
  return Effect.gen(function* () {
    const others = yield* Effect.replicateEffect(Effect.forkChild(Note.run("b")), 9)
    const run = yield* Effect.forkChild(Note.run("a"))
    disk.isFull = true
    yield* TestClock.adjust("5 minutes")
    assert.deepStrictEqual(logged, [["The journal is not available, and runs wait for it: the disk is full"]])
    const stalled = Metric.value(Metric.withAttributes(journalStalled, { "workflow.name": "Note" }))
    assert.strictEqual((yield* stalled).value, 10)
    disk.isFull = false
    yield* TestClock.adjust("1 second")
    assert.strictEqual((yield* stalled).value, 0)
    assert.deepStrictEqual(yield* Fiber.join(run), { _tag: "Done", payload: "a" })
    yield* Fiber.awaitAll(others)
    assert.deepStrictEqual(logged.slice(1), [["The journal is available again"]])
  }).pipe(Effect.provide(live))
})

it.effect(
  "a caller waiting for a run's outcome still gets it after the journal has been temporarily unreadable",
  () => {
    class Rest extends Workflow.durable("Rest", { timeout: Infinity })
      .state("Sleep", Schema.Void, ["Up"])
      .exit("Up", Schema.Void)
      .start("Sleep") {}
    const journal = make()
    let isAway = false
    const unlessAway = <A>(effect: Effect.Effect<A, JournalUnavailable>) =>
      Effect.suspend(() => (isAway ? new JournalUnavailable({ reason: "the server is away" }) : effect))
    const live = Layer.provide(
      Durable.layer(Rest.implement({ Sleep: ({ to }) => to.Up.after("1 hour") })),
      Layer.succeed(Durable.Journal, {
        ...journal,
        find: (workflow, id) => unlessAway(journal.find(workflow, id)),
        awaitEnd: (run) => unlessAway(journal.awaitEnd(run))
      })
    )
    return Effect.gen(function* () {
      isAway = true
      const run = yield* Effect.forkChild(Rest.run())
      yield* TestClock.adjust("1 minute")
      isAway = false
      yield* TestClock.adjust("2 hours")
      assert.deepStrictEqual(yield* Fiber.join(run), { _tag: "Up", payload: undefined })
    }).pipe(Effect.provide(live))
  }
)

it.effect.each(["the workflow that it calls is worked on here", "that is done elsewhere"])(
  "a parent waits for a journal outage to end before starting or compensating a child (location of the child's worker: %s)",
  (where) => {
    class Hotel extends Workflow.durable("Hotel", { timeout: Infinity })
      .failure(CompensationFailed)
      .state("Book", Schema.Void, ["Booked"])
      .exit("Booked", Schema.Void)
      .start("Book") {}
    class Trip extends Workflow.durable("Trip", { timeout: Infinity })
      .failure(CompensationFailed)
      .state("Plan", Schema.Void, ["Stay"])
      .state("Stay", Schema.Void, ["Pack"])
      .state("Pack", Schema.Void, ["Off"])
      .exit("Off", Schema.Void, { rollback: true })
      .start("Plan") {}

    const log: Array<string> = []
    const rings: Array<() => void> = []
    const journal = make()
    let isAway = false
    const unlessAway =
      <Args extends ReadonlyArray<unknown>, A>(method: (...args: Args) => Effect.Effect<A, JournalUnavailable>) =>
      (...args: Args) =>
        Effect.suspend(() => (isAway ? new JournalUnavailable({ reason: "the server is away" }) : method(...args)))
    const { create, find, revise, send } = journal
    const hotel = Durable.layer(
      Hotel.implement({
        Book: Hotel.task("Book", ({ to }) => to.Booked()).undo(() => void log.push("not booked"))
      })
    )
    const trip = Durable.layer(
      Trip.implement({
        Plan: ({ to }) => {
          isAway = true
          return to.Stay()
        },
        Stay: Workflow.call(Hotel, () => undefined, { Booked: ({ to }) => to.Pack() }),
        Pack: ({ to }) => {
          isAway = true
          return to.Off()
        }
      })
    )
    const callee = where.startsWith("that") ? Durable.client(Hotel) : hotel
    return Effect.gen(function* () {
      yield* Layer.build(hotel)
      const id = yield* Durable.start(Trip, undefined)
      for (const _ of ["call", "undo"]) {
        yield* TestClock.adjust("1 hour")
        assert.isTrue(isAway)
        isAway = false
        yield* TestClock.adjust("1 minute")
        // Simulates the notification that the journal would send to another process.
        for (const ring of rings) ring()
      }
      yield* TestClock.adjust("1 hour")
      assert.strictEqual((yield* Durable.get(Trip, id)).status, "undone")
      assert.deepStrictEqual(log, ["not booked"])
    }).pipe(
      Effect.provide(Layer.provideMerge(trip, callee)),
      Effect.provideService(Durable.Journal, {
        ...journal,
        create: unlessAway(create),
        find: unlessAway(find),
        revise: unlessAway(revise),
        send: unlessAway(send),
        own: (changed, lost) => {
          rings.push(changed)
          return journal.own(changed, lost)
        }
      })
    )
  }
)

it.effect("a process can shut down while its runs are waiting for an unavailable journal", () =>
  Effect.gen(function* () {
    const { disk, live } = setUp()
    const process = yield* Scope.make()
    yield* Effect.provide(Durable.start(Note, "a"), yield* Layer.buildWithScope(live, process))
    disk.isFull = true
    yield* TestClock.adjust("1 minute")
    const stopping = yield* Effect.forkChild(Scope.close(process, Exit.void))
    // Long enough for the shutdown timeout to pass and the journal to be tried once more.
    yield* TestClock.adjust("31 seconds")
    yield* Fiber.join(stopping)
  })
)
