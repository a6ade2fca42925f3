/** The function of a branch is asked about many signals, and sees each of them in its context. */
import { assert, it } from "@effect/vitest"
import { Effect, Fiber, Schema } from "effect"
import { Join, Workflow } from "sluice"

class Vote extends Workflow.define("Vote")
  .signal("Cast", Schema.Int)
  .state("Collect", Schema.Array(Schema.Int), ["Done"])
  .exit("Done", Schema.Array(Schema.Int))
  .start("Collect") {}

const collect = (kept: Array<{ readonly item: number; readonly signal: number }>) => ({
  byName: Vote.forEach(
    "Collect",
    ({ payload }) => payload,
    Workflow.signal("Cast", ({ item, signal }) => kept.push({ item, signal }) > 0 && item === signal)
  ),
  whole: Vote.forEach(
    "Collect",
    ({ payload }) => payload,
    Workflow.signal("Cast", (context) => kept.push(context) > 0 && context.item === context.signal)
  )
})

it.effect.each(["byName", "whole"] as const)("signals in reverse order find their branches: %s", (kind) =>
  Effect.gen(function* () {
    const kept: Parameters<typeof collect>[0] = []
    const Collect = collect(kept)[kind].join(Join.all, ({ results, to }) => to.Done(results))
    const run = yield* Vote.implement({ Collect }).fork([1, 2, 3])
    for (const signal of [3, 2, 1]) yield* run.signal("Cast", signal)
    assert.deepStrictEqual((yield* Fiber.join(run.fiber)).payload, [1, 2, 3])
    assert.strictEqual(kept.map(({ item, signal }) => `${item}:${signal}`).join(" "), "1:3 2:3 3:3 1:2 2:2 1:1")
  })
)
