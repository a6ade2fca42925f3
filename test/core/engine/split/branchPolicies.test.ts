/** Policies on individual branches, and names for the items of a `forEach`. */
import { describe, expect, it } from "@effect/vitest"
import { Duration, Effect, Exit } from "effect"
import { AllBranchesFailed, BranchTimeout, InvalidLimit, Join } from "sluice"
import * as Testing from "sluice/testing"
import { Fan, implement } from "../../../support/fan.ts"
import { Boom, defectsOf, failAfter, failureOf, inTurn, settle, succeedAfter, valueOf } from "../../../support/runs.ts"
import { Ledger, Round, round } from "../../../support/saga.ts"

describe("policies on a single branch", () => {
  it.effect("a branch's timeout and retry do not affect the other branches", () =>
    Effect.gen(function* () {
      const calls: Array<string> = []
      const score = inTurn(failAfter(10, "busy"), Effect.never, succeedAfter(10, 0.5))
      const workflow = implement(
        Fan.split("Work", {
          fraud({ attempt }) {
            calls.push(`fraud ${attempt}`)
            return score
          },
          billing({ attempt }) {
            calls.push(`billing ${attempt}`)
            return succeedAfter(30, "receipt")
          }
        })
          .policy({ fraud: (branch) => branch.timeout("80 millis").retry({ times: 2 }) })
          .join(Join.all, ({ results, to }) => to.Done(results))
      )
      expect((yield* valueOf(workflow.run())).payload).toEqual({ fraud: 0.5, billing: "receipt" })
      expect(calls).toEqual(["fraud 1", "billing 1", "fraud 2", "fraud 3"])
    })
  )

  // A policy wraps the policies that were added before it.
  it.effect("a timeout applies to each attempt if `.timeout` comes before `.retry`", () =>
    Effect.gen(function* () {
      const split = Fan.split("Work", { slow: () => Effect.never })
      const each = split.policy({ slow: (branch) => branch.timeout(10) })
      const durationOf = (policed: typeof each) =>
        Effect.map(
          Testing.run(implement(policed.join(Join.all, ({ results, to }) => to.Done(results))), undefined),
          ({ duration }) => Duration.toMillis(duration)
        )
      expect(yield* durationOf(each.policy({ slow: (branch) => branch.retry({ times: 2 }) }))).toBe(30)
      expect(yield* durationOf(split.policy({ slow: (branch) => branch.retry({ times: 2 }).timeout(10) }))).toBe(10)
    })
  )

  it.effect("a slow branch fails with a `BranchTimeout` that names the branch", () =>
    Effect.gen(function* () {
      const split = Fan.split("Work", { slow: () => Effect.never }).policy({ slow: (branch) => branch.timeout(10) })
      const all = split.join(Join.all, ({ results, to }) => to.Done(results))
      const error = yield* failureOf(implement(all).run())
      expect(error).toEqual(new BranchTimeout({ state: "Work", branch: "slow", duration: Duration.millis(10) }))
      expect(error.message).toBe("State 'Work': branch 'slow' took longer than 10ms")
      const caught = all.catchTag("BranchTimeout", ({ error, to }) => to.Done(error.branch))
      expect((yield* valueOf(implement(caught).run())).payload).toBe("slow")
      const any = implement(split.join(Join.any, ({ results, to }) => to.Done(results)))
      expect(yield* failureOf(any.run())).toMatchObject({ failures: [{ branch: "slow", error }] })
    })
  )

  it.effect("a branch's `catch` or `catchTag` replaces its failure with a fallback value", () =>
    Effect.gen(function* () {
      const workflow = implement(
        Fan.split("Work", { a: () => failAfter(10, "a"), b: () => failAfter(10, "b"), c: () => Effect.never })
          .policy({
            a: (branch) => branch.catch(({ error, state }) => `${state}: ${error.id}`),
            b: (branch) => branch.retry({ times: 1 }).catchTag("Boom", ({ attempt }) => succeedAfter(10, attempt)),
            c: (branch) =>
              branch.timeout(10).catch(function* ({ error }) {
                yield* Effect.sleep(10)
                return error._tag
              })
          })
          .join(Join.all, ({ results, to }) => to.Done(results))
      )
      expect((yield* valueOf(workflow.run())).payload).toEqual({ a: "Work: a", b: 2, c: "BranchTimeout" })
    })
  )

  it.effect("the policies of a `forEach` item receive the item and its index", () =>
    Effect.gen(function* () {
      const workflow = implement(
        Fan.forEach(
          "Work",
          () => [30, 10, 20],
          ({ item }) => succeedAfter(15, item)
        )
          .policy((item) =>
            item.timeout(({ item }) => item).catchTag("BranchTimeout", ({ index, item }) => [index, item])
          )
          .join(Join.all, ({ results, to }) => to.Done(results))
      )
      expect((yield* valueOf(workflow.run())).payload).toEqual([30, [1, 10], 20])
    })
  )

  // The first guard is entered for both attempts. The guard after `.retry` is entered once.
  it.effect("a guard wraps each attempt if `.guard` comes before `.retry`", () =>
    Effect.gen(function* () {
      const admitted = { inner: 0, outer: 0 }
      const admit =
        (guard: keyof typeof admitted) =>
        <A, E, R>(effect: Effect.Effect<A, E, R>) =>
          Effect.suspend(() => {
            admitted[guard]++
            return effect
          })
      const ask = inTurn(failAfter(10, "busy"), succeedAfter(10, 1))
      const workflow = implement(
        Fan.split("Work", { ask: () => ask })
          .policy({ ask: (branch) => branch.guard(admit("inner")).retry({ times: 1 }).guard(admit("outer")) })
          .join(Join.all, ({ results, to }) => to.Done(results))
      )
      expect((yield* valueOf(workflow.run())).payload).toEqual({ ask: 1 })
      expect(admitted).toEqual({ inner: 2, outer: 1 })
    })
  )

  // The branch times out and `catch` supplies a fallback, but the work succeeds later.
  // The compensation must not receive the fallback.
  it.effect("a branch's compensation receives the real result if the branch succeeds after timing out", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const work = Round.split("Work", { late: () => succeedAfter(20, "late"), good: () => succeedAfter(5, "good") })
        .policy({ late: (branch) => branch.timeout(10).catch(() => "nothing") })
        .undo({ late: ({ result }) => result !== undefined && ledger.undo(result) }, { grace: Infinity })
        .undo({ good: ({ result }) => result !== undefined && ledger.undo(result) }, { grace: 0 })
        .join(Join.all, ({ results, to }) => to.After([results.late, ...ledger.undone]))
      const exit = yield* settle(round(ledger, work, Effect.die("later")).run("x"))
      expect(defectsOf(exit)).toEqual(["later"])
      expect(ledger.undone).toEqual(["late", "good", "before"])
    })
  )

  it.effect("a branch's timeout and retry still apply when a test stubs the branch", () =>
    Effect.gen(function* () {
      const Work = Fan.split("Work", { score: () => failAfter(10, "real") })
        .policy({ score: (branch) => branch.timeout("1 second").retry({ times: 2 }) })
        .join(Join.all, ({ results, to }) => to.Done(results.score))
      const { duration, outcome } = yield* Testing.run(implement(Work), undefined, {
        stubs: {
          Work: Testing.branches(Work, {
            score: ({ attempt }) => (attempt < 3 ? Effect.never : Effect.succeed(attempt as never))
          })
        }
      })
      expect(outcome?.payload).toBe(3)
      expect(duration).toEqual(Duration.seconds(2))
    })
  )

  it.effect("an item timeout computed as `NaN` ends the run with an `InvalidLimit` defect", () =>
    Effect.gen(function* () {
      const workflow = implement(
        Fan.forEach(
          "Work",
          () => [Number.NaN],
          ({ item }) => item
        )
          .policy((item) => item.timeout(({ item }) => item))
          .join(Join.allSettled, ({ results, to }) => to.Done(results))
      )
      const problem = "`timeout` is neither a duration nor a point in time: NaN"
      expect(defectsOf(yield* settle(workflow.run()))).toEqual([
        new InvalidLimit({ workflow: "Fan", state: "Work", problem })
      ])
    })
  )
})

