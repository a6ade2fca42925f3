/** A Worker that takes the orders of many shops. Each shop has a Durable Object, which stores and executes its orders. */
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { open } from "sluice/promise"
import { bankAt } from "../plain-orders/bank.ts"
import { makeOrder, Order } from "../plain-orders/order.ts"

/** In your own project, `wrangler types` generates this interface. */
interface Env {
  readonly BANK_URL: string
  readonly ORDERS: { getByName(name: string): unknown }
}

export class Orders extends ObjectJournal.make((env: Env) => Durable.layer(makeOrder(bankAt(env.BANK_URL)))) {}

export default {
  async fetch(request: Request, env: Env): Promise<Response> {
    // A real service would get the shop from the user's login rather than trust the URL.
    const shop = /^\/(\w+)\/orders/.exec(new URL(request.url).pathname)?.[1]
    if (shop === undefined) return new Response("The orders are at /SHOP/orders", { status: 404 })
    const orders = await open.client(Order, { journal: ObjectJournal.layer(env.ORDERS, shop) })
    try {
      return await orders.handler({ api: `/${shop}/orders`, endpoints: ["start", "get", "signals"] })(request)
    } finally {
      await orders.close()
    }
  }
}
