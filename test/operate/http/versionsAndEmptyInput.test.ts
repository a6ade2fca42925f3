/**
 * Tests the HTTP API with unusual workflows: one without an input, one with runs from an older version, and one served
 * in two versions.
 */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { HttpApi, HttpApiBuilder, HttpApiClient, OpenApi } from "effect/http-api"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { everything } from "../../support/endpoints.ts"
import { send, served } from "./shop.ts"

class Nightly extends Workflow.durable("Nightly", { timeout: Infinity })
  .state("Report", Schema.Void, ["Sent"])
  .exit("Sent", Schema.String)
  .start("Report") {}

it.live("a workflow without an input can be started by a request that has no body", () => {
  class Api extends HttpApi.make("Reports").add(Http.group(Nightly, everything)) {}
  const nightly = Durable.layer(Nightly.implement({ Report: ({ to }) => to.Sent("42 pages") }))
  const routes = HttpApiBuilder.layer(Api).pipe(
    Layer.provide(Http.layer(Api, Nightly)),
    Layer.provide(Layer.provide(nightly, MemoryJournal.layer))
  )
  return Effect.gen(function* () {
    assert.strictEqual((yield* send("POST", "/Nightly?wait=60s")).body.payload, "42 pages")
    assert.strictEqual((yield* send("POST", "/Nightly", { wait: "60s" })).body.payload, "42 pages")
    const client = yield* HttpApiClient.make(Api)
    assert.strictEqual((yield* client.Nightly.start({ payload: { wait: "60s" } })).outcome?.payload, "42 pages")
    assert.strictEqual((yield* send("POST", "/Nightly", { input: 1 })).status, 400)
  }).pipe(Effect.provide(served(routes)))
})

it.live(
  "a payload from an older version that the current definition cannot decode is never included in a response",
  () => {
    const table = Workflow.durable("Login", { version: 2, timeout: Infinity }).exit("Done", Schema.Void)
    class Old extends Workflow.durable("Login", { timeout: Infinity })
      .state("Ask", Schema.RedactedFromValue(Schema.String), ["Done"])
      .exit("Done", Schema.Void)
      .start("Ask") {}
    class Login extends table.state("Enter", Schema.String, ["Done"]).start("Enter") {}
    class Api extends HttpApi.make("Logins").add(Http.group(Login, { ...everything, path: "/logins" })) {}

    const memory = new MemoryDatabase()
    const journal = Layer.sync(Durable.Journal, () => make(memory))
    const old = Layer.provide(Durable.client(Old), journal)
    const routes = HttpApiBuilder.layer(Api).pipe(
      Layer.provide(Http.layer(Api, Login)),
      Layer.provide(Layer.provide(Durable.client(Login), journal))
    )
    return Effect.gen(function* () {
      const secret = yield* Schema.decodeEffect(Schema.RedactedFromValue(Schema.String))("hunter2")
      yield* Effect.provide(Durable.start(Old, secret, { id: "l-1" }), old)
      const run = yield* send("GET", "/logins/l-1")
      assert.deepInclude(run.body, { version: 1, state: null, stored: { state: "Ask" } })
      for (const path of ["", "/l-1", "/l-1/history", "/l-1/history/0"]) {
        const { status, text } = yield* send("GET", `/logins${path}`)
        assert.strictEqual(status, 200)
        assert.notInclude(text, "hunter2")
      }
      const client = yield* HttpApiClient.make(Api)
      assert.strictEqual((yield* client.Login.get({ params: { id: "l-1" } })).state, undefined)

      const { key, since } = (yield* make(memory).find("Login", "l-1"))!
      const blocked = {
        status: "blocked",
        since,
        wakeAt: undefined,
        waitsFor: [],
        notes: undefined,
        reason: ""
      } as const
      yield* make(memory).revise({ run: key, seq: 0, standing: blocked }, ["running"])
      // Without a migration, the run's data cannot be converted to the current version.
      assert.strictEqual((yield* send("POST", "/logins/l-1/retry", { state: "Enter", payload: "ada" })).status, 409)
    }).pipe(Effect.provide(served(routes)))
  }
)

it.live("one API can serve two versions of a workflow under different group names", () => {
  const Sum = Schema.Struct({ cents: Schema.Int })
  class Old extends Workflow.durable("Pay", { timeout: Infinity })
    .state("Ask", Schema.Int, ["Paid"])
    .exit("Paid", Schema.Int)
    .start("Ask") {}
  class Pay extends Workflow.durable("Pay", { version: 2, timeout: Infinity })
    .state("Ask", Sum, ["Paid"])
    .exit("Paid", Sum)
    .start("Ask") {}
  class Api extends HttpApi.make("Payments").add(
    Http.group(Old, { ...everything, name: "OldPay", path: "/v1/pay" }),
    Http.group(Pay, { ...everything, path: "/v2/pay" })
  ) {}

  const memory = new MemoryDatabase()
  const runs = Layer.merge(
    Durable.layer(Old.implement({ Ask: ({ payload, to }) => to.Paid(payload) })),
    Durable.layer(Pay.implement({ Ask: ({ payload, to }) => to.Paid(payload) }))
  )
  const routes = HttpApiBuilder.layer(Api).pipe(
    Layer.provide([Http.layer(Api, Old, { name: "OldPay" }), Http.layer(Api, Pay)]),
    Layer.provide(
      Layer.provide(
        runs,
        Layer.sync(Durable.Journal, () => make(memory))
      )
    )
  )
  return Effect.gen(function* () {
    const client = yield* HttpApiClient.make(Api)
    const old = yield* client.OldPay.start({ payload: { input: 7, wait: "60s" } })
    assert.deepStrictEqual([old.version, old.outcome?.payload], [1, 7])
    const currentRun = yield* client.Pay.start({ payload: { input: { cents: 700 }, wait: "60s" } })
    assert.deepStrictEqual([currentRun.version, currentRun.outcome?.payload], [2, { cents: 700 }])
    assert.includeMembers(Object.keys(OpenApi.fromApi(Api).components.schemas), ["OldPayRun", "PayRun"])
  }).pipe(Effect.provide(served(routes)))
})
