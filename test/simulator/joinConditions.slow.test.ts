import { Array } from "effect"
import { expect, it } from "vitest"
import { generate } from "./life/generate.ts"
import { allSteps } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

it("the simulator finds no violation in ten scenarios whose joins have an `until` condition", async () => {
  const lives = Array.makeBy(200, (n) => generate(n, { journal: "memory", without: ["job", "letters"] }))
    .filter(({ steps }) => allSteps(steps).some(({ until }) => until))
    .slice(0, 10)
  expect(lives).toHaveLength(10)
  for (const life of lives)
    expect((await withStorages((storages) => simulate(life, storages))).violation, JSON.stringify(life)).toBeUndefined()
})
