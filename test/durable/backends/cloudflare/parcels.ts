/** A Worker whose parcels wait an hour for their second attempt. */
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { open } from "sluice/promise"
import { makeParcels, Parcel, tags } from "../../../operate/outage.ts"

const parcel = makeParcels()

export class Orders extends ObjectJournal.make(() => [Durable.layer(parcel, { tags })]) {}

type Env = { readonly ORDERS: Parameters<typeof ObjectJournal.layer>[0] }

export default {
  async fetch(request: Request, env: Env): Promise<Response> {
    const method = new URL(request.url).pathname.slice(1)
    const parcels = await open.client(Parcel, { journal: ObjectJournal.layer(env.ORDERS, "shop"), tags })
    const result = await Reflect.get(parcels, method)(...(await request.json())).catch(String)
    await parcels.close()
    return Response.json(result ?? null)
  }
}
