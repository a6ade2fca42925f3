/** Rejects wrong arguments for the typed HTTP client. */
import { Effect } from "effect"
import { HttpApiClient } from "effect/http-api"
import { Api } from "../right/http.ts"

const params = { id: "p-1" }

export const program = Effect.gen(function* () {
  const { Parcel } = yield* HttpApiClient.make(Api)
  yield* Parcel.start({ payload: { input: { customer: 7 } } }) // expect: 'number', 'string'
  yield* Parcel.start({ payload: { input: { customer: "c-7" }, wait: "soon" } }) // expect: '"soon"'
  yield* Parcel.signalApprove({ params, payload: { by: "Ada" } }) // expect: "'signalApprove'"
  yield* Parcel.signalApproval({ params, payload: { from: "Ada" } }) // expect: "'from'"
  yield* Parcel.list({ query: { state: "Wiegh" } }) // expect: '"Wiegh"'
  yield* Parcel.list({ query: { "tag.urgent": "yes" } }) // expect: 'string', 'boolean'
  const run = yield* Parcel.get({ params })
  return run.payload // expect: "'payload'"
})
