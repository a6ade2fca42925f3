/** The function of a branch is asked about many signals, and sees each of them in its context. */
import { assert, it } from "@effect/vitest"
import { Effect, Fiber, Schema } from "effect"
import { Join, Workflow } from "sluice"

class Vote extends Workflow.define("Vote")
  .signal("Cast", Schema.Int)
  .state("Collect", Schema.Array(Schema.Int), ["Done"])
  .exit("Done", Schema.Array(Schema.Int))
  .start("Collect") {}

interface Asked {
  readonly item: number
  readonly signal: number
}

const inReverse = (accepts: (asked: Asked) => boolean) =>
  Effect.gen(function* () {
    const Collect = Vote.forEach("Collect", ({ payload }) => payload, Workflow.signal("Cast", accepts))
    const vote = Vote.implement({ Collect: Collect.join(Join.all, ({ results, to }) => to.Done(results)) })
    const run = yield* vote.fork([1, 2, 3])
    for (const signal of [3, 2, 1]) yield* run.signal("Cast", signal)
    assert.deepStrictEqual((yield* Fiber.join(run.fiber)).payload, [1, 2, 3])
  })

it.effect("signals in reverse order find their branches", () => inReverse(({ item, signal }) => item === signal))

it.effect("a context that the function keeps does not change with the next signal", () =>
  Effect.gen(function* () {
    const kept: Array<Asked> = []
    yield* inReverse((asked) => kept.push(asked) > 0 && asked.item === asked.signal)
    assert.strictEqual(kept.map(({ item, signal }) => `${item}:${signal}`).join(" "), "1:3 2:3 3:3 1:2 2:2 1:1")
  })
)
