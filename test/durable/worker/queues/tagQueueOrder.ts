/**
 * Runs that queue behind a tag's limits, in each kind of journal: nothing may jump the queue, `latest` picks the right
 * input, and deadlocks are reported.
 */
import { describe, expect, it } from "@effect/vitest"
import { Clock, DateTime, Duration, Effect, Fiber, Latch, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { DurableStartOptions } from "sluice/types"
import type { TagOptions } from "../../../../src/core/builder/Builder.ts"
import type { Journal } from "../../../../src/durable/journal/Journal.ts"
import type { JournalKind } from "../../kinds.ts"
import { until } from "../../until.ts"

const Input = Schema.Struct({ shop: Schema.String, n: Schema.Int })
const tags = ({ input }: { readonly input: typeof Input.Type }) => ({ shop: input.shop })

/**
 * Sets up a workflow whose runs record their numbers in `begun`, and end once `gate` is open. Runs with a negative
 * number fail.
 */
export const setUp = (journal: Journal, limits: TagOptions) =>
  Effect.gen(function* () {
    class Copy extends Workflow.durable("Copy", { timeout: Infinity })
      .tag("shop", Schema.String, limits)
      .failure(Schema.String)
      .signal("Progress", Schema.Void, { reply: Schema.String })
      .signal("Nudge", Schema.Void, { early: "drop" })
      .state("Work", Input, ["Done"])
      .exit("Done", Schema.Int)
      .start("Work") {}
    const begun: Array<number> = []
    const gate = Latch.makeUnsafe()
    const copy = Copy.implement({
      Work: Copy.task("Work", function* ({ payload: { n }, to }) {
        begun.push(n)

        yield* gate.await
        return to.Done(n)
      }).on({ Progress: ({ stay }) => stay("copying"), Nudge: ({ stay }) => stay() })
    })
    /** Gets a run's id each time the worker claims that run. */
    const taken: Array<string> = []
    const counted: Journal = {
      ...journal,
      take: (...given) =>
        Effect.tap(journal.take(...given), (runs) => Effect.sync(() => taken.push(...runs.map(({ id }) => id))))
    }
    const given = Layer.succeed(Durable.Journal, counted)
    const outside = Effect.provide(yield* Layer.build(Layer.provide(Durable.client(Copy, { tags }), given)))
    const options = { tags, concurrency: 10, shutdownTimeout: 0 }
    const worker = Layer.build(Layer.provide(Durable.layer(copy, options), given))
    /** Starts a worker, and runs `effect` with the worker's services. */
    const working = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
      Effect.flatMap(worker, (live) => Effect.provide(effect, live))
    const start = (n: number, options?: DurableStartOptions) => Durable.start(Copy, { shop: "s-1", n }, options)
    const reaches = (id: string, status: Durable.RunStatus) =>
      until(Durable.get(Copy, id), (run) => run.status === status)
    const hasBegun = (count: number) => until(Effect.void, () => begun.length >= count)
    return { Copy, begun, gate, hasBegun, journal, outside, reaches, start, taken, working }
  })

/** Returns a clock that follows real time but can skip ahead. Sleeping fibers check it every few milliseconds. */
const skipping = Effect.map(Clock.clockWith(Effect.succeed), (real) => {
  let skipped = 0
  const now = () => real.currentTimeMillisUnsafe() - 7_200_000 + skipped
  const sleepUntil = (end: number): Effect.Effect<void> =>
    Effect.suspend(() => (now() >= end ? Effect.void : Effect.andThen(real.sleep(Duration.millis(5)), sleepUntil(end))))
  const clock: Clock.Clock = Object.assign(Object.create(real), {
    currentTimeMillisUnsafe: now,
    currentTimeMillis: Effect.sync(now),
    sleep: (duration: Duration.Duration) => Effect.suspend(() => sleepUntil(now() + Duration.toMillis(duration)))
  })
  const skipHour = Effect.sync(() => {
    skipped += 3_600_000
  })
  return {
    skipHour,
    inHour: DateTime.makeUnsafe(now() + 3_600_000),
    withClock: Effect.provideService(Clock.Clock, clock)
  }
})

export const describeQueues = (name: string, kind: JournalKind) =>
  describe(`run queues (journal: ${name})`, () => {
    const open = Effect.flatten(kind)
    const limited = (limits: TagOptions) => Effect.flatMap(open, (journal) => setUp(journal, limits))

    it.live.each<TagOptions>([{ concurrency: 1 }, { rate: { limit: 1, window: "1 day" } }])(
      "a run cannot skip the queue by receiving a signal that expects a reply (queue's limit: %j)",
      (limits) =>
        Effect.gen(function* () {
          const { Copy, begun, journal, outside, reaches, start, taken, working } = yield* limited(limits)
          const ids = yield* outside(Effect.forEach([0, 1, 2], (n) => start(n)))
          for (const id of ids) yield* outside(Copy.signal(id, "Nudge"))
          const ask = (id: string) => Effect.catch(Copy.signal(id, "Progress"), ({ _tag }) => Effect.succeed(_tag))
          const asking = yield* outside(Effect.forEach(ids, (id) => Effect.forkScoped(ask(id))))
          const keys = (yield* journal.list({}, undefined, 3)).map(({ key }) => key)
          yield* until(journal.inbox(keys), ({ length }) => length === 6)
          yield* working(
            Effect.gen(function* () {
              expect(yield* Fiber.joinAll(asking)).toEqual(["copying", "NotWaiting", "NotWaiting"])
              yield* reaches(ids[2]!, "queued")
              expect(begun).toEqual([0])
              expect(taken.filter((id) => id === ids[2]).length).toBeLessThanOrEqual(1)
            })
          )
        })
    )

    // Resuming, cancelling and timing out each wake the queued run, which must not start it.
    it.live("sending a signal to a queued run does not let the run bypass the concurrency limit", () =>
      Effect.gen(function* () {
        const { Copy, begun, gate, hasBegun, outside, reaches, start, working } = yield* limited({ concurrency: 1 })
        const ids = yield* outside(Effect.forEach([0, 1, 2, 3], (n) => start(n, n === 3 ? { timeout: 1 } : {})))
        const [, paused, cancelled, late] = ids
        for (const id of ids) yield* outside(Copy.signal(id, "Nudge"))
        yield* working(
          Effect.gen(function* () {
            yield* hasBegun(1)
            yield* Durable.pause(Copy, paused!)
            yield* Durable.cancel(Copy, cancelled!)
            yield* Effect.all([reaches(paused!, "paused"), reaches(cancelled!, "cancelled"), reaches(late!, "failed")])
            yield* Durable.resume(Copy, paused!)
            yield* reaches(paused!, "queued")
            expect(begun).toEqual([0])
            yield* gate.open
            yield* reaches(paused!, "done")
            expect(begun).toEqual([0, 1])
          })
        )
      })
    )

    it.live("a delayed run takes no concurrency slot before its start time when the run is paused and resumed", () =>
      Effect.gen(function* () {
        const { Copy, begun, gate, reaches, start, working } = yield* limited({ concurrency: 1 })
        yield* gate.open
        yield* working(
          Effect.gen(function* () {
            const later = yield* start(0, { at: DateTime.add(yield* DateTime.now, { days: 1 }) })
            yield* Durable.pause(Copy, later)
            yield* reaches(later, "paused")
            yield* Durable.resume(Copy, later)
            yield* reaches(yield* start(1), "done")
            expect(begun).toEqual([1])
            expect((yield* Durable.get(Copy, later)).status).toBe("waiting")
          })
        )
      })
    )

    it.live("a backlog for one tag value does not delay runs with another value", () =>
      Effect.gen(function* () {
        const { Copy, begun, hasBegun, outside, start, taken, working } = yield* limited({ concurrency: 3 })
        const large = Array.from({ length: 300 }, (_, n) => n)
        yield* outside(Effect.forEach(large, (n) => start(n), { concurrency: 50 }))
        const small = yield* outside(Durable.start(Copy, { shop: "s-2", n: 1000 }))
        yield* working(hasBegun(4))
        expect(begun).toContain(1000)
        expect(taken.lastIndexOf(small)).toBeLessThan(50)
        expect(yield* outside(Durable.counts(Copy))).toEqual({ running: 4, queued: 297 })
      })
    )

    it.live.each([1e9, 2 ** 31, Number.MAX_SAFE_INTEGER, 1e30])(
      "all runs start if the concurrency and rate limits are very large (limit: %d)",
      (limit) =>
        Effect.gen(function* () {
          const rate = { limit, window: Number.MAX_SAFE_INTEGER }
          const { begun, hasBegun, start, working } = yield* limited({ concurrency: limit, rate })
          yield* working(
            Effect.andThen(
              Effect.forEach([0, 1, 2], (n) => start(n)),
              hasBegun(3)
            )
          )
          expect(begun.toSorted()).toEqual([0, 1, 2])
        })
    )

    it.live("a queued run's `wakeAt` is the largest valid `Date` if a rate limit would delay the run even longer", () =>
      Effect.gen(function* () {
        const { Copy, hasBegun, start, working } = yield* limited({
          rate: { limit: 1, window: Number.MAX_SAFE_INTEGER }
        })
        yield* working(
          Effect.gen(function* () {
            yield* Effect.andThen(start(0), hasBegun(1))
            const run = yield* until(Durable.get(Copy, yield* start(1)), ({ status }) => status === "queued")
            expect(DateTime.formatIso(run.wakeAt!)).toBe("+275760-09-13T00:00:00.000Z")
          })
        )
      })
    )

    describe("replacing queued inputs with `latest: true`", () => {
      const latest = limited({ concurrency: 1, latest: true })

      // A run that `fork` has queued also counts as the last run, although its input is never replaced.
      it.live(
        "`Durable.start` replaces the input of the last queued run when several runs with the same tag value are queued",
        () =>
          Effect.gen(function* () {
            const { Copy, begun, gate, hasBegun, reaches, start, working } = yield* latest
            yield* working(
              Effect.gen(function* () {
                yield* Effect.andThen(start(0), hasBegun(1))
                yield* start(1)
                yield* Copy.fork({ shop: "s-1", n: 2 })
                const last = yield* start(3)
                expect(yield* start(4)).toBe(last)
                yield* gate.open
                yield* reaches(last, "done")
                expect(begun).toEqual([0, 1, 2, 4])
              })
            )
          })
      )

      // The new run does not start before the paused run either.
      it.live(
        "`Durable.start` queues a new run instead of replacing the input of a paused run with the same tag value",
        () =>
          Effect.gen(function* () {
            const { Copy, begun, gate, hasBegun, reaches, start, working } = yield* latest
            yield* working(
              Effect.gen(function* () {
                const first = yield* Effect.tap(start(0), hasBegun(1))
                const paused = yield* start(1)
                yield* Effect.andThen(Durable.pause(Copy, paused), reaches(paused, "paused"))
                const last = yield* Effect.tap(start(2), (id) => reaches(id, "queued"))
                yield* Effect.andThen(gate.open, reaches(first, "done"))
                yield* Durable.resume(Copy, paused)
                yield* reaches(last, "done")
                expect(begun).toEqual([0, 1, 2])
              })
            )
          })
      )

      // The run is scheduled for an hour from now. In the meantime, a newer run with the same tag value starts and
      // finishes.
      it.live("a delayed run uses the input of a newer run with the same tag value instead of its own", () =>
        Effect.gen(function* () {
          const { inHour, skipHour, withClock } = yield* skipping
          const { Copy, begun, gate, start, working } = yield* latest
          yield* gate.open
          yield* Effect.gen(function* () {
            const delayed = yield* start(0, { at: inHour })
            yield* Copy.run({ shop: "s-1", n: 1 })
            yield* skipHour
            expect((yield* Durable.wait(Copy, delayed)).payload).toBe(1)
            expect(begun).toEqual([1, 1])
          }).pipe(working, Effect.scoped, withClock)
        })
      )
    })

    describe("deadlocks between parent and child runs", () => {
      /**
       * Starts parent runs, waits until all of them have begun, and then has each call its own workflow with the tag
       * `childShop`.
       */
      const calling = (concurrency: number, parents: number, childShop: string) =>
        Effect.gen(function* () {
          class Tree extends Workflow.durable("Tree", { timeout: Infinity })
            .tag("shop", Schema.String, { concurrency })
            .signal("Go", Schema.Void)
            .state("Wait", Input, ["Call"])
            .state("Call", Schema.Void, ["Done"])
            .exit("Done", Schema.Void)
            .start("Wait") {}
          const tree = Tree.implement({
            Wait: Tree.wait("Wait", { Go: ({ to }) => to.Call() }),
            Call: Workflow.call(Tree, () => ({ shop: childShop, n: 1 }), { Done: ({ to }) => to.Done() })
          })
          const logged: Array<unknown> = []
          const logger = Logger.layer([Logger.make(({ message }) => logged.push(message))])
          const journal = Layer.succeed(Durable.Journal, yield* open)
          const live = yield* Layer.build(Layer.provide(Durable.layer(tree, { tags }), [journal, logger]))
          const settled = (count: number) =>
            until(
              Durable.list(Tree),
              (runs) =>
                runs.length === count &&
                runs.every(({ status, wakeAt }) => status !== "running" && wakeAt === undefined)
            )
          return yield* Effect.gen(function* () {
            const ids = yield* Effect.replicateEffect(Durable.start(Tree, { shop: "s-1", n: 0 }), parents)
            for (const [n, id] of ids.entries()) {
              yield* settled(parents + n)
              yield* Tree.signal(id, "Go")
            }
            return { logged, stalled: (yield* settled(2 * parents)).map(({ stalled }) => stalled) }
          }).pipe(Effect.provide(live))
        })

      // The parents are marked as stalled.
      it.live.each([1, 2])(
        "a worker logs a deadlock when parent runs hold all the concurrency slots that their children need (number of slots: %i)",
        (places) =>
          Effect.gen(function* () {
            const { logged, stalled } = yield* calling(places, places, "s-1")
            for (const reason of stalled)
              expect(reason).toContain("are waiting for child runs that need one of those slots")
            yield* until(Effect.void, () =>
              String(logged).includes("of workflow 'Tree' is stalled: parent runs hold every slot")
            )
          })
      )

      it.live("waiting parents are not marked as deadlocked while a concurrency slot is free for their children", () =>
        Effect.gen(function* () {
          expect((yield* calling(2, 2, "s-2")).stalled.join("")).toBe("")
          expect((yield* calling(3, 2, "s-1")).stalled.join("")).toBe("")
        })
      )
    })
  })
