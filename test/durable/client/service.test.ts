/** Tests `run` and `fork` on a durable workflow, whose callers need not know that it is durable. */
import { assert, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Layer, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, RunIdInUse, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { defectsOf } from "../../support/runs.ts"

class Note extends Workflow.durable("Note", { timeout: Infinity })
  .state("Write", Schema.String, ["Done"])
  .exit("Done", Schema.String)
  .start("Write") {}

const note = Note.implement({ Write: ({ payload, to }) => to.Done(payload) })
const later = Note.implement({ Write: ({ payload, to }) => to.Done.after("1 hour", payload) })

/** Provides the workflow with an in-memory journal. `instead` overrides some of the journal's methods. */
const over = (instead: Partial<Durable.Journal> = {}, workflow = note) =>
  Layer.provide(Durable.layer(workflow), Layer.succeed(Durable.Journal, { ...make(), ...instead }))

it.effect("`run` with an existing id returns that run's outcome, or fails with `RunIdInUse` if the input differs", () =>
  Effect.gen(function* () {
    assert.deepStrictEqual(yield* Note.run("a", { id: "1" }), { _tag: "Done", payload: "a" })
    assert.deepStrictEqual(yield* Note.run("a", { id: "1" }), { _tag: "Done", payload: "a" })
    assert.strictEqual((yield* Durable.list(Note)).length, 1)
    const inUse = new RunIdInUse({ workflow: "Note", runId: "1" })
    assert.deepStrictEqual(yield* Effect.flip(Note.run("b", { id: "1" })), inUse)
  }).pipe(Effect.provide(over()))
)

it.effect(
  "a failed journal write is a defect for a workflow's `run` method, but a typed error for `Durable.start`",
  () => {
    const full = new Durable.JournalUnavailable({ reason: "the disk is full" })
    return Effect.gen(function* () {
      assert.deepStrictEqual(defectsOf(yield* Effect.exit(Note.run("a"))), [full])
      assert.strictEqual(yield* Effect.flip(Durable.start(Note, "a")), full)
    }).pipe(Effect.provide(over({ create: () => Effect.fail(full) })))
  }
)

it.effect("interrupting the caller of `run` does not stop the durable run", () =>
  Effect.gen(function* () {
    const run = yield* Effect.forkChild(Note.run("a", { id: "1" }))
    yield* TestClock.adjust("1 minute")
    yield* Fiber.interrupt(run)
    yield* TestClock.adjust("1 hour")
    assert.strictEqual((yield* Durable.get(Note, "1")).status, "done")
  }).pipe(Effect.provide(over({}, later)))
)

class Chat extends Workflow.durable("Chat", { timeout: Infinity })
  .failure(CompensationFailed)
  .signal("Say", Schema.String)
  .state("Greet", Schema.String, ["Listen"])
  .state("Listen", Schema.String, ["Done"])
  .exit("Done", Schema.String)
  .start("Greet") {}

const chat = Chat.implement({
  Greet: ({ payload, to }) => to.Listen(payload),
  Listen: Chat.wait("Listen", { Say: ({ payload, signal, to }) => to.Done(`${payload} ${signal}`) })
})

it.effect("the handle returned by `fork` can observe, signal and cancel a durable run", () =>
  Effect.gen(function* () {
    const first = yield* Chat.fork("Hello", { id: "1", events: true })
    yield* TestClock.adjust("1 hour")
    assert.strictEqual(yield* first.state, "Listen")
    yield* first.signal("Say", "Ada")
    yield* TestClock.adjust("1 hour")
    assert.deepStrictEqual(yield* first.await, Exit.succeed({ _tag: "Done", payload: "Hello Ada" }))
    const events = yield* Stream.runCollect(first.events)
    const [started, resumed] = [events.at(0), events.find(({ _tag }) => _tag === "RunResumed")]
    assert.deepStrictEqual(
      [started?._tag, resumed?._tag, events.at(-1)?._tag],
      ["RunStarted", "RunResumed", "RunFinished"]
    )

    const second = yield* Chat.fork("Hello", { id: "2" })
    yield* second.interrupt
    assert.strictEqual((yield* Durable.get(Chat, "2")).status, "cancelled")
  }).pipe(
    Effect.provide(
      Layer.provide(
        Durable.layer(chat),
        Layer.sync(Durable.Journal, () => make())
      )
    )
  )
)
