/** An HTTP group exposes only the endpoints and the data that the application has chosen. */
import { assert, expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema, Stream } from "effect"
import { HttpClient, HttpRouter } from "effect/http"
import {
  HttpApi,
  HttpApiBuilder,
  HttpApiClient,
  HttpApiError,
  HttpApiMiddleware,
  HttpApiSchema,
  HttpApiSecurity,
  OpenApi
} from "effect/http-api"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { open } from "sluice/promise"
import { send, served } from "./shop.ts"

class Payout extends Workflow.define("Payout")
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
    Http.group(Payout, { name: "Staff", path: "/staff", endpoints: ["get", "signals"] })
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

it("`Http.group` throws if `endpoints` contains an unknown name", () => {
  // @ts-expect-error A program without types may misspell a name.
  expect(() => Http.group(Payout, { endpoints: ["signalAproval"] })).toThrow("the unknown name 'signalAproval'")
})

it.live("an endpoint that is not listed in `endpoints` returns 404, and a wrong method returns 405", () =>
  Effect.gen(function* () {
    yield* send("POST", "/v1/payouts", start)
    const answer = (method: "GET" | "POST", path: string) =>
      Effect.map(send(method, `/v1${path}`), ({ body, headers, status }) => [status, body.status, headers.allow])
    for (const path of ["cancel", "retry", "signals/Approval"]) {
      assert.deepStrictEqual(yield* answer("POST", `/payouts/p-1/${path}`), [404, 404, undefined])
    }
    assert.deepStrictEqual(yield* answer("POST", "/staff"), [404, 404, undefined])
    assert.deepStrictEqual(yield* answer("GET", "/payouts?limit=1"), [405, 405, "POST"])
    assert.deepStrictEqual(yield* answer("GET", "/staff/p-1/signals/Approval/"), [405, 405, "POST"])
    assert.deepStrictEqual(yield* answer("POST", "/payouts/p-1/history/0"), [405, 405, "GET, HEAD"])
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

it.effect.each([
  { endpoints: undefined, warnings: 1 },
  { endpoints: ["retry"] as const, warnings: 0 },
  { endpoints: [] as const, warnings: 0 }
])(
  "the HTTP API warns at startup about unprotected access only if the `endpoints` option is missing (endpoints: $endpoints)",
  ({ endpoints, warnings }) =>
    Effect.gen(function* () {
      const api = HttpApi.make("Market").add(Http.group(Payout, { endpoints }))
      const lines: Array<string> = []
      const logger = Logger.make(({ logLevel, message }) => lines.push(`${logLevel}: ${message}`))
      const layer = Layer.provide(Http.layer(api, Payout), [payouts, HttpRouter.layer])
      yield* Effect.provide(Layer.build(layer), Logger.layer([logger]))
      assert.lengthOf(
        lines.filter((line) => /^Warn: .*'Payout'.*any state with any payload.*`endpoints`/.test(line)),
        warnings
      )
    })
)

/** Returns a logger that collects the warnings about unprotected groups. */
const collecting = () => {
  const warnings: Array<string> = []
  const logger = Logger.make(({ message }) => String(message).includes("Any client") && warnings.push(String(message)))
  return { warnings, logging: Logger.layer([logger]) }
}

class Bearer extends HttpApiMiddleware.Service<Bearer>()("Bearer", { security: { token: HttpApiSecurity.bearer } }) {}
class Session extends HttpApiMiddleware.Service<Session>()("Session", { error: HttpApiError.Unauthorized }) {}
class Role extends HttpApiMiddleware.Service<Role>()("Role", {
  error: Schema.String.pipe(HttpApiSchema.status(403))
}) {}
class Limit extends HttpApiMiddleware.Service<Limit>()("Limit", {
  error: Schema.String.pipe(HttpApiSchema.status(429))
}) {}
const middleware = Layer.mergeAll(
  Layer.succeed(Bearer, { token: (endpoint) => endpoint }),
  Layer.succeed(Session, (endpoint) => endpoint),
  Layer.succeed(Role, (endpoint) => endpoint),
  Layer.succeed(Limit, (endpoint) => endpoint)
)

it.effect(
  "the warning about unprotected endpoints is logged only for an HTTP API group that has no authentication middleware",
  () =>
    Effect.gen(function* () {
      const group = <const Name extends string>(name: Name) => Http.group(Payout, { name })
      const api = HttpApi.make("Market")
        .add(group("WholeApi"))
        .middleware(Bearer)
        .add(group("Bearer").middleware(Bearer), group("Session").middleware(Session))
        .add(group("Role").middleware(Role), group("Limit").middleware(Limit))
      const { logging, warnings } = collecting()
      for (const name of ["WholeApi", "Bearer", "Session", "Role", "Limit"] as const) {
        const layer = Layer.provide(Http.layer(api, Payout, { name }), [payouts, HttpRouter.layer, middleware])
        yield* Effect.provide(Layer.build(layer), logging)
      }
      expect(warnings).toEqual([expect.stringContaining("'Limit'")])
    })
)

it("the warning about unprotected endpoints is logged only once, even if a new handler is created for each request", async () => {
  class Tip extends Workflow.define("Tip").state("Pay", Schema.Void, ["Paid"]).exit("Paid").start("Pay") {}
  const { logging, warnings } = collecting()
  for (const shop of ["north", "south", "north"]) {
    const tips = await open.client(Tip, { journal: MemoryJournal.layer, provide: [logging] })
    const response = await tips.handler({ api: `/${shop}` })(new Request(`http://localhost/${shop}`))
    await tips.close()
    expect(response.status).toBe(200)
  }
  expect(warnings).toHaveLength(1)
})
