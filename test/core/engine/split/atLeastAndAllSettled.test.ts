/**
 * Join rules that take a count, a percentage or a duration: when they continue, what the join handler receives, and how
 * they fail.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { InvalidLimit, Join, QuorumNotReached, ToleranceExceeded, Workflow, WorkflowDefinitionError } from "sluice"
import * as Diagram from "sluice/diagram"
import type { BranchContext, Strategy } from "sluice/types"
import { eventsOf } from "../../../support/events.ts"
import { Boom, defectsOf, failAfter, settle, succeedAfter, valueOf } from "../../../support/runs.ts"
import { Timeline } from "../../../support/timeline.ts"

class Sized extends Workflow.define("Sized")
  .state("Work", Schema.Finite, ["Done"])
  .exit("Done", Workflow.type<unknown>())
  .start("Work") {}

type Context = BranchContext<typeof Sized, "Work">

const time = new Timeline()
const split = Sized.split("Work", {
  slow: () => time.track("slow", succeedAfter(30, "slow")),
  bad: () => time.track("bad", failAfter(20, "bad")),
  fast: () => time.track("fast", succeedAfter(10, "fast"))
})
const bad = { branch: "bad", error: new Boom({ id: "bad" }) }
const fast = { branch: "fast", value: "fast" }
const slow = { branch: "slow", value: "slow" }

const joinedBy = (rule: Strategy<Context>) =>
  Sized.implement({ Work: split.join(rule, ({ results, to }) => to.Done(results)) })

/** Returns the elapsed milliseconds, and either the join's results or the run's error. */
const ending = (rule: Strategy<Context>, size = 0) =>
  Effect.gen(function* () {
    time.entries.length = 0
    const ended = yield* Effect.result(valueOf(joinedBy(rule).run(size)))
    const [began, last] = [time.entries[0]!, time.entries.at(-1)!].map((entry) => Number.parseInt(entry, 10))
    return [last! - began!, ended._tag === "Success" ? ended.success.payload : ended.failure]
  })

describe("`Join.atLeast`", () => {
  it.effect.each<{ rule: Strategy<Context>; size?: number; after: number; results: object }>([
    {
      rule: Join.atLeast(1),
      after: 10,
      results: { successes: [fast], failures: [], interrupted: [{ branch: "slow" }, { branch: "bad" }] }
    },
    { rule: Join.atLeast(2), after: 30, results: { successes: [slow, fast], failures: [bad], interrupted: [] } },
    {
      rule: Join.atLeast("33%"),
      after: 10,
      results: { successes: [fast], failures: [], interrupted: [{ branch: "slow" }, { branch: "bad" }] }
    },
    { rule: Join.atLeast("33.4%"), after: 30, results: { successes: [slow, fast], failures: [bad], interrupted: [] } },
    {
      rule: Join.atLeast(({ payload }: Context) => payload),
      size: 2,
      after: 30,
      results: { successes: [slow, fast], failures: [bad], interrupted: [] }
    },
    {
      rule: Join.atLeast(({ payload }: Context) => `${payload}%` as const),
      size: 66,
      after: 30,
      results: { successes: [slow, fast], failures: [bad], interrupted: [] }
    }
  ])(
    "a join continues as soon as the required count or percentage of branches has succeeded (table row: %#)",
    ({ after, results, rule, size }) =>
      Effect.gen(function* () {
        expect(yield* ending(rule, size)).toEqual([after, results])
      })
  )

  it.effect("the join fails with `QuorumNotReached` as soon as too few branches can still succeed", () =>
    Effect.gen(function* () {
      const failure = { state: "Work", required: 3, successes: [fast], failures: [bad] }
      expect(yield* ending(Join.atLeast(3))).toEqual([20, new QuorumNotReached(failure)])
      expect(yield* ending(Join.atLeast("100%"))).toEqual([20, new QuorumNotReached(failure)])
    })
  )
})

