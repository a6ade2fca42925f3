/** Tests options that accept an async function or a plain object instead of an Effect or a Schedule. */
import { CompensationFailed, Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { open, toPromise, work } from "sluice/promise"
import * as Scheduler from "sluice/scheduler"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { z } from "zod"

const journal = MemoryJournal.layer

// The migration removes a state that made a charge, and `undo` refunds that charge.
describe("async `undo` functions in migrations", () => {
  class V1 extends Workflow.durable("Order", { timeout: Infinity })
    .state("Charge", z.int(), ["Ship"])
    .state("Ship", z.int(), ["Done"])
    .exit("Done")
    .failure(Rejected)
    .failure(CompensationFailed)
    .start("Charge") {}
  class V2 extends Workflow.durable("Order", { version: 2, timeout: Infinity })
    .state("Ship", z.int(), ["Done"])
    .exit("Done")
    .failure(CompensationFailed)
    .start("Ship") {}
  const v1 = V1.implement({
    Charge: V1.task("Charge", ({ payload, to }) => to.Ship.after("1 day", payload)).undo(async () => {}, {
      retry: { times: 0 }
    }),
    Ship: ({ to }) => to.Done()
  })
  const v2 = V2.implement({ Ship: ({ to }) => to.Done() })

  const cancelled = async (refund: (cents: number) => Promise<unknown>) => {
    await using old = await open.client(V1, { journal })
    const id = await old.start(5)
    await work(v1, { journal })
    const fromV1 = Durable.migrate(V1, V2, {
      states: { Charge: ({ payload, to }) => to.Ship(payload) },
      undo: { Charge: ({ payload }) => refund(payload) }
    })
    await using orders = await open(v2, { journal, migrations: [fromV1], logger: false })
    await orders.cancel(id)
    await orders.wait(id).catch(() => {})
    return [(await orders.get(id)).status, (await orders.toUndo(id)).length]
  }

  it("a rollback waits for the `undo` function to finish compensating a state that the migration removed", async () => {
    const refunds: Array<number> = []
    expect(await cancelled((cents) => new Promise(setImmediate).then(() => refunds.push(cents)))).toEqual([
      "cancelled",
      0
    ])
    expect(refunds).toEqual([5])
  })

  // The migration supplies `undo` to compensate a step whose state the new version has removed.
  // The step stays in `toUndo`, since it has not been undone.
  it("a cancelled run ends as failed if a migration's `undo` function rejects", async () => {
    expect(await cancelled(() => Promise.reject(new Error("503")))).toEqual(["failed", 1])
  })
})

describe("a scheduled job's `backoff` given as a plain object", () => {
  class Payout extends Workflow.durable("Payout", { timeout: Infinity })
    .state("Pay", z.int(), ["Declined"])
    .exit("Declined", z.void(), { rollback: true })
    .start("Pay") {}

  it("the delay doubles after each failure, up to `maxDelay`", async () => {
    vi.useFakeTimers({ now: 0 })
    onTestFinished(() => void vi.useRealTimers())
    class Jobs extends Scheduler.define("Jobs", {
      pay: Scheduler.job(Payout, { input: 0, backoff: { delay: "1 minute", maxDelay: "3 minutes" } })
    }) {}
    const refund = () => Promise.reject(new Error("503"))
    const failing = Payout.implement({
      Pay: Payout.task("Pay", ({ to }) => to.Declined()).undo(refund, { retry: { times: 0 } })
    })
    await using runs = await open(failing, { journal, alongside: [Jobs.layer()], logger: false })
    for (const minutes of [1, 2, 3, 3]) {
      await toPromise((await toPromise(Jobs.trigger("pay"), { provide: [runs.layer] })).await)
      const { backoffUntil } = await toPromise(Jobs.status("pay"), { provide: [runs.layer] })
      expect(backoffUntil._tag === "Some" && backoffUntil.value.epochMilliseconds).toBe(minutes * 60_000)
    }
  })

  it.each([
    [{ delay: 2, maxDelay: 1 }, "`maxDelay` of `backoff` is less than its `delay`"],
    [{ delay: -1 }, "`delay` of `backoff`"],
    [JSON.parse("{}"), "`backoff` has no `delay`"]
  ])("`Scheduler.define` rejects an invalid backoff (backoff: %o)", (backoff, problem) => {
    expect(() => Scheduler.define("Jobs", { pay: Scheduler.job(Payout, { input: 0, backoff }) })).toThrow(problem)
  })
})
