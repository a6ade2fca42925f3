/** Tests signals with replies over HTTP. Each reply is sent with the status code that its schema declares. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { HttpApi, HttpApiBuilder, HttpApiClient, HttpApiSchema } from "effect/http-api"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { everything } from "../../support/endpoints.ts"
import { send, served } from "./shop.ts"

const Welcome = Schema.TaggedStruct("Welcome", { name: Schema.String })
const WrongToken = Schema.TaggedStruct("WrongToken", {}).pipe(HttpApiSchema.status(403))

class Onboarding extends Workflow.durable("Onboarding", { timeout: Infinity })
  .signal("Confirm", Schema.Struct({ token: Schema.String }), { reply: Schema.Union([Welcome, WrongToken]) })
  .signal("Resend", Schema.Void, { reply: Schema.Void })
  .state("Confirm", Schema.Struct({ name: Schema.String, token: Schema.String }), ["Create", "Confirm"])
  .state("Create", Schema.Void, ["Created"])
  .exit("Created", Schema.Void)
  .start("Confirm") {}

const onboarding = Onboarding.implement({
  Confirm: Onboarding.wait("Confirm", {
    Confirm: ({ payload: { name, token }, signal, stay, to }) =>
      signal.token === token ? to.Create().reply({ _tag: "Welcome", name }) : stay({ _tag: "WrongToken" }),
    Resend: ({ payload, to }) => to.Confirm(payload).reply()
  }),
  Create: ({ to }) => to.Created.after("1 day")
})

class Api extends HttpApi.make("Accounts").add(Http.group(Onboarding, { ...everything, path: "/accounts" })) {}

const routes = HttpApiBuilder.layer(Api).pipe(
  Layer.provide(Http.layer(Api, Onboarding)),
  Layer.provide(Layer.provide(Durable.layer(onboarding), MemoryJournal.layer))
)

it.live("a signal's reply is returned with the HTTP status code that the reply schema declares", () =>
  Effect.gen(function* () {
    const input = { name: "Ada", token: "t" }
    assert.strictEqual((yield* send("POST", "/accounts", { id: "ada", input })).status, 202)
    const confirm = (token: string, headers?: Record<string, string>) =>
      Effect.map(send("POST", "/accounts/ada/signals/Confirm", { token }, headers), ({ body, status }) => [
        status,
        body
      ])
    assert.deepStrictEqual(yield* confirm("?"), [403, { _tag: "WrongToken" }])
    assert.strictEqual((yield* send("POST", "/accounts/ada/signals/Resend")).status, 204)

    const accounts = (yield* HttpApiClient.make(Api)).Onboarding
    const params = { id: "ada" }
    assert.deepStrictEqual(yield* accounts.signalConfirm({ params, payload: { token: "!" } }), { _tag: "WrongToken" })
    const once = { "idempotency-key": "mail-1" }
    assert.deepStrictEqual(yield* confirm("t", once), [200, { _tag: "Welcome", name: "Ada" }])
    assert.deepStrictEqual(yield* confirm("t", once), [200, { _tag: "Welcome", name: "Ada" }])
    assert.strictEqual((yield* confirm("t"))[0], 409)
    const late = yield* Effect.flip(accounts.signalConfirm({ params, payload: { token: "t" } }))
    assert.strictEqual(late._tag, "NotWaiting")
    assert.strictEqual((yield* send("POST", "/accounts/eve/signals/Confirm", { token: "t" })).status, 404)
  }).pipe(Effect.provide(served(routes)))
)
