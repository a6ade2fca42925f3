/** The shop's server. Run it as `node shop.ts FILE URL`, with the SQLite file for the orders and the bank's address. */
import { serve } from "@hono/node-server"
import { Hono } from "hono"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { bankAt } from "./bank.ts"
import { makeOrder } from "./order.ts"

const [filename = "orders.db", bank = "http://127.0.0.1:8080"] = process.argv.slice(2)

const orders = await open(makeOrder(bankAt(bank)), { journal: SqliteJournal.layer({ filename }) })
const handler = orders.handler({ api: "/orders", endpoints: ["start", "get", "signals"], page: "/runs" })

// A real shop would authenticate requests before passing them to the handler.
const app = new Hono().on("ALL", ["/orders/*", "/runs/*"], (c) => handler(c.req.raw))

const server = serve({ fetch: app.fetch, hostname: "127.0.0.1", port: 0 }, ({ port }) => {
  const url = `http://127.0.0.1:${port}`
  if (process.send) process.send(url)
  else console.log(`The page is at ${url}/runs`)
})

process.once("SIGTERM", async () => {
  server.close()
  await orders.close()
})
