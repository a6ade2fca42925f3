/** `Join.allSettled({ until })` in memory: when it continues, what its condition sees, and what stays in effect. */
import { expect, it } from "@effect/vitest"
import { Array, Effect, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import type { BranchContext, ItemSuccess, Strategy } from "sluice/types"
import { Fan, implement } from "../../../support/fan.ts"
import { defectsOf, failAfter, failureOf, settle, succeedAfter, valueOf } from "../../../support/runs.ts"

class Buy extends Workflow.define("Buy")
  .state("Hold", Schema.Struct({ depots: Schema.Array(Schema.Int), wanted: Schema.Int }), ["Held"])
  .exit("Held", Schema.Array(Schema.Int))
  .start("Hold") {}

type Context = BranchContext<typeof Buy, "Hold">
type Success = ItemSuccess<number, number>

/** A depot holds its boxes after as many milliseconds as it has boxes. A depot with a negative number fails. */
const buying = (rule: Strategy<Context, number, Success>) => {
  const undone: Array<number> = []
  const Hold = Buy.forEach(
    "Hold",
    ({ payload }) => payload.depots,
    ({ item }) => (item < 0 ? failAfter(-item, "down") : succeedAfter(item, item))
  )
    .undo(({ item }) => void undone.push(item), { grace: 0 })
    .join(rule, ({ results, to }) => to.Held("successes" in results ? results.successes.map(({ value }) => value) : []))
  return { buy: Buy.implement({ Hold }), undone }
}

const until = ({ payload, successes }: Context & { readonly successes: ReadonlyArray<Success> }) =>
  successes.reduce((sum, { value }) => sum + value, 0) >= payload.wanted

it.effect.each([
  { when: "the condition holds", depots: [7, 4, -2, 1], held: [4, 1], lost: [-2, 7] },
  { when: "all branches end without meeting the condition", depots: [2, 1], held: [2, 1], lost: [] },
  { when: "`within` expires first", depots: [1, 60], held: [1], lost: [60] },
  { when: "there are no items", depots: [], held: [], lost: [] }
])("the join keeps every success so far, and undoes the other branches, if $when", ({ depots, held, lost }) =>
  Effect.gen(function* () {
    const { buy, undone } = buying(Join.allSettled({ until, within: () => 50, failures: 1 }))
    expect((yield* valueOf(buy.run({ depots, wanted: 4 }))).payload).toEqual(held)
    expect(undone).toEqual(lost)
  })
)

it.effect("the join fails if too many branches fail before the condition holds", () =>
  Effect.gen(function* () {
    const { buy } = buying(Join.allSettled({ until, failures: 1 }))
    expect(yield* failureOf(buy.run({ depots: [-1, -2, 4], wanted: 4 }))).toMatchObject({ _tag: "ToleranceExceeded" })
  })
)

it.effect("the condition sees the successes in completion order, and starts afresh in each attempt", () =>
  Effect.gen(function* () {
    const seen: Array<string> = []
    const Work = Fan.split("Work", {
      slow: () => succeedAfter(3, 1),
      bad: () => failAfter(2, "bad"),
      fast: () => succeedAfter(1, 2),
      silent: () => Effect.never
    })
      .join(
        Join.allSettled({
          until: ({ attempt, successes }) => {
            seen.push(`${attempt}: ${successes.map(({ branch }) => branch)}`)
            return successes.length === 2
          }
        }),
        ({ attempt, results, to }) => (attempt === 1 ? failAfter(1, "join") : to.Done(results.interrupted))
      )
      .retry({ times: 1 })
    expect((yield* valueOf(implement(Work).run())).payload).toEqual([{ branch: "silent" }])
    expect(seen).toEqual(["1: fast", "1: fast,slow", "2: fast", "2: fast,slow"])
  })
)

it.effect.each<readonly [string, () => unknown, string]>([
  ["throws", () => JSON.parse("{"), "JSON"],
  ["returns a Promise", () => Promise.reject(new Error("late")), "`until` must return a boolean"],
  ["returns an Effect", () => Effect.succeed(false), "`until` must return a boolean"],
  ["is a generator", function* () {}, "`until` must return a boolean"]
])("the run dies and undoes every branch if the condition %s", ([, condition, message]) =>
  Effect.gen(function* () {
    // @ts-expect-error Only untyped code can return something other than a boolean.
    const { buy, undone } = buying(Join.allSettled({ until: condition }))
    expect(String(defectsOf(yield* settle(buy.run({ depots: [1, 5], wanted: 1 }))))).toContain(message)
    expect(undone).toEqual([5, 1])
  })
)

it("`implement` rejects an `until` that is not a function, and still checks the constant options beside one", () => {
  // @ts-expect-error Only untyped code can confuse `until` with `within`.
  expect(() => buying(Join.allSettled({ until: "1 hour" }))).toThrow("`until` is not a function")
  expect(() => buying(Join.allSettled({ until, failures: Number("-1") }))).toThrow("failures")
})

it("a diagram shows the condition beside the rule's constant options", () => {
  const diagram = Diagram.mermaid(buying(Join.allSettled({ until, within: "2 seconds" })).buy)
  expect(diagram).toMatch(/join allSettled .*within 2s.*until a condition holds/s)
})

it.effect.each([
  ["a list", () => Array.range(1, 10_001)],
  ["an endless stream", () => Stream.iterate(1, (n) => n + 1)]
] as const)("10,000 successes from %s cost one call of the condition each, and no copy of the array", ([, items]) =>
  Effect.gen(function* () {
    const arrays: Array<unknown> = []
    const Work = Fan.forEach(
      "Work",
      (): Array<number> | Stream.Stream<number> => items(),
      ({ item }) => item
    ).join(
      Join.allSettled({
        until: ({ successes }) => {
          arrays.push(successes)
          return successes.length === 10_000
        }
      }),
      ({ results, to }) => to.Done(results.successes.length)
    )
    expect((yield* implement(Work).run()).payload).toBe(10_000)
    expect([arrays.length, new Set(arrays).size]).toEqual([10_000, 1])
  })
)
