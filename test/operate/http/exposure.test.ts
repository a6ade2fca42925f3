/** An HTTP group exposes only the endpoints and the data that the application has chosen. */
import { assert, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import { HttpClient } from "effect/http"
import { HttpApi, HttpApiBuilder, HttpApiClient, OpenApi } from "effect/http-api"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { send, served } from "./shop.ts"

class Payout extends Workflow.durable("Payout", { timeout: Infinity })
  .store({ account: Schema.String })
  .event("Checked", Schema.String, { keep: true })
  .signal("Approval")
  .signal("Withdrawal")
  .state("Check", Schema.String, ["Approve"])
  .state("Approve", Schema.String, ["Paid"])
  .exit("Paid", Schema.String)
  .start("Check") {}

const payout = Payout.implement({
  Check: function* ({ emit, payload, store, to }) {
    yield* store.set("account", payload)
    yield* emit.Checked(payload)
    return to.Approve(payload)
  },
  Approve: Payout.wait("Approve", {
    Approval: ({ payload, to }) => to.Paid(payload),
    Withdrawal: ({ stay }) => stay()
  })
})
const payouts = Layer.provide(Durable.layer(payout), MemoryJournal.layer)

class Api extends HttpApi.make("Market")
  .add(
    Http.group(Payout, {
      path: "/payouts",
      endpoints: ["start", "get", "history", "events", "signalWithdrawal"],
      showData: false
    }),
    Http.group(Payout, { name: "Staff", path: "/staff", endpoints: ["get", "signals"], showData: true })
  )
  .prefix("/v1") {}

const market = served(
  HttpApiBuilder.layer(Api).pipe(
    Layer.provide([Http.layer(Api, Payout), Http.layer(Api, Payout, { name: "Staff" })]),
    Layer.provide(payouts)
  )
)

const account = "DE02120300000000202051"
const start = { id: "p-1", input: account }

it("the OpenAPI document describes only the endpoints that the `endpoints` option of `Http.group` selects", () => {
  const operations = Object.entries(OpenApi.fromApi(Api).paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method} ${path}`)
  )
  assert.sameMembers(operations, [
    "post /v1/payouts",
    "get /v1/payouts/{id}",
    "get /v1/payouts/{id}/history",
    "get /v1/payouts/{id}/history/{seq}",
    "get /v1/payouts/{id}/events",
    "post /v1/payouts/{id}/signals/Withdrawal",
    "get /v1/staff/{id}",
    "post /v1/staff/{id}/signals/Approval",
    "post /v1/staff/{id}/signals/Withdrawal"
  ])
})

it.live("an endpoint that is not listed in `endpoints` returns 404", () =>
  Effect.gen(function* () {
    yield* send("POST", "/v1/payouts", start)
    for (const path of ["/payouts/p-1/cancel", "/payouts/p-1/retry", "/payouts/p-1/signals/Approval", "/staff"])
      assert.strictEqual((yield* send("POST", `/v1${path}`)).status, 404)
    assert.strictEqual((yield* send("GET", "/v1/payouts?limit=1")).status, 404)
  }).pipe(Effect.provide(market))
)

it.live("with `showData: false`, no response or event contains the run's payloads or store values", () =>
  Effect.gen(function* () {
    const text = (path: string) => Effect.flatMap(HttpClient.get(`/v1${path}`), (response) => response.text)
    const answers = [
      (yield* send("POST", "/v1/payouts", start)).text,
      yield* text("/payouts/p-1?until=Approve&wait=10s")
    ]
    yield* send("POST", "/v1/staff/p-1/signals/Approval")
    answers.push((yield* send("POST", "/v1/payouts?wait=10s", start)).text)
    for (const path of ["", "/history", "/history/0", "/events"]) answers.push(yield* text(`/payouts/p-1${path}`))
    for (const answer of answers) {
      assert.include(answer, '"state"')
      assert.notInclude(answer, account)
    }

    const client = yield* HttpApiClient.make(Api)
    const params = { id: "p-1" }
    assert.include(yield* client.Payout.get({ params }), { status: "done", state: "Paid" })
    const events = yield* Stream.runCollect(yield* client.Payout.events({ params, query: {} }))
    expect(events.map(({ data }) => data.state)).toEqual(["Check", "Approve", "Paid", "Paid"])
    expect(yield* client.Staff.get({ params })).toMatchObject({ store: { account }, events: { Checked: account } })
  }).pipe(Effect.provide(market))
)
