/** A Worker whose transfers have a rate limit, and become blocked while the bank is down. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { open } from "sluice/promise"

class Transfer extends Workflow.durable("Transfer", { timeout: Infinity })
  .tag("bank", Schema.String, { rate: { limit: 2, window: "1 hour" } })
  .state("Book", Schema.String, ["Booked"])
  .exit("Booked")
  .start("Book") {}

let isDown = true

const transfer = Transfer.implement({ Book: ({ to }) => (isDown ? Effect.die("down") : Effect.succeed(to.Booked())) })

const tags = () => ({ bank: "ACME" })

export class Transfers extends ObjectJournal.make(() => Durable.layer(transfer, { tags })) {}

type Env = { readonly TRANSFERS: Parameters<typeof ObjectJournal.layer>[0] }

export default {
  async fetch(request: Request, env: Env): Promise<Response> {
    const method = new URL(request.url).pathname.slice(1)
    if (method === "repair") {
      isDown = false
      return Response.json(null)
    }
    await using transfers = await open.client(Transfer, { journal: ObjectJournal.layer(env.TRANSFERS, "bank"), tags })
    return Response.json((await Reflect.get(transfers, method)(...(await request.json())).catch(String)) ?? null)
  }
}
