/** An order and a batch of payments at a fake bank, with a worker and the dashboards that an operator would use. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import type { AddressInfo } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { serve } from "@hono/node-server"
import { Join, Workflow } from "sluice"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import * as z from "zod"
import { kill, whileAlive } from "../../support/children.ts"

class Order extends Workflow.durable("Order", { timeout: "7 days" })
  .tag("customer", z.string())
  .signal("Approval", z.object({ by: z.string().min(1), cents: z.int() }))
  .state("Charge", z.string(), ["Approve"])
  .state("Approve", z.string(), ["Ship"])
  .state("Ship", z.string(), ["Shipped"])
  .exit("Shipped", z.string())
  .start("Charge") {}

class Payment extends Workflow.durable("Payment", { timeout: "7 days" })
  .state("Pay", z.string(), ["Paid"])
  .exit("Paid")
  .start("Pay") {}

class Batch extends Workflow.durable("Batch", { timeout: "7 days" })
  .signal("Close")
  .state("PayAll", z.array(z.string()), ["Review"])
  .state("Review", z.void(), ["Closed"])
  .exit("Closed")
  .start("PayAll") {}

/** Honours idempotency keys. A call such as `charge ada` fails while it is in `outages`. */
class Bank {
  readonly outages = new Set<string>()
  /** A charge of one of these accounts takes the money, and then answers only as the function does. */
  readonly answers = new Map<string, () => Promise<void>>()
  /** Every call, including the failed ones. */
  readonly calls: Array<string> = []
  private readonly charges = new Map<string, { readonly account: string; isRefunded: boolean }>()

  call(name: string): void {
    this.calls.push(name)
    if (this.outages.has(name)) throw new Error(`Cannot ${name}`)
  }

  charge(account: string, key: string): void {
    this.call(`charge ${account}`)
    if (!this.charges.has(key)) this.charges.set(key, { account, isRefunded: false })
  }

  refund(account: string, key: string): void {
    this.call(`refund ${account}`)
    const charge = this.charges.get(key)
    if (charge !== undefined) charge.isRefunded = true
  }

  /** Returns the account's charges, oldest first. */
  ledger(account: string): ReadonlyArray<"charged" | "refunded"> {
    const own = [...this.charges.values()].filter((charge) => charge.account === account)
    return own.map(({ isRefunded }) => (isRefunded ? "refunded" : "charged"))
  }
}

const noRetries = { grace: 0, retry: { times: 0 } } as const

const implement = (bank: Bank) => ({
  order: Order.implement({
    Charge: Order.task("Charge", async ({ payload, run, to }) => {
      bank.charge(payload, run.idempotencyKey)
      await bank.answers.get(payload)?.()
      return to.Approve(payload)
    }).undo(({ payload, run }) => bank.refund(payload, run.workKey), noRetries),
    Approve: Order.wait("Approve", { Approval: ({ payload, to }) => to.Ship(payload) }),
    Ship: ({ payload, to }) => {
      bank.call(`ship ${payload}`)
      return to.Shipped(payload)
    }
  }),
  payment: Payment.implement({
    Pay: Payment.task("Pay", ({ payload, run, to }) => {
      bank.charge(payload, run.idempotencyKey)
      return to.Paid()
    }).undo(({ payload, run }) => bank.refund(payload, run.workKey), noRetries)
  }),
  batch: Batch.implement({
    PayAll: Batch.forEach(
      "PayAll",
      ({ payload }) => payload,
      Workflow.call(Payment, ({ item }) => item)
    ).join(Join.all, ({ to }) => to.Review()),
    Review: Batch.wait("Review", { Close: ({ to }) => to.Closed() })
  })
})

export const staffCookie = { name: "session", value: "staff" }

/** Uses a SQLite file unless it gets the URL of a PostgreSQL server. */
export const openBank = async (postgresUrl: string | undefined, schema: string) => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-bank-"))
  const filename = join(folder, "runs.db")
  const journal = postgresUrl ? PostgresJournal.layer({ url: postgresUrl, schema }) : SqliteJournal.layer({ filename })
  const location = postgresUrl ? ["--url", `${postgresUrl}?sluice_schema=${schema}`] : ["--db", filename]
  const bank = new Bank()
  const { batch, order, payment } = implement(bank)
  const options = { journal, logger: false, shutdownTimeout: 0 } as const
  const payments = await open(payment, options)
  const batches = await open(batch, { ...options, provide: [payments.layer] })
  const orders = await open(order, { ...options, tags: ({ input }) => ({ customer: input }) })

  const fetch = orders.handler({
    page: "/runs",
    workflows: [batches, payments],
    authorize: ({ headers }) => headers.get("cookie") === `${staffCookie.name}=${staffCookie.value}`
  })
  const server = serve({ fetch, hostname: "127.0.0.1", port: 0 })
  await once(server, "listening")

  // `runs serve` shows only the workflows that have runs.
  await orders.start("first", { id: "first" })
  await batches.wait(await batches.start(["first"], { id: "first" }), { until: "Review" })
  const main = join(import.meta.dirname, "../../../src/operate/cli/main.ts")
  const cli = spawn(process.execPath, [main, "runs", "serve", ...location])
  const [printedUrl] = await whileAlive(cli, once(cli.stdout, "data"))

  return {
    bank,
    orders,
    batches,
    payments,
    /** The two dashboards are in different processes. */
    urls: {
      // The cast is sound because a server that listens on a TCP port always has an `AddressInfo`.
      module: `http://127.0.0.1:${(server.address() as AddressInfo).port}/runs`,
      "runs serve": String(printedUrl).trim()
    },
    close: async () => {
      await kill(cli)
      server.close()
      for (const runs of [orders, batches, payments]) await runs.close()
      rmSync(folder, { recursive: true })
    }
  }
}
