import { expect, it } from "vitest"
import { nameOf, pairsOf } from "./cells.ts"
import { defaultPlan, fullPlan, hasBacklog } from "./plan.ts"

const plan = defaultPlan("1")

it.each(fullPlan())(
  "the default plan gives every pair as many injection points as `--full` (journal: $name)",
  (full) => {
    const batches = plan.filter(({ journal, moments }) => journal === full.journal && moments === full.moments)
    expect(new Set(batches.flatMap(({ cells }) => cells.flatMap(pairsOf)))).toEqual(
      new Set(full.cells.flatMap(pairsOf))
    )
  }
)

it.each(["none", "memory"])("the default plan omits only test cases with a backlog (journal: %s)", (name) => {
  const planned = new Set(plan.flatMap(({ cells }) => cells.map(nameOf)))
  const omitted = fullPlan()
    .find(({ journal }) => journal === name)!
    .cells.filter((cell) => !planned.has(nameOf(cell)))
  expect(new Set(omitted.map(hasBacklog))).toEqual(new Set([true]))
})
