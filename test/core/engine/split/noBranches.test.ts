/** Splits without any branches: some join rules continue with empty results, and the others fail immediately. */
import { describe, expect, it } from "@effect/vitest"
import { Duration, Effect } from "effect"
import { AllBranchesFailed, Join, NoBranchCompleted, QuorumNotReached } from "sluice"
import { Fan, implement } from "../../../support/fan.ts"

const none = () =>
  Fan.forEach(
    "Work",
    (): ReadonlyArray<number> => [],
    ({ item }) => Effect.succeed(item)
  )

describe("a `forEach` with no items", () => {
  it.effect(
    "the join rules `all`, `settled`, `tolerate` and `percentage` continue immediately with empty results",
    () =>
      Effect.gen(function* () {
        const payload = <E>(handler: ReturnType<typeof implement<E, never>>) =>
          Effect.map(handler.run(), (outcome) => outcome.payload)
        expect(yield* payload(implement(none().join(Join.all, ({ results, to }) => to.Done(results))))).toEqual([])
        expect(yield* payload(implement(none().join(Join.settled, ({ results, to }) => to.Done(results))))).toEqual({
          successes: [],
          failures: []
        })
        expect(
          yield* payload(implement(none().join(Join.tolerate({ failures: 0 }), ({ results, to }) => to.Done(results))))
        ).toEqual({ successes: [], failures: [] })
        expect(
          yield* payload(implement(none().join(Join.tolerate({ rate: 0.5 }), ({ results, to }) => to.Done(results))))
        ).toEqual({ successes: [], failures: [] })
        expect(
          yield* payload(implement(none().join(Join.percentage(1), ({ results, to }) => to.Done(results))))
        ).toEqual([])
      })
  )

  it.effect("the state fails immediately if the join needs at least one result", () =>
    Effect.gen(function* () {
      const error = <E>(handler: ReturnType<typeof implement<E, never>>) => Effect.flip(handler.run())
      expect(yield* error(implement(none().join(Join.any, ({ results, to }) => to.Done(results))))).toEqual(
        new AllBranchesFailed({ state: "Work", failures: [] })
      )
      expect(yield* error(implement(none().join(Join.quorum(1), ({ results, to }) => to.Done(results))))).toEqual(
        new QuorumNotReached({ state: "Work", required: 1, successes: [], failures: [] })
      )
      expect(
        yield* error(implement(none().join(Join.partialResults(1), ({ results, to }) => to.Done(results))))
      ).toEqual(new QuorumNotReached({ state: "Work", required: 1, successes: [], failures: [] }))
      // The test clock never advances, which shows that the join does not wait for its deadline.
      expect(
        yield* error(implement(none().join(Join.partialTimeout("1 hour"), ({ results, to }) => to.Done(results))))
      ).toEqual(new NoBranchCompleted({ state: "Work", duration: Duration.hours(1) }))
    })
  )
})

describe("a `forEach` with fewer items than the quorum", () => {
  it.effect("the join fails immediately with `QuorumNotReached`, and no item starts", () =>
    Effect.gen(function* () {
      let began = 0
      const work = Fan.forEach(
        "Work",
        () => [1],
        () => Effect.sync(() => ++began)
      ).join(Join.quorum(2), ({ results, to }) => to.Done(results))
      expect(yield* Effect.flip(implement(work).run())).toEqual(
        new QuorumNotReached({ state: "Work", required: 2, successes: [], failures: [] })
      )
      expect(began).toBe(0)
    })
  )
})

describe("a split with no branches", () => {
  // `Join.any` and `Join.partialTimeout` require one, so they fail.
  it.effect("an empty split succeeds under join rules that can be met with zero results", () =>
    Effect.gen(function* () {
      const split = Fan.split("Work", {})
      expect((yield* implement(split.join(Join.all, ({ results, to }) => to.Done(results))).run()).payload).toEqual({})
      expect((yield* implement(split.join(Join.settled, ({ results, to }) => to.Done(results))).run()).payload).toEqual(
        { successes: [], failures: [] }
      )
      expect(
        (yield* implement(split.join(Join.percentage(1), ({ results, to }) => to.Done(results))).run()).payload
      ).toEqual([])
      expect(yield* Effect.flip(implement(split.join(Join.any, ({ results, to }) => to.Done(results))).run())).toEqual(
        new AllBranchesFailed({ state: "Work", failures: [] })
      )
      expect(
        yield* Effect.flip(implement(split.join(Join.partialTimeout(10), ({ results, to }) => to.Done(results))).run())
      ).toEqual(new NoBranchCompleted({ state: "Work", duration: Duration.millis(10) }))
    })
  )
})
