/** Pausing a run that waits for `Guard.sharedRate`: it stops calling the service, unless parking it would break it. */
import { describe, expect, it } from "@effect/vitest"
import { Array, DateTime, Deferred, Effect, Layer, Random, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import { playWith, type Scenario } from "../../../support/business.ts"

class Document extends Workflow.durable("Document", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Read", Schema.Int, ["File"])
  .state("File", Schema.Void, ["Done"])
  .exit("Done")
  .start("Read") {}

class Cover extends Workflow.durable("Cover", { timeout: Infinity })
  .state("Draw", Schema.Void, ["Done"])
  .exit("Done")
  .start("Draw") {}

const cover = Cover.implement({ Draw: ({ to }) => Effect.as(Effect.sleep("20 seconds"), to.Done()) })
const File = Document.task("File", ({ to }) => to.Done())
const everySecond = Guard.sharedRate("model", () => ({ limits: { calls: { limit: 1, window: "1 second" } } }))
const toFile = ({ to }: Pick<Workflow.Context<typeof Document, "Read">, "to">) => to.File()

/** The handlers of `Read`, which record their calls. A call takes `millis`. */
const reading = (millis = 100) => {
  const calls: Array<number> = []
  const call = (value: number) =>
    Effect.suspend(() => {
      calls.push(value)
      return Effect.delay(Effect.succeed(value), millis)
    })
  const task = Document.task("Read", ({ payload, to }) => Effect.as(call(payload), to.File()))
  const pages = Document.forEach(
    "Read",
    ({ payload }) => Array.range(1, payload),
    ({ item }) => call(item),
    { concurrency: 4 }
  )
  return { call, calls, pages, task }
}

const playWithWorker = <E>(
  workflow: Workflow.Workflow<typeof Document, E, Cover>,
  scenario: Scenario<void, Document>
) => playWith(Layer.provide(Durable.layer(workflow), Durable.layer(cover)))(scenario).pipe(Random.withSeed(1))

const get = (id: string) => Effect.map(Durable.get(Document, id), ({ state, status }) => `${status} in ${state}`)

/** Starts a run, pauses it after 2.5 seconds, and waits for ten minutes. */
const pauseSoon = (pages: number) =>
  Effect.gen(function* () {
    yield* Durable.start(Document, pages, { id: "d" })
    yield* Effect.delay(Durable.pause(Document, "d"), 2500)
    return yield* Effect.delay(get("d"), "10 minutes")
  })

const resume = Effect.andThen(Durable.resume(Document, "d"), Durable.wait(Document, "d"))

describe("pausing a rate-limited run", () => {
  for (const [when, at] of [
    ["immediately", undefined],
    ["at a date", DateTime.makeUnsafe(200)]
  ] as const)
    it.live(
      `a paused run does not execute its rate-limited task until the run is resumed (run's start time: ${when})`,
      () => {
        const { calls, task } = reading()
        return playWithWorker(Document.implement({ Read: task.guard(everySecond), File }), function* () {
          const ids = yield* Effect.forEach(Array.range(1, 10), (n) => Durable.start(Document, n, { at }))
          yield* Effect.sleep(2900)
          const waiting = ids.slice(3)
          for (const id of waiting) yield* Durable.pause(Document, id)
          yield* Effect.sleep("10 minutes")
          expect(calls).toEqual([1, 2, 3])
          for (const id of waiting) expect(yield* get(id)).toBe("paused in Read")
          for (const id of waiting) yield* Durable.resume(Document, id)
          for (const id of waiting) yield* Durable.wait(Document, id)
          expect(calls).toEqual(Array.range(1, 10))
        })
      }
    )

  for (const millis of [100, 3000])
    it.live(
      `pausing a run stops a \`forEach\` from starting more items until the run is resumed (milliseconds per item: ${millis})`,
      () => {
        const { calls, pages } = reading(millis)
        const Read = pages
          .policy((page) => page.timeout("30 seconds").guard(everySecond))
          .journal(Schema.Int)
          .join(Join.all, toFile)
        return playWithWorker(Document.implement({ Read, File }), function* () {
          expect(yield* pauseSoon(20)).toBe("paused in Read")
          expect(calls).toEqual([1, 2, 3])
          yield* resume
          expect(calls).toEqual(Array.range(1, 20))
        })
      }
    )

  it.live("a paused run does not retry a failed rate-limited task until the run is resumed", () => {
    const attempts: Array<number> = []
    const Read = Document.task("Read", ({ attempt }) => Effect.fail(attempts.push(attempt)))
      .guard(everySecond)
      .retry({ times: 5 })
      .catch(toFile)
    return playWithWorker(Document.implement({ Read, File }), function* () {
      expect([yield* pauseSoon(1), attempts]).toEqual(["paused in Read", [1, 2, 3]])
      yield* resume
      expect(attempts).toEqual([1, 2, 3, 4, 5, 6])
    })
  })
})

// Each run is waiting for a rate limit when it is paused.
describe("pause requests during rate-limit waits", () => {
  type Reading = ReturnType<typeof reading>
  const stored = ({ pages }: Reading) => pages.policy((page) => page.guard(everySecond)).journal(Schema.Int)
  const cases = {
    "a timeout": (parts: Reading) => stored(parts).join(Join.all, toFile).timeout("1 minute"),
    "a timer": (parts: Reading) =>
      stored(parts)
        .join(Join.all, toFile)
        .after("1 minute", () => Effect.fail("too late")),
    "a join with a time limit": (parts: Reading) => stored(parts).join(Join.allSettled({ within: "1 minute" }), toFile),
    "an item timeout that includes the wait for the rate": ({ pages }: Reading) =>
      pages
        .policy((page) => page.guard(everySecond).timeout("6 seconds"))
        .journal(Schema.Int)
        .join(Join.all, toFile)
  }
  for (const [what, handlerOf] of Object.entries(cases))
    it.live(`a rate-limited \`forEach\` pauses midway, and ends after \`resume\`, although it has ${what}`, () => {
      const parts = reading()
      return playWithWorker(Document.implement({ Read: handlerOf(parts), File }), function* () {
        expect([yield* pauseSoon(8), parts.calls]).toEqual(["paused in Read", [1, 2, 3]])
        yield* resume
        expect(parts.calls).toEqual(Array.range(1, 8))
      })
    })

  const obstacles = {
    "its results are not stored": ({ pages }: Reading) =>
      pages.policy((page) => page.guard(everySecond)).join(Join.all, toFile),
    "a guard around the state may be making a second attempt": (parts: Reading) =>
      stored(parts)
        .join(Join.all, toFile)
        .guard((work) => work)
  }
  for (const [what, handlerOf] of Object.entries(obstacles))
    it.live(`a run finishes a rate-limited \`forEach\` before pausing if ${what}`, () => {
      const parts = reading()
      return playWithWorker(Document.implement({ Read: handlerOf(parts), File }), function* () {
        expect([yield* pauseSoon(8), parts.calls]).toEqual(["paused in File", Array.range(1, 8)])
      })
    })

  const everyTenSeconds = Guard.sharedRate("model", () => ({ limits: { calls: { limit: 1, window: "10 seconds" } } }))

  it.live("a rate-limited `split` pauses midway, although one of the branches waits for a child workflow", () => {
    const { call, calls } = reading()
    const Read = Document.split("Read", {
      cover: Workflow.call(Cover, () => undefined),
      a: () => call(1),
      b: () => call(2)
    })
      .policy({ a: (page) => page.guard(everyTenSeconds), b: (page) => page.guard(everyTenSeconds) })
      .journal({ a: Schema.Int, b: Schema.Int })
      .join(Join.all, toFile)
    return playWithWorker(Document.implement({ Read, File }), function* () {
      expect([yield* pauseSoon(1), calls]).toEqual(["paused in Read", [1]])
      yield* resume
      expect(calls).toEqual([1, 2])
    })
  })

  // The `index` branch waits for a `Deferred` that the rate-limited branch `b` completes.
  it.live(
    "a run finishes a `split` before pausing if one branch is waiting for another branch that is rate-limited",
    () => {
      const { call } = reading()
      const isRead = Deferred.makeUnsafe<void>()
      const Read = Document.split("Read", {
        a: () => call(1),
        b: () => Effect.tap(call(2), Deferred.succeed(isRead, undefined)),
        index: () => Deferred.await(isRead)
      })
        .policy({ a: (page) => page.guard(everyTenSeconds), b: (page) => page.guard(everyTenSeconds) })
        .journal({ a: Schema.Int, b: Schema.Int, index: Schema.Void })
        .join(Join.all, toFile)
      return playWithWorker(Document.implement({ Read, File }), function* () {
        expect(yield* pauseSoon(1)).toBe("paused in File")
      })
    }
  )
})
