/**
 * Durable runs that wait for a shared rate limit, or for the child workflows of their branches: how they use slots, and
 * how they behave across shutdowns and restarts.
 */
import { describe, expect } from "@effect/vitest"
import { Clock, DateTime, type Duration, Effect, Layer, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import type { DurableOptions } from "sluice/types"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { Journal } from "../../../../src/durable/journal/Journal.ts"
import { keepUp } from "../../../support/processes.ts"
import {
  Document,
  document,
  get,
  itSeeded,
  oneEach,
  Page,
  pagesOf,
  start,
  upFor,
  type World,
  withPages
} from "./documents.ts"

describe("a run that is delayed by `Guard.sharedRate`", () => {
  const workerOf = (world: World, window: Duration.Input, options: Pick<DurableOptions, "concurrency"> = {}) =>
    world.process(
      Durable.layer(
        Document.implement({ Read: world.stored(oneEach(window)).join(Join.all, ({ to }) => to.Done()) }),
        options
      )
    )

  itSeeded("the run gives up its slot, and `queuedFor` says why it is waiting", function* (world) {
    yield* Layer.build(workerOf(world, 1000, { concurrency: 1 }))
    for (const id of ["a", "b", "c"]) yield* start(id, 20)
    yield* start("small", 1, "small")
    yield* Effect.sleep(7000)
    expect((yield* get("small")).status).toBe("done")
    expect((yield* get("c")).queuedFor).toBe("its calls of 'model', which a shared rate has delayed")
  })

  itSeeded(
    "the worker claims a backlog of rate-limited runs in small batches, so that calls continue in between",
    function* (world) {
      for (let n = 0; n < 40; n++) yield* start(`big-${n}`, 1)
      const journal = make(world.memory)
      const sizes: Array<number> = []
      const take: typeof journal.take = (...given) =>
        Effect.tap(journal.take(...given), ({ length }) => Effect.sync(() => length > 0 && sizes.push(length)))
      const Read = world.stored(oneEach(1000)).join(Join.all, ({ to }) => to.Done())
      yield* upFor(
        500,
        Layer.provide(Durable.layer(Document.implement({ Read })), Layer.succeed(Journal, { ...journal, take }))
      )
      expect(sizes).toEqual([16, 16, 8])
    }
  )

  itSeeded(
    "the worker holds at most five times `concurrency` delayed runs, and leaves the rest in the journal",
    function* (world) {
      yield* Layer.build(workerOf(world, "1 minute", { concurrency: 1 }))
      for (const id of "abcdef") yield* start(id, 20)
      yield* Effect.sleep(7000)
      expect((yield* get("e")).queuedFor).toContain("shared rate")
      expect((yield* get("f")).queuedFor).toContain("free slot")
    }
  )

  itSeeded("the process shuts down immediately, and the next process repeats no call", function* (world) {
    yield* start("a", 5)
    expect(yield* upFor(2500, workerOf(world, 1000))).toBe(0)
    yield* upFor(3000, workerOf(world, 1000))
    expect([(yield* get("a")).status, world.calls]).toEqual(["done", [1, 2, 3, 4, 5]])
  })

  itSeeded("a run whose branches are not journaled finishes its step before the process shuts down", function* (world) {
    const Read = world.pages(oneEach(1000)).join(Join.all, ({ to }) => to.Done())
    yield* start("a", 5)
    yield* upFor(2500, world.process(Durable.layer(Document.implement({ Read }))))
    expect([(yield* get("a")).status, world.calls]).toEqual(["done", [1, 2, 3, 4, 5]])
  })

  itSeeded(
    "a run that is delayed inside another guard finishes its step before the process shuts down",
    function* (world) {
      const Read = world
        .stored(oneEach(1000))
        .join(Join.all, ({ to }) => to.Done())
        .guard((work) => work)
      yield* start("a", 5)
      expect(yield* upFor(2500, world.process(Durable.layer(Document.implement({ Read }))))).toBeGreaterThan(1500)
      expect([(yield* get("a")).status, world.calls]).toEqual(["done", [1, 2, 3, 4, 5]])
    }
  )

  itSeeded("a run that is cancelled after a restart compensates only its completed branches", function* (world) {
    const Read = world
      .stored(oneEach(1000))
      .undo(({ item }) => Effect.sync(() => void world.undone.push(item)))
      .join(Join.all, ({ to }) => to.Done())
    const worker = Durable.layer(Document.implement({ Read }))
    yield* start("a", 9)
    yield* upFor(1500, world.process(worker))
    yield* Layer.build(world.process(worker))
    // The first process reserved one call that it never made.
    yield* Effect.sleep(2000)
    yield* Durable.cancel(Document, "a")
    yield* Effect.sleep(5000)
    expect([world.calls, world.undone]).toEqual([
      [1, 2, 3],
      [3, 2, 1]
    ])
  })

  itSeeded("the state's attempt count continues across shutdowns", function* (world) {
    const Read = Document.task("Read", ({ attempt }) => Effect.fail(world.calls.push(attempt)))
      .guard(oneEach("10 seconds"))
      .retry({ times: 3 })
      .catch(({ to }) => to.Done())
    yield* start("a", 1)
    for (let stop = 0; stop < 12; stop++) yield* upFor(4000, world.process(Durable.layer(Document.implement({ Read }))))
    expect(world.calls).toEqual([1, 2, 3, 4])
  })

  itSeeded("each attempt of a branch uses up only one call of the rate, even across shutdowns", function* (world) {
    const ask = Effect.flatMap(Clock.currentTimeMillis, (now) =>
      Effect.fail(world.calls.push(Math.floor(now / 10_000)))
    )
    const Read = Document.forEach("Read", pagesOf, () => ask)
      .policy((page) => page.guard(oneEach("10 seconds")).retry({ times: 3, schedule: Schedule.spaced(1000) }))
      .journal(Schema.Never)
      .join(Join.allSettled, ({ to }) => to.Done())
    yield* start("a", 1)
    for (let stop = 0; stop < 12; stop++) yield* upFor(4000, world.process(Durable.layer(Document.implement({ Read }))))
    expect(world.calls).toEqual([0, 1, 2, 3])
  })

  itSeeded(
    "`Durable.work` returns immediately, with the time at which the rate allows the next call",
    function* (world) {
      yield* start("a", 3)
      for (const minute of [1, 2]) {
        const before = yield* Clock.currentTimeMillis
        const next = DateTime.toEpochMillis(
          (yield* Durable.work(workerOf(world, "1 minute"), { timeout: "20 seconds" }))!
        )
        expect((yield* Clock.currentTimeMillis) - before).toBe(100)
        expect([Math.floor(next / 60_000), world.calls.length]).toEqual([minute, minute])
        yield* Effect.sleep(next - before - 100)
      }
    }
  )
})

describe("journaled branches after a crash", () => {
  const limiter = Guard.rateLimiter({ key: "model", limit: 7, window: "1 day" })
  const wrapped: typeof limiter = (work) => Effect.suspend(() => limiter(work))

  for (const [name, guard] of Object.entries({ directly: limiter, "within a function": wrapped }))
    itSeeded(
      `only unfinished branches take permits from a \`Guard.rateLimiter\` that is applied ${name}`,
      function* (world) {
        const Read = world.stored(guard).join(Join.all, ({ to }) => to.Done())
        yield* start("a", 6)
        const kill = yield* keepUp(
          world.memory,
          Layer.provide(Durable.layer(Document.implement({ Read })), Guard.layer())
        )
        yield* Effect.delay(Effect.sync(kill), 450)
        yield* Effect.delay(start("b", 1), 60_000)
        yield* Effect.sleep(1000)
        expect([(yield* get("a")).status, (yield* get("b")).status]).toEqual(["done", "blocked"])
      }
    )

  itSeeded("completed branches keep their results even if the circuit breaker has opened since", function* (world) {
    const [guards, breaker] = [
      Guard.layer({ failures: 1, openDuration: "1 day" }),
      Guard.circuitBreaker({ key: "model" })
    ]
    let successes = 0
    const Read = world.stored(breaker).join(Join.allSettled, ({ results, to }) => {
      successes = results.successes.length
      return to.Done()
    })
    yield* start("a", 6)
    const kill = yield* keepUp(world.memory, Layer.provide(Durable.layer(Document.implement({ Read })), guards))
    yield* breaker(Effect.fail("down")).pipe(Effect.ignore, Effect.delay(450), Effect.provide(guards))
    kill()
    yield* Effect.sleep(60_000)
    expect(successes).toBe(4)
  })
})

describe("a parent whose branches wait for durable children", () => {
  itSeeded("the parent cancels its other children if one child wins a race during a shutdown", function* (world) {
    const racing = Page.implement({
      *Ask({ payload, to }) {
        yield* Effect.sleep(payload * 2000)
        world.calls.push(payload)
        return to.Read()
      }
    })
    const each = Workflow.call(Page, ({ item }: { readonly item: number }) => item)
    const Read = Document.forEach("Read", pagesOf, each).join(Join.any, ({ to }) => to.Done())
    yield* start("a", 3)
    yield* upFor(1000, world.process(Layer.provide(Durable.layer(Document.implement({ Read })), Durable.layer(racing))))
    expect([(yield* get("a")).status, world.calls]).toEqual(["done", [1]])
  })

  for (const [what, guard] of Object.entries({
    "a shutdown": oneEach(1),
    "a shutdown while it waits for a shared rate": oneEach(2000)
  }))
    itSeeded(`the parent reads its list of items only once, despite ${what}`, function* (world) {
      const unread = [1, 2, 3, 4]
      const Read = Document.forEach(
        "Read",
        () => unread.splice(0, 2),
        Workflow.call(Page, () => 20_000)
      )
        .policy((child) => child.guard(guard))
        .join(Join.all, ({ to }) => to.Done())
      const parents = Layer.provide(Layer.fresh(Durable.layer(Document.implement({ Read }))), yield* withPages(world))
      yield* start("a", 2)
      for (const millis of [1000, 30_000]) yield* upFor(millis, parents)
      expect([(yield* get("a")).status, unread]).toEqual(["done", [3, 4]])
    })

  itSeeded(
    "the parent counts toward an explicit `concurrency`, and the next run's `queuedFor` says so",
    function* (world) {
      yield* Layer.build(Layer.provide(Durable.layer(document, { concurrency: 1 }), yield* withPages(world)))
      yield* start("a", 1)
      yield* start("small", 1, "small")
      yield* Effect.sleep(2000)
      expect((yield* get("a")).queuedFor).toBeUndefined()
      expect((yield* get("small")).queuedFor).toBe("a process with a free slot: see the `concurrency` of 'Document'")
    }
  )
})
