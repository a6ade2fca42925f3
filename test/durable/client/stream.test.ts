/** Tests reading a run's events with `Durable.stream`. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "../../../src/durable/journal/Journal.ts"
import { textsOf } from "../../support/streams.ts"

const base = Workflow.durable("Chat", { timeout: Infinity })
  .signal("Say", Schema.String)
  .state("Think", Schema.String, ["Idle"])
  .state("Idle", Schema.Void, ["Think", "Done"])
  .exit("Done", Schema.Void)

class Chat extends base.event("Token", Schema.String, { keep: "all" }).start("Think") {}

const chat = Chat.implement({
  Think: function* ({ emit, payload, to }) {
    for (const letter of payload) yield* Effect.andThen(emit.Token(letter), Effect.sleep(100))
    return to.Idle()
  },
  Idle: Chat.wait("Idle", { Say: ({ signal, to }) => (signal === "" ? to.Done() : to.Think(signal)) })
})

/** Runs a test in a client that is separate from the worker. The test receives a log of the client's journal reads. */
const inClient = <E>(test: (reads: Array<string>) => Effect.Effect<void, E, Chat | Durable.Journal>) =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    yield* Layer.build(
      Layer.provide(Durable.layer(chat, { shutdownTimeout: 0 }), Layer.succeed(Durable.Journal, make(memory)))
    )
    const real = make(memory)
    const reads: Array<string> = []
    const counted = <A, F>(name: string, read: Effect.Effect<A, F>) =>
      Effect.tap(read, () => Effect.succeed(reads.push(name)))
    const journal: Journal = {
      ...real,
      find: (...args) => counted("find", real.find(...args)),
      batches: (...args) => counted("batches", real.batches(...args))
    }
    yield* Effect.provide(
      test(reads),
      Layer.provideMerge(Durable.client(Chat), Layer.succeed(Durable.Journal, journal))
    )
  })

const say = (text: string) => Effect.andThen(Chat.signal("c", "Say", text), TestClock.adjust("2 seconds"))
const begin = Effect.andThen(Durable.start(Chat, "ab", { id: "c" }), TestClock.adjust("2 seconds"))
const read = (options?: Durable.StreamOptions) => Stream.runCollect(Durable.stream(Chat, "c", options))

// `from` is the number of the first step to include. `after` is the number of the last stream entry to skip.
it.effect("`Durable.stream` skips a run's earlier events when it is given the `from` or `after` option", () =>
  inClient(() =>
    Effect.gen(function* () {
      yield* begin
      const later = yield* Effect.forkChild(read({ from: (yield* Durable.get(Chat, "c")).seq }))
      yield* Effect.forEach(["cd", ""], say)
      expect(textsOf(yield* Fiber.join(later))).toEqual(["Kept cd"])
      expect(yield* read({ after: 3, from: 99 })).toEqual([
        { _tag: "Emitted", n: 4, group: 3, event: "Token", payload: "d" },
        { _tag: "Kept", n: 5, group: 3 }
      ])
      expect(yield* read({ after: 5 })).toEqual([])
    })
  )
)

it.effect("`Durable.stream` rejects an unknown run id or an invalid starting position", () =>
  inClient(() =>
    Effect.gen(function* () {
      expect((yield* Effect.flip(read()))._tag).toBe("RunNotFound")
      yield* begin
      const defect = yield* Effect.catchDefect(read({ after: Number.NaN }), Effect.succeed)
      expect(String(defect)).toContain("`after` must be a whole number")
    })
  )
)

it.effect("1,000 readers of one stream share their journal queries, and a stuck reader does not hold them up", () =>
  inClient((reads) =>
    Effect.gen(function* () {
      yield* begin
      yield* Effect.forkChild(Stream.runForEach(Durable.stream(Chat, "c"), () => Effect.never))
      const readers = yield* Effect.forkChild(Effect.replicateEffect(read(), 1000, { concurrency: "unbounded" }))
      yield* Effect.forEach(["cde", ""], say)
      const texts = (yield* Fiber.join(readers)).map((entries) => textsOf(entries).join())
      expect(new Set(texts)).toEqual(new Set(["Kept ab,Kept cde"]))
      expect(reads.length).toBeLessThan(50)
    })
  )
)

it.effect(
  "when a client signals a run while reading its `Durable.stream`, the event that the run then emits arrives within 75 ms",
  () =>
    inClient(() =>
      Effect.gen(function* () {
        yield* begin
        const first = yield* Effect.forkChild(Stream.runHead(Durable.stream(Chat, "c", { from: 1 })))
        yield* TestClock.setTime(20 * 512 + 1)
        yield* Chat.signal("c", "Say", "c")
        yield* TestClock.adjust(75)
        expect(first.pollUnsafe()?._tag).toBe("Success")
      })
    )
)

it.effect("an event that the current schema cannot decode is delivered in its raw stored form", () =>
  inClient(() =>
    Effect.gen(function* () {
      yield* begin
      class Later extends base.event("Token", Schema.Int, { keep: "all" }).start("Think") {}
      const reading = Stream.runCollect(Stream.take(Durable.stream(Later, "c"), 1))
      expect(yield* Effect.provide(reading, Durable.client(Later))).toEqual([
        { _tag: "Emitted", n: 0, group: 0, event: undefined, stored: { event: "Token", payload: "a" } }
      ])
    })
  )
)
