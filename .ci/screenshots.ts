/**
 * Takes the dashboard screenshots for the docs, using a sample shop: the list of runs, a waiting run with branches, and
 * a failed rollback.
 */
import { once } from "node:events"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { serve } from "@hono/node-server"
import { chromium } from "playwright-core"
import { Join, Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { z } from "zod"
import { findProgram } from "../test/support/programs.ts"

const Cart = z.object({ item: z.string(), cents: z.int() })

class Order extends Workflow.durable("Order", { timeout: "7 days" })
  .tag("item", z.string())
  .signal("Decision", z.object({ approved: z.boolean(), by: z.string() }))
  .state("Quote", Cart, ["Charge"])
  .state("Charge", Cart, ["Approve"])
  .state("Approve", Cart, ["Shipped", "Cancelled"])
  .exit("Shipped")
  .exit("Cancelled", z.string(), { rollback: true })
  .start("Quote") {}

const order = Order.implement({
  Quote: Order.split("Quote", {
    road: () => setTimeout(90, 700),
    air: async (): Promise<number> => {
      await setTimeout(30)
      throw new Error("The airline answered 503")
    },
    sea: ({ abortSignal: signal }) => setTimeout(5000, 300, { signal })
  }).join(Join.allSettled({ within: "250 millis" }), ({ payload, results, to }) =>
    to.Charge({ ...payload, cents: payload.cents + Math.min(...results.successes.map(({ value }) => value)) })
  ),
  Charge: Order.task("Charge", ({ payload, to }) => setTimeout(120, to.Approve(payload))).undo(
    async ({ payload }) => {
      if (payload.item === "piano") throw new Error("The bank answered 503")
    },
    { grace: 0, retry: { times: 0 } }
  ),
  Approve: Order.wait("Approve", {
    Decision: ({ signal, to }) => (signal.approved ? to.Shipped() : to.Cancelled(`refused by ${signal.by}`))
  }).after("3 days", ({ to }) => to.Cancelled("expired"))
})

const carts = [
  { item: "desk", cents: 24_000, approved: true },
  { item: "chair", cents: 9000, approved: true },
  { item: "piano", cents: 310_000, approved: false },
  { item: "rug", cents: 12_000, approved: false },
  { item: "shelf", cents: 7500, approved: true },
  { item: "mirror", cents: 5500 },
  { item: "lamp", cents: 4000 }
]

const views = [
  { name: "runs", path: "/runs", height: 580 },
  { name: "waiting", path: "/runs/Order/o-7", height: 660 },
  { name: "rollback", path: "/runs/Order/o-3", height: 536 }
]

export const takeScreenshots = async (folder: string): Promise<void> => {
  const orders = await open(order, { journal: MemoryJournal.layer, tags: ({ input }) => ({ item: input.item }) })
  for (const [index, { approved, ...cart }] of carts.entries()) {
    const id = await orders.start(cart, { id: `o-${index + 1}` })
    await orders.wait(id, { until: "Approve" })
    if (approved === undefined) continue
    await orders.signal(id, { signal: "Decision", payload: { approved, by: "Ada" } })
    // Ignore the rejection, because the piano's refund fails on purpose.
    await Promise.allSettled([orders.wait(id)])
  }

  const server = serve({
    fetch: orders.handler({ page: "/runs", authorize: () => true }),
    hostname: "127.0.0.1",
    port: 0
  })
  await once(server, "listening")
  // `address()` returns an `AddressInfo` for any server that is listening on a TCP port.
  const { port } = server.address() as AddressInfo
  const browser = await chromium.launch({ executablePath: findProgram("chromium") })
  try {
    for (const { height, name, path } of views) {
      const page = await browser.newPage({ viewport: { width: 1200, height } })
      await page.goto(`http://127.0.0.1:${port}${path}`)
      await page.screenshot({ path: join(folder, `${name}.png`) })
    }
  } finally {
    await browser.close()
    server.close()
    await orders.close()
  }
}
