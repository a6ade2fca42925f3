/** A deploy that changes a tag's limits starts exactly those queued runs that the new limits allow. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Equal, Latch, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { DurableStartOptions } from "sluice/types"
import type { TagOptions } from "../../../../src/core/builder/Builder.ts"
import type { Journal } from "../../../../src/durable/journal/Journal.ts"
import { limitsNoteName, queuesNoteName, queuesNoteValues } from "../../../../src/durable/journal/storedNames.ts"
import type { JournalKind } from "../../kinds.ts"
import { until } from "../../until.ts"

/** Run 0 ends once `gate` is open. The other runs wait for an approval, and so keep their slots. */
const release = (journal: Journal, limits: TagOptions) => {
  class Copy extends Workflow.durable("Copy", { timeout: Infinity })
    .tag("shop", Schema.String, limits)
    .signal("Approval", Schema.Void)
    .state("Work", Schema.Int, ["Approve", "Done"])
    .state("Approve", Schema.Void, ["Done"])
    .exit("Done", Schema.Void)
    .start("Work") {}
  const begun: Array<number> = []
  const gate = Latch.makeUnsafe()
  const copy = Copy.implement({
    Work: Copy.task("Work", function* ({ payload, to }) {
      begun.push(payload)
      if (payload > 0) return to.Approve()
      yield* gate.await
      return to.Done()
    }),
    Approve: Copy.wait("Approve", { Approval: ({ to }) => to.Done() })
  })
  // Once the gate is open, the worker claims no more runs, as if it were shutting down.
  const take: Journal["take"] = (...given) => (gate.isOpen() ? Effect.succeed([]) : journal.take(...given))
  const worker = Durable.layer(copy, { tags: () => ({ shop: "s-1" }) })
  return {
    begun,
    gate,
    start: (numbers: ReadonlyArray<number>, options?: DurableStartOptions) =>
      Effect.forEach(numbers, (n) => Durable.start(Copy, n, { ...options, id: `c-${n}` })),
    get: (n: number) => Durable.get(Copy, `c-${n}`),
    reaches: (counts: object) => until(Durable.counts(Copy), Equal.equals(counts)),
    working: Effect.provide(Layer.provide(worker, Layer.succeed(Durable.Journal, { ...journal, take })))
  }
}

const perDay = (limit: number) => ({ rate: { limit, window: "1 day" } }) as const

export const describeChangedLimits = (name: string, kind: JournalKind) =>
  describe(`changing a tag's limits (journal: ${name})`, () => {
    it.live.each<{ limits: TagOptions; options?: DurableStartOptions }>([
      { limits: perDay(3) },
      { limits: perDay(3), options: { timeout: "1 day" } },
      { limits: { ...perDay(9), concurrency: 2 } },
      { limits: { concurrency: 2 } }
    ])("a run whose turn came just before the deploy starts afterwards (%j)", ({ limits, options }) =>
      Effect.gen(function* () {
        const journal = yield* Effect.flatten(kind)
        const old = release(journal, { ...perDay(9), concurrency: 1 })
        yield* Effect.gen(function* () {
          yield* old.start([0, 1], options)
          yield* until(Effect.succeed(old.begun), ({ length }) => length > 0)
          yield* old.reaches({ running: 1, queued: 1 })
          yield* old.gate.open
          yield* old.reaches({ done: 1, queued: 1 })
        }).pipe(old.working)
        const next = release(journal, limits)
        yield* next.working(Effect.andThen(next.start([2, 3]), next.reaches({ done: 1, waiting: 2, queued: 1 })))
        expect(next.begun.toSorted()).toEqual([1, 2])
      })
    )

    it.live.each<TagOptions>([perDay(1), { ...perDay(8), concurrency: 1 }, { concurrency: 1 }])(
      "no queued run starts if the new limits are used up too (new limits: %j)",
      (limits) =>
        Effect.gen(function* () {
          const journal = yield* Effect.flatten(kind)
          const old = release(journal, { ...perDay(9), concurrency: 1 })
          yield* old.working(Effect.andThen(old.start([1, 2, 3]), old.reaches({ waiting: 1, queued: 2 })))
          const next = release(journal, limits)
          yield* next.working(Effect.andThen(next.start([4]), next.reaches({ waiting: 1, queued: 3 })))
          expect(next.begun).toEqual([])
        })
    )

    it.live("a run that still waits for its tag's concurrency limit does not become due", () =>
      Effect.gen(function* () {
        const journal = yield* Effect.flatten(kind)
        const old = release(journal, { ...perDay(9), concurrency: 1 })
        yield* old.working(Effect.andThen(old.start([1, 2]), old.reaches({ waiting: 1, queued: 1 })))
        const next = release(journal, { ...perDay(20), concurrency: 1 })
        yield* next.gate.open
        const published = until(journal.note(limitsNoteName("Copy")), (note) => note!.includes('"limit":20'))
        const requeued = until(journal.note(queuesNoteName("Copy")), (note) => note === queuesNoteValues.current)
        const run = yield* next.working(published.pipe(Effect.andThen(requeued), Effect.andThen(next.get(2))))
        expect(run.wakeAt).toBeUndefined()
        expect(run.queuedFor).toBe('other runs with shop "s-1": at most 1 at a time')
      })
    )
  })
