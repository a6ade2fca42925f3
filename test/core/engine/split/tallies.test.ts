/** A join lists its results in order, and counts a percentage exactly, however many items it has. */
import { expect, it } from "@effect/vitest"
import { Array, Effect } from "effect"
import * as fc from "fast-check"
import { Join } from "sluice"
import { Fan, implement } from "../../../support/fan.ts"
import { passing } from "../../../support/processes.ts"
import { seeds } from "../../../support/seeds.ts"

it.live.each(seeds)("results are in item order, whichever item ends first (random seed: %i)", (seed) =>
  Effect.gen(function* () {
    const lists = fc.array(fc.integer({ min: 1, max: 1000 }), { minLength: 2, maxLength: 40, size: "max" })
    for (const delays of yield* Effect.promise(() => fc.sample(lists, { seed, numRuns: 20 }))) {
      const Work = Fan.forEach(
        "Work",
        () => delays,
        ({ index, item }) => Effect.as(Effect.sleep(item), index)
      ).join(Join.all, ({ results, to }) => to.Done(results))
      expect((yield* passing(implement(Work).run())).payload).toEqual([...delays.keys()])
    }
  })
)

/** The first `successes` items succeed, and the others fail. An iterator's length is unknown until it has ended. */
const itemsOf = (successes: number, total: number) =>
  Fan.forEach(
    "Work",
    () => Array.range(1, total).values(),
    ({ item }) => (item <= successes ? Effect.void : Effect.fail("down"))
  )

// In floating point, these products are slightly more or less than the whole number.
it.live.each([
  ["7%", 100, 7],
  ["29%", 100, 29],
  ["57%", 100, 57],
  ["28%", 25, 7],
  ["58%", 50, 29]
] as const)(
  "a percentage is not rounded the wrong way (percentage, items and count: %j)",
  ([percentage, total, count]) =>
    Effect.gen(function* () {
      const reaches = (successes: number) =>
        Effect.isSuccess(
          implement(itemsOf(successes, total).join(Join.atLeast(percentage), ({ to }) => to.Done(0))).run()
        )
      const tolerates = (failures: number) =>
        Effect.isSuccess(
          implement(
            itemsOf(total - failures, total).join(Join.allSettled({ failures: percentage }), ({ to }) => to.Done(0))
          ).run()
        )
      expect(yield* Effect.all([reaches(count - 1), reaches(count)])).toEqual([false, true])
      expect(yield* Effect.all([tolerates(count), tolerates(count + 1)])).toEqual([true, false])
    })
)
