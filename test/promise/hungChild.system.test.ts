/** Tests a durable child workflow whose async handler never settles. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { CompensationFailed, Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { afterAll, expect, it, onTestFinished, vi } from "vitest"
import { z } from "zod"
import { serverOfTests } from "../durable/postgres.ts"

class Payment extends Workflow.durable("Payment", { timeout: Infinity })
  .state("Pay", z.int(), ["Paid"])
  .exit("Paid")
  .failure(Rejected)
  .failure(CompensationFailed)
  .start("Pay") {}
class Order extends Workflow.durable("Order", { timeout: Infinity })
  .state("Call", z.int(), ["Done"])
  .exit("Done")
  .failure(Rejected)
  .failure(CompensationFailed)
  .start("Call") {}

const order = Order.implement({ Call: Workflow.call(Payment, () => 5, { Paid: ({ to }) => to.Done() }) })

const hanging = () => {
  const ledger: Array<number> = []
  const refund = async () => ledger.push(-5)
  const payment = Payment.implement({
    Pay: Payment.task("Pay", async ({ to }) => {
      await new Promise(() => ledger.push(5))
      return to.Paid()
    }).undo(refund, { grace: 0 })
  })
  return { ledger, payment }
}

const server = serverOfTests()
const folder = mkdtempSync(join(tmpdir(), "sluice-hung-"))
afterAll(() => rmSync(folder, { recursive: true }))
const patiently = { timeout: 60_000 }

// After the restart, the child's step is compensated.
it.concurrent.for(["SQLite", "PostgreSQL"])(
  "restarting the process completes a cancellation that was stuck waiting for a hung child workflow (journal: %s)",
  async (kind, { expect }) => {
    const { ledger, payment } = hanging()
    const journal =
      kind === "SQLite"
        ? SqliteJournal.layer({ filename: join(folder, "runs.db") })
        : PostgresJournal.layer({ url: server().url })
    const boot = () => open(order, { journal, provide: [Durable.layer(payment)], shutdownTimeout: 0, logger: false })
    await using first = await boot()
    const id = await first.start(5)
    await expect.poll(() => ledger, patiently).toEqual([5])
    await first.cancel(id)
    await expect
      .poll(async () => (await first.get(id)).stalled, patiently)
      .toContain("of 'Payment' is stalled: it waits for the Promise of state 'Pay'")
    await first.close()
    await using second = await boot()
    await expect.poll(() => second.get(id), patiently).toMatchObject({ status: "cancelled", stalled: undefined })
    expect(ledger).toEqual([5, -5])
  }
)

it.each([
  [undefined, 5],
  ["10 seconds", 10]
] as const)(
  "`close` waits for a hung child workflow until both the parent's and child's shutdown timeouts expire (child's timeout: %s)",
  async (shutdownTimeout, seconds) => {
    vi.useFakeTimers()
    onTestFinished(() => void vi.useRealTimers())
    const { ledger, payment } = hanging()
    const orders = await open(order, {
      journal: MemoryJournal.layer,
      provide: [Durable.layer(payment, { shutdownTimeout })],
      shutdownTimeout: "5 seconds",
      logger: false
    })
    await orders.start(5)
    await vi.advanceTimersByTimeAsync(1000)
    expect(ledger).toEqual([5])
    const began = Date.now()
    const closing = orders.close().then(() => Math.floor((Date.now() - began) / 1000))
    await vi.advanceTimersByTimeAsync(60_000)
    expect(await closing).toBe(seconds)
  }
)
