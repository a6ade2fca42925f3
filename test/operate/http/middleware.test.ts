/** The application controls access by putting its own middleware in front of the endpoints. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Redacted } from "effect"
import { HttpApi, HttpApiBuilder, HttpApiError, HttpApiMiddleware, HttpApiSecurity } from "effect/http-api"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { everything } from "../../support/endpoints.ts"
import { card, Order, ordersIn, send, served } from "./shop.ts"

class SignedIn extends HttpApiMiddleware.Service<SignedIn>()("SignedIn", {
  error: HttpApiError.Unauthorized,
  security: { bearer: HttpApiSecurity.bearer }
}) {}

class Api extends HttpApi.make("Shop").add(
  Http.group(Order, { ...everything, path: "/orders" }).middleware(SignedIn)
) {}

const signedIn = Layer.succeed(SignedIn, {
  bearer: (endpoint, { credential }) =>
    Redacted.value(credential) === "ada"
      ? Effect.provideService(endpoint, Durable.Operator, "Ada")
      : Effect.fail(new HttpApiError.Unauthorized())
})
const orders = ordersIn(MemoryJournal.layer)
/** Serves the endpoints, and also provides the runs so that tests can inspect them directly. */
const shop = (options?: Http.HttpOptions) => {
  const routes = HttpApiBuilder.layer(Api).pipe(
    Layer.provide(Http.layer(Api, Order, options)),
    Layer.provide([orders, signedIn])
  )
  return Layer.provideMerge(served(routes), orders)
}

const headers = { authorization: "Bearer ada" }

it.live("authentication middleware rejects requests without a valid token, and lets a signed-in user start a run", () =>
  Effect.gen(function* () {
    const order = { id: "o-1", input: { item: "lamp", card } }
    assert.strictEqual((yield* send("POST", "/orders", order)).status, 401)
    assert.deepStrictEqual((yield* send("GET", "/orders", undefined, { authorization: "Bearer eve" })).status, 401)
    assert.deepStrictEqual((yield* send("GET", "/orders", undefined, headers)).body, { runs: [] })
    assert.strictEqual((yield* send("POST", "/orders", order, headers)).status, 202)
  }).pipe(Effect.provide(shop()))
)

it.live.each([
  { options: undefined, by: "Ada" },
  { options: { operator: () => "a proxy" }, by: "a proxy" }
])("`Durable.actions` shows who started, signalled or cancelled a run over HTTP (operator: $by)", ({ by, options }) =>
  Effect.gen(function* () {
    const actions = (id: string, path: string, body?: unknown) =>
      Effect.gen(function* () {
        yield* send("POST", "/orders", { id, input: { item: "lamp", card } }, headers)
        assert.strictEqual((yield* send("POST", `/orders/${id}/${path}`, body, headers)).status, 202)
        yield* Effect.exit(Durable.wait(Order, id))
        return (yield* Durable.actions(Order, id)).map(({ action, by, signal = "" }) => [action, signal, by])
      })
    const started = ["start", "", by]
    assert.deepStrictEqual(yield* actions("o-1", "cancel"), [started, ["cancel", "", by]])
    const approval = ["signal", "Approval", by]
    assert.deepStrictEqual(yield* actions("o-2", "signals/Approval", { by: "Eve" }), [started, approval])
  }).pipe(Effect.provide(shop(options)))
)
