import { Array } from "effect"
import { expect, it } from "vitest"
import { generate } from "./life/generate.ts"
import { featuresOf } from "./life/shrink.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

it("the simulator finds no violation in twenty scenarios in which an operator ends delays", async () => {
  const lives = Array.makeBy(200, (n) => generate(n, { journal: "memory", without: ["job", "letters"] })).filter(
    (life) => featuresOf(life).includes("act=retryNow")
  )
  let accepted = 0
  for (const life of lives.slice(0, 20)) {
    const { trace, violation } = await withStorages((storages) => simulate(life, storages))
    expect(violation, JSON.stringify(life)).toBeUndefined()
    accepted += trace.filter((line) => line.includes("now: accepted")).length
  }
  expect(accepted).toBeGreaterThan(2)
})
