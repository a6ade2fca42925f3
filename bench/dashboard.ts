/**
 * Times the dashboard's pages with 100,000 runs, and for parents of 1,000 children. Each should take under 500 ms.
 *
 * `npm run bench -- dashboard` uses SQLite. With `-- dashboard URL`, it moves the runs to that empty PostgreSQL database,
 * and measures there too. The CPU time is that of the dashboard's process, so it leaves out PostgreSQL's own.
 */
import { execFileSync } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { type Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import type { Journal } from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { copyRun } from "../test/support/copies.ts"
import { median } from "./harness.ts"

const childCount = 1000
const rounds = 7

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .tag("customer", Schema.String)
  .signal("Approval")
  .state("Charge", Schema.String, ["Approve"])
  .state("Approve", Schema.Void, ["Shipped"])
  .exit("Shipped")
  .start("Charge") {}

class Payment extends Workflow.durable("Payment", { timeout: Infinity })
  .state("Pay", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

class Batch extends Workflow.durable("Batch", { timeout: Infinity })
  .signal("Close")
  .state("PayAll", Schema.String, ["Review"])
  .state("Review", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("PayAll") {}

const charge = (account: string): void => {
  if (account.startsWith("blocked")) throw new Error("The bank is down")
}

const order = Order.implement({
  Charge: ({ payload, to }) => {
    charge(payload)
    return to.Approve()
  },
  Approve: Order.wait("Approve", { Approval: ({ to }) => to.Shipped() })
})

const payment = Payment.implement({
  Pay: Payment.task("Pay", ({ payload, to }) => {
    charge(payload)
    return to.Paid()
  }).undo(() => {})
})

/** A parent must ask more about a child without an undo, which a deploy may have given one. */
class Letter extends Workflow.durable("Letter", { timeout: Infinity })
  .state("Send", Schema.Int, ["Sent"])
  .exit("Sent")
  .start("Send") {}

class Mailing extends Workflow.durable("Mailing", { timeout: Infinity })
  .signal("Close")
  .state("SendAll", Schema.Void, ["Review"])
  .state("Review", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("SendAll") {}

const letter = Letter.implement({ Send: ({ to }) => to.Sent() })

const mailing = Mailing.implement({
  SendAll: Mailing.forEach(
    "SendAll",
    () => Array.from({ length: childCount }, (_, n) => n),
    Workflow.call(Letter, ({ item }) => item),
    { concurrency: childCount }
  ).join(Join.all, ({ to }) => to.Review()),
  Review: Mailing.wait("Review", { Close: ({ to }) => to.Closed() })
})

const batch = Batch.implement({
  PayAll: Batch.forEach(
    "PayAll",
    ({ payload }) => Array.from({ length: childCount }, (_, n) => `${payload}-${n}`),
    Workflow.call(Payment, ({ item }) => item),
    { concurrency: childCount }
  ).join(Join.all, ({ to }) => to.Review()),
  Review: Batch.wait("Review", { Close: ({ to }) => to.Closed() })
})

const tags = ({ input }: { readonly input: string }) => ({ customer: input })

const fill = async (filename: string): Promise<void> => {
  const options = { journal: SqliteJournal.layer({ filename }), logger: false, shutdownTimeout: 0 } as const
  {
    await using orders = await open(order, { ...options, tags })
    for (const id of ["done", "cancelled", "waiting", "blocked"]) await orders.start(id, { id })
    await orders.signal("done", { signal: "Approval" })
    await orders.cancel("cancelled")
    while ((await orders.counts()).running) await setTimeout(100)
    await Promise.allSettled([orders.wait("done"), orders.wait("cancelled")])
  }
  for (const [id, times] of Object.entries({ done: 60_000, cancelled: 10_000, waiting: 20_000, blocked: 10_000 }))
    copyRun(filename, id, times)
  await using letters = await open(letter, options)
  await using mailings = await open(mailing, { ...options, provide: [letters.layer] })
  await mailings.wait(await mailings.start(undefined, { id: "sent" }), { until: "Review" })
  await using payments = await open(payment, options)
  await using batches = await open(batch, { ...options, provide: [payments.layer] })
  await batches.wait(await batches.start("paid", { id: "paid" }), { until: "Review" })
  await batches.start("blocked", { id: "stuck" })
  while ((await payments.counts()).blocked !== childCount) await setTimeout(100)
}

const views = {
  "the newest runs": "",
  "those that wait": "?status=waiting",
  "one by its tag": "?search=customer:done-7777",
  "60,000 by their id": "?search=done-",
  "by error": "?reason=bank+is+down",
  "by time": "?since=2h",
  "the confirmation to retry 10,000": "?workflow=Order&status=blocked&do=retry",
  "the confirmation to delete 10,000": "?status=cancelled&do=delete",
  "a run": "/Order/waiting-7777",
  "the workflow": "/Order",
  "a parent of 1,000 finished children": "/Batch/paid",
  "the same, without undos": "/Mailing/sent",
  "a parent of 1,000 blocked children": "/Batch/stuck",
  "the list of those children": "?search=stuck/"
}

const measure = async (journal: Layer.Layer<Journal, unknown>) => {
  await using orders = await open.client(Order, { journal, tags })
  await using payments = await open.client(Payment, { journal })
  await using batches = await open.client(Batch, { journal })
  await using letters = await open.client(Letter, { journal })
  await using mailings = await open.client(Mailing, { journal })
  const workflows = [batches, payments, mailings, letters]
  const dashboard = orders.handler({ page: "/runs", workflows, authorize: () => true })
  const load = async (path: string) => {
    const [cpuBefore, before] = [process.cpuUsage(), performance.now()]
    const response = await dashboard(new Request(`http://localhost/runs${path}`))
    if (!response.ok) throw new Error(`${path}: ${response.status}`)
    await response.text()
    const { system, user } = process.cpuUsage(cpuBefore)
    return { millis: performance.now() - before, cpuMillis: (system + user) / 1000 }
  }
  const rows: Record<string, Record<string, number>> = {}
  for (const [name, path] of Object.entries(views)) {
    const loads = []
    for (let round = 0; round < rounds; round++) loads.push(await load(path))
    rows[name] = {
      ms: Math.round(median(loads.map(({ millis }) => millis))),
      "ms of CPU time": Math.round(median(loads.map(({ cpuMillis }) => cpuMillis)))
    }
  }
  console.table(rows)
}

const [url] = process.argv.slice(2)
const folder = mkdtempSync(join(tmpdir(), "sluice-bench-"))
try {
  const filename = join(folder, "runs.db")
  await fill(filename)
  console.log("SQLite")
  await measure(SqliteJournal.layer({ filename }))
  if (url !== undefined) {
    const main = join(import.meta.dirname, "../dist/operate/cli/main.js")
    execFileSync(process.execPath, [main, "runs", "move", "--db", filename, "--url", url])
    console.log("PostgreSQL")
    await measure(PostgresJournal.layer({ url }))
  }
} finally {
  rmSync(folder, { recursive: true })
}
