import { mock } from "node:test"
import * as MemoryJournal from "sluice/durable/memory"
import { open, toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { afterEach, beforeEach, describe, expect, it } from "vitest"
import { makeInMemoryPayout, makePayout } from "./bank.ts"

const payout = makePayout()
const hour = 3_600_000

describe.each([
  { apis: ["setTimeout", "setInterval", "setImmediate", "Date"] },
  { apis: ["setTimeout", "Date"] }
] as const)("when `node:test` mocks $apis", ({ apis }) => {
  beforeEach(() => mock.timers.enable({ apis, now: Date.now() }))
  afterEach(() => mock.timers.reset())

  it("`Testing.run` ends, and reports a handler that waits for a mock timer as stuck", async () => {
    Testing.assertReport(await toPromise(Testing.run(payout, hour)), { outcome: "Paid" })
    const sleeping = makeInMemoryPayout(() => new Promise((resolve) => setTimeout(resolve, 1)))
    expect((await toPromise(Testing.run(sleeping, 0, { patience: 5 }))).stuck?.reason).toBe("hangs")
  })

  it("a durable run executes its steps by itself, and its timers follow the mock clock", async () => {
    await using runs = await open(payout, { journal: MemoryJournal.layer })
    const late = await runs.start(hour)
    expect((await runs.wait(await runs.start(0)))._tag).toBe("Paid")
    expect((await runs.get(late)).status).not.toBe("done")
    mock.timers.tick(2 * hour)
    expect((await runs.wait(late))._tag).toBe("Paid")
  })
})
