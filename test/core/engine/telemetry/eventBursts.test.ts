/** A consumer of a handle's `events` gets a whole burst if it was waiting for it, and a warning if it misses events. */
import { expect, it } from "@effect/vitest"
import { Array, Effect, Logger, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import { passing } from "../../../support/processes.ts"

class Search extends Workflow.define("Search")
  .event("Offer", Schema.Int)
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

/** Each burst waits, and then emits its offers from 20 branches. Offers are numbered in the order of their emission. */
const search = (...bursts: ReadonlyArray<readonly [wait: Effect.Effect<void>, offers: number]>) =>
  Effect.gen(function* () {
    const waits = yield* Effect.forEach(bursts, ([wait]) => Effect.cached(wait))
    let number = 0
    const Ask = Search.forEach(
      "Ask",
      () => Array.range(1, 20),
      function* ({ emit }) {
        for (const [index, [, offers]] of bursts.entries()) {
          yield* waits[index]!
          for (let count = 0; count < offers / 20; count++) yield* Effect.suspend(() => emit.Offer(++number))
        }
      }
    ).join(Join.all, ({ to }) => to.Done())
    return yield* Search.implement({ Ask }).fork(undefined, { events: true })
  })

const offersOf = ({ events }: Effect.Success<ReturnType<typeof search>>, handle: Effect.Effect<void> = Effect.void) =>
  events.pipe(
    Stream.filter((event) => event._tag === "Emitted"),
    Stream.mapArrayEffect((events) => Effect.as(handle, events)),
    Stream.map(({ payload }) => payload),
    Stream.runCollect
  )

const itWarns = (
  name: string,
  warningCount: number,
  scenario: () => Effect.fn.Return<void, never, Effect.Services<ReturnType<typeof search>>>
) =>
  it.live(name, () =>
    Effect.gen(function* () {
      const warnings: Array<string> = []
      const logger = Logger.make(({ message }) => void warnings.push(String(message)))
      yield* Effect.provide(Effect.gen(scenario), Logger.layer([logger]))
      const warning = expect.stringMatching(/of workflow 'Search', and missed \d+ events/)
      expect(warnings).toEqual(globalThis.Array(warningCount).fill(warning))
    }).pipe(passing)
  )

const later = Effect.sleep(10)

/** Of the last 1,024 events, 23 end the branches, the join, the state and the run. */
const bufferedOffers = 1001

itWarns("every waiting consumer gets each burst completely and in order", 0, function* () {
  const run = yield* search([later, 2000], [later, 2000])
  const all = Array.range(1, 4000)
  expect(yield* Effect.all([offersOf(run), offersOf(run)], { concurrency: 2 })).toEqual([all, all])
})

itWarns("a consumer gets the rest of a burst that continues while it handles the first events", 0, function* () {
  const run = yield* search([later, 20], [Effect.yieldNow, 2000], [Effect.yieldNow, 2000])
  expect(yield* offersOf(run, Effect.sleep(1000))).toEqual(Array.range(1, 4020))
})

itWarns("a stalled consumer holds no more than 65,536 events of a burst", 1, function* () {
  const offers = yield* offersOf(yield* search([later, 20], [Effect.yieldNow, 70_000]), Effect.sleep(1000))
  expect(offers[65_535]).toBe(65_536)
  expect(offers.at(-1)).toBe(70_020)
  expect(offers.length).toBeLessThanOrEqual(20 + 65_536 + 1024)
})

itWarns("a busy consumer gets the end of each burst and causes one warning", 1, function* () {
  const run = yield* search([later, 20], [later, 2000], [Effect.sleep(1000), 2000])
  expect((yield* offersOf(run, Effect.sleep(1000))).length).toBeLessThan(20 + 2 * 1024)
})

itWarns("a burst that overflows before `fork` returns causes a warning", 1, function* () {
  expect((yield* offersOf(yield* search([Effect.void, 2000]))).length).toBeLessThan(1024)
})

itWarns("a consumer that subscribes late gets the last events without a warning", 0, function* () {
  const run = yield* search([later, 2000])
  yield* run.await
  expect((yield* offersOf(run)).slice(-bufferedOffers)).toEqual(Array.range(2001 - bufferedOffers, 2000))
})

itWarns("a slow consumer of `changes` skips snapshots without a warning", 0, function* () {
  const run = yield* search([later, 2000])
  yield* Stream.runForEach(run.changes, () => Effect.sleep(1000))
})
