/**
 * Simulates a bank with a local HTTP server and a ledger. Like a real payment provider, it acts only once for each
 * idempotency key.
 */
import { once } from "node:events"
import type { AddressInfo } from "node:net"
import { serve } from "@hono/node-server"
import { Hono } from "hono"

/**
 * Starts the bank. It calls `beforeResponse` after moving money but before answering, which is the worst moment for the
 * shop to crash.
 */
export const openBank = async (beforeResponse: (entry: string) => Promise<void>) => {
  const charges = new Map<string, number>()
  const refunded = new Set<string>()
  const ledger: Array<number> = []

  // An idempotency key starts with its run's id, which here is the order id.
  const entryOf = (verb: string, key: string) => `${verb} ${key.split("/")[0]}`
  const book = async (entry: string, cents: number) => {
    ledger.push(cents)
    console.log(`  ${entry}: ${cents} cents`)
    await beforeResponse(entry)
  }

  const app = new Hono()
    .put("/charges/:key", async (c) => {
      const [key, cents] = [c.req.param("key"), Number(await c.req.text())]
      if (refunded.has(key)) return c.text("refunded", 409)
      if (charges.has(key)) console.log(`  ${entryOf("charge", key)}: known key, nothing booked`)
      else {
        charges.set(key, cents)
        await book(entryOf("charge", key), cents)
      }
      return c.text(`receipt of ${key}`)
    })
    .delete("/charges/:key", async (c) => {
      const key = c.req.param("key")
      if (refunded.has(key)) console.log(`  ${entryOf("refund", key)}: known key, nothing booked`)
      else {
        refunded.add(key)
        const cents = charges.get(key)
        if (cents !== undefined) await book(entryOf("refund", key), -cents)
      }
      return c.body(null, 204)
    })

  const server = serve({ fetch: app.fetch, hostname: "127.0.0.1", port: 0 })
  await once(server, "listening")
  // `address()` returns an `AddressInfo` for any server that is listening on a TCP port.
  const { port } = server.address() as AddressInfo
  return { url: `http://127.0.0.1:${port}`, ledger, close: () => server.close() }
}
