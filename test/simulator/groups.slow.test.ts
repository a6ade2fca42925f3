import { Array } from "effect"
import { expect, it } from "vitest"
import { generate } from "./life/generate.ts"
import { featuresOf } from "./life/shrink.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

it("the simulator finds no violation in twenty scenarios that shut down a group of parents and children", async () => {
  const lives = Array.makeBy(600, (n) =>
    generate(n, { journal: "memory", without: ["job", "letters", "work"] })
  ).filter((life) => ["group", "child", "act=stop"].every((feature) => featuresOf(life).includes(feature)))
  expect(lives.length).toBeGreaterThanOrEqual(20)
  for (const life of lives.slice(0, 20)) {
    const { violation } = await withStorages((storages) => simulate(life, storages))
    expect(violation, JSON.stringify(life)).toBeUndefined()
  }
})
