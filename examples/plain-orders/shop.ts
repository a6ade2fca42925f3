/** The shop's server. Run it as `node shop.ts FILE URL`, with the SQLite file for the orders and the bank's address. */
import { serve } from "@hono/node-server"
import { Hono } from "hono"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { bankAt } from "./bank.ts"
import { makeOrder } from "./order.ts"

const [filename = "orders.db", bank = "http://127.0.0.1:8080"] = process.argv.slice(2)

const orders = await open(makeOrder(bankAt(bank)), { journal: SqliteJournal.layer({ filename }) })
const api = orders.handler({ api: "/orders", endpoints: ["start", "get", "signals"] })
// The demo listens only on this machine. A real shop would check the login of its staff in `authorize`.
const dashboard = orders.handler({ page: "/runs", authorize: () => true })

const app = new Hono().all("/orders/*", (c) => api(c.req.raw)).all("/runs/*", (c) => dashboard(c.req.raw))

const server = serve({ fetch: app.fetch, hostname: "127.0.0.1", port: 0 }, ({ port }) => {
  const url = `http://127.0.0.1:${port}`
  if (process.send) process.send(url)
  else console.log(`The page is at ${url}/runs`)
})

process.once("SIGTERM", async () => {
  server.close()
  await orders.close()
})
