/**
 * Runs fixed scenarios that use a shared rate limit or skip a signal, and checks that the simulator detects a build in
 * which `skipSignal` is broken.
 */
import { Array } from "effect"
import { expect, it } from "vitest"
import { generate } from "./life/generate.ts"
import type { Life } from "./life/Life.ts"
import { featuresOf } from "./life/shrink.ts"
import { OtherBuild } from "./planted/OtherBuild.ts"
import { replacing } from "./planted/replacing.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

const played = (life: Life) => withStorages((storages) => simulate(life, storages))

const firstLivesWith = (feature: string, count = 10): ReadonlyArray<Life> =>
  Array.makeBy(200, (n) => generate(n, { journal: "memory", without: ["job", "letters", "shop"] }))
    .filter((life) => featuresOf(life).includes(feature))
    .slice(0, count)

it.each(["sharedRate", "backsOff"])(
  "the engine violates none of the simulator's invariants in ten scenarios with a shared rate limit (simulated feature: `%s`)",
  async (feature) => {
    const lives = firstLivesWith(feature)
    expect(lives).toHaveLength(10)
    for (const life of lives) expect((await played(life)).violation, JSON.stringify(life)).toBeUndefined()
  }
)

it("the simulator finds no violation in twenty scenarios in which an operator skips signals", async () => {
  let skips = 0
  for (const life of firstLivesWith("act=skipSignal", 20)) {
    const { trace, violation } = await played(life)
    expect(violation, JSON.stringify(life)).toBeUndefined()
    skips += trace.filter((line) => /skip tip\d+ of .*accepted/.test(line)).length
  }
  expect(skips).toBeGreaterThan(2)
})

// The bug is a `Durable.retry` that ignores its options.
it("the simulator detects a planted bug that lets a run handle a signal that an operator asked to skip", async () => {
  const life: Life = {
    retriesAtEnd: true,
    steps: [{ id: "S0", kind: "wait" }],
    faults: [{ step: "tip", by: "tip" }],
    events: [{ act: "tip", step: "start" }],
    acts: [{ act: "skipSignal" }]
  }
  await using broken = new OtherBuild(replacing("export const retry = (Order, id) => Durable.retry(Order, id)"))
  expect((await played(life)).violation).toBeUndefined()
  expect((await broken.simulate(life)).violation?.law).toBe("signal skipped, and obeyed")
})
