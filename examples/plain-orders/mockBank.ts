/** A simulation of the bank: an HTTP server on the loopback interface, with a ledger. It acts once for each key. */
import { once } from "node:events"
import type { AddressInfo } from "node:net"
import { serve } from "@hono/node-server"
import { Hono } from "hono"

/** Starts the server. It awaits `beforeResponse` when it has moved money, and has not yet answered. */
export const openBank = async (beforeResponse: (entry: string) => Promise<void>) => {
  const charges = new Map<string, number>()
  const refunded = new Set<string>()
  const ledger: Array<number> = []

  // An idempotency key begins with the id of its run.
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
  // A server on a TCP port has such an address.
  const { port } = server.address() as AddressInfo
  return { url: `http://127.0.0.1:${port}`, ledger, close: () => server.close() }
}
