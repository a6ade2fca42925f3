/** Plays rolling deploys in which an old process cannot read a run. */
import { Array, Equal } from "effect"
import { afterEach, expect, it, vi } from "vitest"
import { ContestedRuns } from "../../src/durable/worker/claiming/ContestedRuns.ts"
import { generate } from "./life/generate.ts"
import type { Life } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

afterEach(() => void vi.restoreAllMocks())

const played = (life: Life) => withStorages((storages) => simulate(life, storages))

const lives = Array.makeBy(200, (seed) => generate(seed, { journal: "memory" })).filter(
  (life, seed) => !Equal.equals(life, generate(seed, { journal: "memory", without: ["mixedFleet"] }))
)

it("generated deploys continue a run that an old process has blocked", async () => {
  let blocked = 0
  for (const life of lives) {
    const { trace, violation } = await played(life)
    expect(violation, JSON.stringify(life)).toBeUndefined()
    if (trace.some((line) => line.includes("is blocked"))) blocked++
  }
  expect(blocked).toBeGreaterThanOrEqual(3)
})

it("the simulator notices an old process that never leaves a run to the new one", async () => {
  vi.spyOn(ContestedRuns.prototype, "recordBlock").mockReturnValue()
  for (const life of lives) if ((await played(life)).violation?.law === "spins") return
  expect.unreachable("no scenario spins")
})
