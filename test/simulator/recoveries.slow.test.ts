/** Plays retries of a parent and its child in turn, and rolling deploys in which an old process cannot read a run. */
import { Array, Equal } from "effect"
import { afterEach, expect, it, vi } from "vitest"
import { ContestedRuns } from "../../src/durable/worker/claiming/ContestedRuns.ts"
import { firstSeedWithRecoveries, generate } from "./life/generate.ts"
import type { Life } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

afterEach(() => void vi.restoreAllMocks())

const played = (life: Life) => withStorages((storages) => simulate(life, storages, { settles: true }))

const livesWith = (feature: string): ReadonlyArray<{ readonly seed: number; readonly life: Life }> =>
  Array.makeBy(200, (index) => firstSeedWithRecoveries + index)
    .map((seed) => ({ seed, life: generate(seed, { journal: "memory" }) }))
    .filter(({ life, seed }) => !Equal.equals(life, generate(seed, { journal: "memory", without: [feature] })))

/** Checks each scenario, and counts those whose trace matches. */
const countHits = async (feature: string, pattern: RegExp): Promise<number> => {
  let hits = 0
  for (const { life, seed } of livesWith(feature)) {
    const { trace, violation } = await played(life)
    expect(violation, `seed ${seed}`).toBeUndefined()
    if (pattern.test(trace.join("\n"))) hits++
  }
  return hits
}

it("generated retries of a parent, its new child and the parent pay nothing twice", async () => {
  const inTurn = /retry o-1: accepted.*retryChild \S+ accepted.*retry o-1: accepted/s
  expect(await countHits("retriesInTurn", inTurn)).toBeGreaterThanOrEqual(5)
})

it("generated deploys continue a run that an old process has blocked", async () => {
  expect(await countHits("mixedFleet", /is blocked/)).toBeGreaterThanOrEqual(3)
})

it("the simulator notices an old process that never leaves a run to the new one", async () => {
  vi.spyOn(ContestedRuns.prototype, "recordBlock").mockReturnValue()
  for (const { life } of livesWith("mixedFleet")) if ((await played(life)).violation?.law === "spins") return
  expect.unreachable("no scenario spins")
})