describe("`Join.allSettled`", () => {
  const all = { successes: [slow, fast], failures: [bad], interrupted: [] }

  it.effect("without options, the join waits until every branch has succeeded or failed", () =>
    Effect.gen(function* () {
      expect(yield* ending(Join.allSettled)).toEqual([30, all])
      expect(yield* ending(Join.allSettled({}))).toEqual([30, all])
      expect(yield* ending(Join.allSettled({ within: undefined, failures: undefined }))).toEqual([30, all])
    })
  )

  it.effect("at the `within` deadline, the join continues with whatever results it has", () =>
    Effect.gen(function* () {
      const given = { successes: [fast], failures: [], interrupted: [{ branch: "slow" }, { branch: "bad" }] }
      expect(yield* ending(Join.allSettled({ within: 15 }))).toEqual([15, given])
      expect(yield* ending(Join.allSettled({ within: ({ payload }: Context) => payload }), 15)).toEqual([15, given])
      const nothing = {
        successes: [],
        failures: [],
        interrupted: ["slow", "bad", "fast"].map((branch) => ({ branch }))
      }
      expect(yield* ending(Join.allSettled({ within: "5 millis" }))).toEqual([5, nothing])
      expect(yield* ending(Join.allSettled({ within: "1 minute" }))).toEqual([30, all])
    })
  )

  it.effect(
    "the join fails with `ToleranceExceeded` as soon as more branches fail than the `failures` option allows",
    () =>
      Effect.gen(function* () {
        const failure = new ToleranceExceeded({ state: "Work", tolerated: 0, failures: [bad] })
        expect(yield* ending(Join.allSettled({ failures: 0 }))).toEqual([20, failure])
        // Percentages round down: 34% of three branches allows one failure, and 33% allows none.
        expect(yield* ending(Join.allSettled({ failures: "33%" }))).toEqual([20, failure])
        expect(yield* ending(Join.allSettled({ failures: "34%" }))).toEqual([30, all])
        expect(yield* ending(Join.allSettled({ failures: ({ payload }: Context) => payload }), 1)).toEqual([30, all])
        expect(yield* ending(Join.allSettled({ failures: 0, within: 15 }))).toEqual([
          15,
          { successes: [fast], failures: [], interrupted: [{ branch: "slow" }, { branch: "bad" }] }
        ])
      })
  )

  it.effect("a split with no branches continues immediately with empty results", () =>
    Effect.gen(function* () {
      for (const rule of [Join.allSettled, Join.allSettled({ within: 5 }), Join.allSettled({ failures: 0 })]) {
        const workflow = Sized.implement({
          Work: Sized.split("Work", {}).join(rule, ({ results, to }) => to.Done(results))
        })
        expect((yield* workflow.run(0)).payload).toEqual({ successes: [], failures: [], interrupted: [] })
      }
    })
  )
})

describe("invalid arguments to a join rule", () => {
  const cases: ReadonlyArray<
    readonly [problem: string, make: (value: () => unknown) => Strategy<Context>, value: unknown]
  > = [
    ["atLeast must be a whole number of at least 1, not 0", Join.atLeast as never, 0],
    ["atLeast must be above 0% and at most 100%, not 101%", Join.atLeast as never, "101%"],
    ["atLeast must be above 0% and at most 100%, not 60", Join.atLeast as never, "60"],
    ["failures must be a whole number of at least 0, not -1", (failures) => Join.allSettled({ failures } as never), -1],
    ["failures must be above 0% and at most 100%, not 0%", (failures) => Join.allSettled({ failures } as never), "0%"],
    ["within is less than zero: -5", (within) => Join.allSettled({ within } as never), -5]
  ]

  // The value is a constant. A value that a function computes is checked during the run instead.
  it.each(cases)(
    "`.implement` throws if a join rule has an invalid argument (error message: %s)",
    (problem, make, value) => {
      expect(() => joinedBy(make(value as never))).toThrow(
        new WorkflowDefinitionError({ workflow: "Sized", problems: [`state 'Work': ${problem}`] })
      )
    }
  )

  it.effect.each(cases)(
    "a run dies with `InvalidLimit` if it computes an invalid argument for `Join.atLeast` or `Join.allSettled` (problem: %s)",
    ([problem, make, value]) =>
      Effect.gen(function* () {
        expect(defectsOf(yield* settle(joinedBy(make(() => value)).run(0)))).toEqual([
          new InvalidLimit({ workflow: "Sized", state: "Work", problem })
        ])
      })
  )

  it("`implement` throws if `Join.atLeast` requires more successes than the split has branches", () => {
    const five: number = 5
    expect(() => joinedBy(Join.atLeast(five))).toThrow("atLeast(5) can never be reached: the split has 3 branches")
  })
})

describe("join rules in events and diagrams", () => {
  const naming: ReadonlyArray<readonly [rule: Strategy<Context>, event: string, picture: string]> = [
    [Join.atLeast(1), "atLeast", "join atLeast 1"],
    [Join.atLeast("60%"), "atLeast", "join atLeast 60%"],
    [Join.atLeast(() => 1), "atLeast", "join computed atLeast"],
    [Join.allSettled, "allSettled", "join allSettled"],
    [Join.allSettled({ within: "2 seconds" }), "allSettled", "join allSettled (within 2s)"],
    [Join.allSettled({ failures: 1 }), "allSettled", "join allSettled (at most 1 failure)"],
    [
      Join.allSettled({ failures: "50%", within: 5 }),
      "allSettled",
      "join allSettled (at most 50% failures, within 5ms)"
    ],
    [Join.allSettled({ failures: () => 1 }), "allSettled", "join computed allSettled"]
  ]
  const workflowOf = (rule: Strategy<Context>) =>
    Sized.implement({ Work: Sized.split("Work", { a: () => 1 }).join(rule, ({ to }) => to.Done(1)) })

  it.effect.each(naming)("a `Joined` event contains the name of the join rule (table row: %#)", ([rule, name]) =>
    Effect.gen(function* () {
      const events = yield* eventsOf(workflowOf(rule).run(0))
      expect(events.flatMap((event) => (event._tag === "Joined" ? [event.strategy] : []))).toEqual([name])
    })
  )

  it.each(naming)("a Mermaid diagram labels a `split` with its join rule (table row: %#)", (rule, _, text) => {
    expect(Diagram.mermaid(workflowOf(rule))).toContain(text.replace("%", "#37;"))
  })
})
