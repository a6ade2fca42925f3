/**
 * A Worker whose orders become blocked after a failure. Its Durable Object runs in the same isolate, so both see the
 * same mock shop.
 */
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { open } from "sluice/promise"
import { makeShop, Order } from "../../worker/blockedRuns/orders.ts"

const { calls, carrier, order } = makeShop()

export class Orders extends ObjectJournal.make(() => [Durable.layer(order)]) {}

type Env = { readonly ORDERS: Parameters<typeof ObjectJournal.layer>[0] }

export default {
  async fetch(request: Request, env: Env): Promise<Response> {
    const method = new URL(request.url).pathname.slice(1)
    if (method === "repair") carrier.isDown = false
    if (method === "repair" || method === "calls") return Response.json(calls)
    const orders = await open.client(Order, { journal: ObjectJournal.layer(env.ORDERS, "shop") })
    const result = await Reflect.get(orders, method)(...(await request.json())).catch(String)
    await orders.close()
    return Response.json(result ?? null)
  }
}