describe("naming the items of a `forEach`", () => {
  const named = (names: ReadonlyArray<string>) =>
    Fan.forEach(
      "Work",
      () => names,
      ({ item }) => (item === "north" ? succeedAfter(10, item.length) : failAfter(20, item)),
      { name: ({ index, item }) => `${item} ${index}` }
    )

  it.effect("item names appear in the join's results and in error messages", () =>
    Effect.gen(function* () {
      const settled = implement(named(["north", "south"]).join(Join.allSettled, ({ results, to }) => to.Done(results)))
      expect((yield* valueOf(settled.run())).payload).toEqual({
        successes: [{ index: 0, item: "north", name: "north 0", value: 5 }],
        failures: [{ index: 1, item: "south", name: "south 1", error: new Boom({ id: "south" }) }],
        interrupted: []
      })
      const any = implement(named(["south"]).join(Join.any, ({ results, to }) => to.Done(results)))
      const error = yield* failureOf(any.run())
      expect(error).toBeInstanceOf(AllBranchesFailed)
      expect(error.message).toBe("All 1 branches of state 'Work' failed\n  - branch 'south 0': Boom")
    })
  )

  it.effect("a `name` function that returns a number instead of a string causes an `InvalidResult` defect", () =>
    Effect.gen(function* () {
      const workflow = implement(
        Fan.forEach(
          "Work",
          () => [1],
          ({ item }) => item,
          { name: ({ item }) => item as never }
        ).join(Join.allSettled, ({ results, to }) => to.Done(results))
      )
      const exit = yield* settle(workflow.run())
      expect(Exit.isFailure(exit)).toBe(true)
      expect(defectsOf(exit).map(String)).toEqual(["InvalidResult: State 'Work' of workflow 'Fan': `name` returned 1"])
    })
  )
})
