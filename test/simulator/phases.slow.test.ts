import { Array } from "effect"
import { expect, it } from "vitest"
import { generate } from "./life/generate.ts"
import { allSteps, type Life } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

const outcomeOf = (life: Life) => withStorages((storages) => simulate(life, storages))

it("a simulated phase's deadline does not restart in its second state", async () => {
  const step = { undo: true, giveUp: "refuse" } as const
  // Each charge takes 12 seconds.
  const life: Life = {
    steps: [
      { id: "S0", ...step },
      { id: "S1", ...step }
    ],
    faults: [
      { step: "S0", how: "slow" },
      { step: "S1", how: "slow" }
    ],
    retriesAtEnd: true
  }
  const [late, punctual] = [await outcomeOf({ ...life, phases: 20_000 }), await outcomeOf({ ...life, phases: 30_000 })]
  expect([late.violation, punctual.violation]).toEqual([undefined, undefined])
  expect(late.ledger).toEqual(expect.arrayContaining(["o-1/S1:/x to first is refunded", "o-1 is undone"]))
  expect(punctual.ledger).toContain("o-1 is done")
})

it("the simulator finds no violation in ten scenarios with phases", async () => {
  const lives = Array.makeBy(100, (n) => generate(n, { journal: "memory", without: ["job", "letters"] }))
    .filter(({ phases }) => phases !== undefined)
    .slice(0, 10)
  expect(lives).toHaveLength(10)
  for (const life of lives) expect((await outcomeOf(life)).violation, JSON.stringify(life)).toBeUndefined()
})

it("a simulated phase's deadline refunds a charge during the delay before a final state", async () => {
  const { ledger, violation } = await outcomeOf({
    steps: [
      { id: "S0", undo: true },
      { id: "S1", date: true, final: true, giveUp: "refuse" }
    ],
    phases: 30_000,
    retriesAtEnd: true
  })
  expect(violation).toBeUndefined()
  expect(ledger.toSorted()).toEqual(["o-1 is undone", "o-1/S0:/x to first is refunded"])
})

it("the simulator finds no violation in ten scenarios with a delay before a phase's member", async () => {
  const lives = Array.makeBy(100, (n) => generate(n, { journal: "memory", without: ["job", "letters"] }))
    .filter(
      ({ phases, steps }) => phases && allSteps(steps).some((step) => step.giveUp && (step.date || step.slowLoop))
    )
    .slice(0, 10)
  expect(lives).toHaveLength(10)
  for (const life of lives) expect((await outcomeOf(life)).violation, JSON.stringify(life)).toBeUndefined()
})

it("a phase's deadline does not make a later round ask for a wait's deadline with `since: \"first\"` again", async () => {
  const { violation } = await outcomeOf({
    steps: [{ id: "S0", kind: "wait", back: "S0", deadline: true, sinceFirst: true, giveUp: "refuse" }],
    phases: 600_000,
    retriesAtEnd: true
  })
  expect(violation).toBeUndefined()
})
