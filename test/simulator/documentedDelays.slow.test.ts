/** The simulator accepts delays that the manual describes, but still detects planted bugs in the same scenarios. */
import { expect, it } from "vitest"
import type { Life } from "./life/Life.ts"
import { OtherBuild } from "./planted/OtherBuild.ts"
import { replacing } from "./planted/replacing.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

const played = (life: Life) => withStorages((storages) => simulate(life, storages))

it("a SQLite transaction may delay a rate-limited call, but the other calls must be spaced out", async () => {
  const life: Life = {
    steps: [{ id: "S1", sharedRate: true }],
    database: "SQLite",
    lag: 40,
    startInTransaction: true,
    slots: 2,
    orders: 3
  }
  const shortWindow = `export const sharedRate = (name) =>
    Guard.sharedRate(name, () => ({ limits: { calls: { limit: 1, window: 1500 } } }))`
  await using broken = new OtherBuild(replacing(shortWindow, "Guard"))
  expect((await played(life)).violation).toBeUndefined()
  expect((await broken.simulate(life)).violation?.law).toBe("calls exceed a shared rate")
})

it("splits that wait in memory may hold up other runs, but only if they fill every slot", async () => {
  // The approvals are lost in the outage.
  const life: Life = {
    steps: [{ id: "S0" }, { id: "S1", kind: "split", child: { steps: [{ id: "S1a" }] }, approval: true }],
    slots: 2,
    orders: 3,
    events: [{ act: "outage", down: 100000, step: "S1a" }]
  }
  const oneSlot = `export const layer = (workflow, options) =>
    Durable.layer(workflow, { ...options, concurrency: options.concurrency && 1 })`
  await using broken = new OtherBuild(replacing(oneSlot))
  const { trace, violation } = await played(life)
  expect(trace.join("\n")).toContain("o-3 is running in S0")
  expect(violation).toBeUndefined()
  expect((await broken.simulate(life)).violation?.law).toBe("never ends")
})

const lostApprovals = { act: "outage", down: 100000, step: "start" } as const

it.each<[string, Life]>([
  [
    "a split whose stored branches have a policy",
    {
      steps: [{ id: "S0" }, { id: "S1", kind: "split", approval: true, journal: true, each: "short" }],
      events: [lostApprovals]
    }
  ],
  [
    "a branch that waits for a blocked child",
    {
      steps: [{ id: "S0", kind: "split", child: { steps: [{ id: "S0a" }] } }],
      faults: [{ step: "S0a" }]
    }
  ],
  [
    "a guarded call to a blocked child",
    {
      steps: [{ id: "S0", child: { steps: [{ id: "S0a" }] }, guard: "delay" }],
      faults: [{ step: "S0a" }]
    }
  ]
])("%s keeps its slot", async (_, life) => {
  const { trace, violation } = await played({ ...life, slots: 1, orders: 2 })
  expect(trace.join("\n")).toContain("o-2 is running in S0")
  expect(violation).toBeUndefined()
})

it("a cancelled run that is not in memory ends once a slot is free", async () => {
  const { trace, violation } = await played({
    steps: [{ id: "S0", kind: "split", approval: true }],
    slots: 1,
    orders: 2,
    events: [lostApprovals],
    acts: [{ act: "stop" }, { act: "cancel" }, { act: "cancel", order: 1 }]
  })
  expect(trace.join("\n")).toMatch(/cancel o-1: accepted.*o-1 is waiting.*cancel o-2: accepted.*o-1 is cancelled/s)
  expect(violation).toBeUndefined()
})
