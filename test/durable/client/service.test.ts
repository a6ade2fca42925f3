/** Callers of a workflow who do not know that its runs are durable. */
import { assert, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Layer, Option, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Errors from "sluice/Errors"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { causeOf, defectsOf } from "../../support/runs.ts"

class Note extends Workflow.define("Note")
  .state("Write", Schema.String, ["Done"])
  .exit("Done", Schema.String)
  .start("Write") {}

const note = Note.implement({ Write: ({ payload, to }) => to.Done(payload) })
const later = Note.implement({ Write: Note.pause("Write", "1 hour", ({ payload, to }) => to.Done(payload)) })

/** The workflow over a journal in memory, which may have something in place of its own. */
const over = (instead: Partial<Durable.Journal> = {}, workflow = note) =>
  Layer.provide(Durable.layer(workflow), Layer.succeed(Durable.Journal, { ...make(), ...instead }))

it.effect("join the run that has their id, and fail if that has another input", () =>
  Effect.gen(function* () {
    assert.deepStrictEqual(yield* Note.run("a", { id: "1" }), { _tag: "Done", payload: "a" })
    assert.deepStrictEqual(yield* Note.run("a", { id: "1" }), { _tag: "Done", payload: "a" })
    assert.strictEqual((yield* Durable.list(Note)).length, 1)
    const inUse = new Errors.RunIdInUse({ workflow: "Note", runId: "1" })
    assert.deepStrictEqual(yield* Effect.flip(Note.run("b", { id: "1" })), inUse)
  }).pipe(Effect.provide(over()))
)

it.effect("die when the journal cannot be written, of which others are told", () => {
  const full = new Durable.JournalUnavailable({ reason: "the disk is full" })
  return Effect.gen(function* () {
    assert.deepStrictEqual(defectsOf(yield* Effect.exit(Note.run("a"))), [full])
    assert.strictEqual(yield* Effect.flip(Durable.start(Note, "a")), full)
  }).pipe(Effect.provide(over({ create: () => Effect.fail(full) })))
})

it.effect("have the original error of a run that ends before its start returns, with its position", () => {
  const broken = new RangeError("no paper")
  const failing = Note.implement({
    Write: ({ payload, to }) => (payload === "" ? Effect.succeed(to.Done(payload)) : Effect.die(broken))
  })
  return Effect.gen(function* () {
    const exit = yield* Effect.exit(Note.run("a"))
    assert.strictEqual(defectsOf(exit)[0], broken)
    assert.strictEqual(Option.getOrThrow(Workflow.failureContext(causeOf(exit))).state, "Write")
  }).pipe(Effect.provide(over({}, failing)))
})

it.effect("are interrupted without their run, which goes on", () =>
  Effect.gen(function* () {
    const run = yield* Effect.forkChild(Note.run("a", { id: "1" }))
    yield* TestClock.adjust("1 minute")
    yield* Fiber.interrupt(run)
    yield* TestClock.adjust("1 hour")
    assert.strictEqual((yield* Durable.get(Note, "1")).status, "done")
  }).pipe(Effect.provide(over({}, later)))
)

class Chat extends Workflow.define("Chat")
  .failure(Errors.CompensationFailed)
  .signal("Say", Schema.String)
  .state("Greet", Schema.String, ["Listen"])
  .state("Listen", Schema.String, ["Done"])
  .exit("Done", Schema.String)
  .start("Greet") {}

const chat = Chat.implement({
  Greet: ({ payload, to }) => to.Listen(payload),
  Listen: Chat.wait("Listen", { Say: ({ payload, signal, to }) => to.Done(`${payload} ${signal}`) })
})

it.effect("have a handle of their run, which tells what happens, takes signals and ends it", () =>
  Effect.gen(function* () {
    const first = yield* Chat.fork("Hello", { id: "1" })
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
