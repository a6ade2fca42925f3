/** Durable runs over HTTP: the endpoints of a definition, their Layer, and the client. */
import { Effect } from "effect"
import { HttpApi, HttpApiClient } from "effect/http-api"
import * as Http from "sluice/http"
import { Parcel } from "./parcels.ts"

export class ParcelHttp extends Http.group(Parcel, {
  path: "/parcels",
  endpoints: ["start", "list", "get", "signals"],
  showData: true
}) {}
export class Api extends HttpApi.make("Parcels").add(ParcelHttp) {}

export const served = Http.layer(Api, Parcel, { allowedOrigins: ["https://parcels.test"] })

export const program = Effect.gen(function* () {
  const { Parcel } = yield* HttpApiClient.make(Api)
  const run = yield* Parcel.start({ payload: { input: { customer: "c-7" }, wait: "10s" } })
  yield* Parcel.signalApproval({ params: { id: run.id }, payload: { by: "Ada" } })
  const { runs } = yield* Parcel.list({ query: { status: ["waiting"], "tag.urgent": true } })
  return runs.map(({ state, tags }) => `${tags.customer}: ${state}`)
})
