/**
 * A Worker whose workflows are defined with `Workflow.durable`. Its Durable Object runs in the same isolate, so both
 * see the same mock bank.
 */
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { open } from "sluice/promise"
import { z } from "zod"
import { makeShop, Order } from "../../worker/durableDefinitions/shop.ts"

const { bank, order } = makeShop()

class Hold extends Workflow.durable("Hold", { timeout: "1 second" })
  .signal("Release", z.void())
  .state("Wait", z.void(), ["Released"])
  .exit("Released")
  .start("Wait") {}

const hold = Hold.implement({ Wait: Hold.wait("Wait", { Release: ({ to }) => to.Released() }) })

export class Orders extends ObjectJournal.make(() => [Durable.layer(order), Durable.layer(hold)]) {}

type Env = { readonly ORDERS: Parameters<typeof ObjectJournal.layer>[0] }

export default {
  async fetch(request: Request, env: Env): Promise<Response> {
    const method = new URL(request.url).pathname.slice(1)
    if (method === "land") bank.land()
    if (method === "land" || method === "bank")
      return Response.json({ pending: bank.pending.length, entries: bank.entries() })
    const journal = ObjectJournal.layer(env.ORDERS, "shop")
    if (method === "hold") {
      await using holds = await open.client(Hold, { journal })
      return Response.json(await holds.wait(await holds.start(undefined)).catch(String))
    }
    const orders = await open.client(Order, { journal })
    const result = await Reflect.get(orders, method)(...(await request.json())).catch(String)
    await orders.close()
    return Response.json(result ?? null)
  }
}
