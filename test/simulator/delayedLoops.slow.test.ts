import { Array } from "effect"
import { expect, it } from "vitest"
import { generate } from "./life/generate.ts"
import { allSteps, type Life } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

const outcomeOf = (life: Life) => withStorages((storages) => simulate(life, storages))

it.each([
  [
    "remind",
    [
      "o-1/S0:/x to first is paid",
      "o-1/S0:S0/reminder3 to reminder3 is paid",
      "o-1/S0:S0/x to first is paid",
      "o-1 is done"
    ]
  ],
  ["refuse", ["o-1/S0:/x to first is refunded", "o-1 is undone"]]
] as const)("a simulated timer can %s during the delay before a final state", async (overall, expected) => {
  const { ledger, violation } = await outcomeOf({
    steps: [{ id: "S0", undo: true, final: true, back: "S0", slowLoop: true, overall }]
  })
  expect(violation).toBeUndefined()
  expect(ledger.toSorted()).toEqual(expected.toSorted())
})

it("the simulator finds no violation in ten scenarios with a timer that runs during a delay", async () => {
  const lives = Array.makeBy(200, (n) => generate(n, { journal: "memory", without: ["job", "letters"] }))
    .filter(({ steps }) => allSteps(steps).some(({ overall }) => overall))
    .slice(0, 10)
  expect(lives).toHaveLength(10)
  for (const life of lives) expect((await outcomeOf(life)).violation, JSON.stringify(life)).toBeUndefined()
})

it("a run may stay blocked if the delay in its child is longer than the branch's timeout", async () => {
  const child = { steps: [{ id: "S0a", back: "S0a", slowLoop: true }] } as const
  const { blocks, violation } = await outcomeOf({
    retriesAtEnd: true,
    steps: [{ id: "S0", kind: "forEach", name: true, child, concurrency: 1, eachTimeout: "all" }]
  })
  expect(violation).toBeUndefined()
  expect(blocks.at(-1)).toContain("BranchTimeout")
})
