import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"

class Tree extends Workflow.durable("Tree", { timeout: "1 day" })
  .state("Count", Schema.Int, ["Counted"])
  .exit("Counted", Schema.Int)
  .start("Count") {}

const tree = Tree.implement({
  Count: Tree.forEach(
    "Count",
    ({ payload }) => (payload === 0 ? [] : ["left", "right"]),
    Workflow.call(Tree, ({ payload }) => payload - 1)
  ).join(Join.all, ({ results, to }) => to.Counted(results.reduce((sum, { payload }) => sum + payload, 1)))
})

it("`Testing.run` needs no Layer for a workflow that calls itself", async () => {
  const expected = { path: ["Count", "Counted"], outcome: { payload: 15 } }
  expect(await toPromise(Testing.run(tree, 3))).toMatchObject(expected)
})

it.effect("in memory, a Layer that the test provides answers the workflow's calls of itself", () =>
  Effect.gen(function* () {
    class Twig extends Workflow.define("Twig")
      .state("Count", Schema.Int, ["Counted"])
      .exit("Counted", Schema.Int)
      .start("Count") {}
    const twig = Twig.implement({
      Count: Workflow.call(Twig, ({ payload }) => payload, { Counted: ({ result, to }) => to.Counted(result + 1) })
    })
    const leaf = Workflow.layer(Twig.implement({ Count: ({ to }) => to.Counted(100) }))
    expect((yield* Effect.provide(Testing.run(twig, 3), leaf)).outcome?.payload).toBe(101)
  })
)
