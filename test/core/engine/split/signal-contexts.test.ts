/**
 * Tests that a branch's signal filter, which is called for many signals, sees the right signal in its context each
 * time.
 */
import { assert, it } from "@effect/vitest"
import { Effect, Fiber, Schema } from "effect"
import { Join, Workflow } from "sluice"

class Vote extends Workflow.define("Vote")
  .signal("Cast", Schema.Int)
  .state("Collect", Schema.Array(Schema.Int), ["Done"])
  .exit("Done", Schema.Array(Schema.Int))
  .start("Collect") {}

const collect = (filterCalls: Array<{ readonly item: number; readonly signal: number }>) => ({
  byName: Vote.forEach(
    "Collect",
    ({ payload }) => payload,
    Workflow.signal("Cast", ({ item, signal }) => filterCalls.push({ item, signal }) > 0 && item === signal)
  ),
  whole: Vote.forEach(
    "Collect",
    ({ payload }) => payload,
    Workflow.signal("Cast", (context) => filterCalls.push(context) > 0 && context.item === context.signal)
  )
})

// The filter either destructures its context (`byName`) or keeps the context object (`whole`).
it.effect.each(["byName", "whole"] as const)(
  "each `forEach` item receives the signal that its filter accepts, even if the signals arrive in reverse order (filter style: %s)",
  (kind) =>
    Effect.gen(function* () {
      const filterCalls: Parameters<typeof collect>[0] = []
      const Collect = collect(filterCalls)[kind].join(Join.all, ({ results, to }) => to.Done(results))
      const run = yield* Vote.implement({ Collect }).fork([1, 2, 3])
      for (const signal of [3, 2, 1]) yield* run.signal("Cast", signal)
      assert.deepStrictEqual((yield* Fiber.join(run.fiber)).payload, [1, 2, 3])
      assert.strictEqual(
        filterCalls.map(({ item, signal }) => `${item}:${signal}`).join(" "),
        "1:3 2:3 3:3 1:2 2:2 1:1"
      )
    })
)

it.effect("the filter of a split's branch gets no item and no index", () =>
  Effect.gen(function* () {
    const fields: Array<string> = []
    const Collect = Vote.split("Collect", {
      vote: Workflow.signal("Cast", (context) => fields.push(...Object.keys(context)) > 0)
    }).join(Join.all, ({ results, to }) => to.Done([results.vote]))
    const run = yield* Vote.implement({ Collect }).fork([])
    yield* Effect.andThen(run.signal("Cast", 1), Fiber.join(run.fiber))
    assert.deepStrictEqual(
      fields.filter((field) => ["item", "index", "signal"].includes(field)),
      ["signal"]
    )
  })
)
