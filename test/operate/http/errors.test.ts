/** Tests the responses to invalid requests. Each says what is wrong with the request, and leaks nothing else. */
import { assert, describe, it, layer } from "@effect/vitest"
import { ByteSize, Effect, Layer, Schema } from "effect"
import { HttpClient, HttpClientRequest, HttpIncomingMessage, HttpRouter } from "effect/http"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { everything } from "../../support/endpoints.ts"
import { card, client, routes, routesOver, send, served } from "./shop.ts"

const order = { id: "o-1", input: { item: "lamp", card } }

type Answer = Effect.Success<ReturnType<typeof send>>

/**
 * Summarizes an error response as its status, followed by the paths of the invalid fields or else by the error's name.
 */
const summarizeError = ({ body, headers, status, text }: Answer): string => {
  assert.strictEqual(headers["content-type"], "application/problem+json")
  assert.strictEqual(body.status, status)
  assert.isNotEmpty(body.detail)
  assert.notMatch(text, /node_modules|\.ts\b|4111 1111/)
  const places = body.errors?.map(({ path }: { readonly path: ReadonlyArray<string> }) => path.join(".")).sort()
  return `${status} ${places?.join(", ") ?? body.error?._tag ?? body.title}`
}

/** Requests that are rejected while run 'o-1' is waiting and run 'o-2' has ended. */
const refused: ReadonlyArray<readonly [expected: string, ...request: Parameters<typeof send>]> = [
  [
    "400 payload.id, payload.input.card, payload.input.item, payload.more",
    "POST",
    "/orders",
    { id: "..", more: 1, input: { item: 1 } }
  ],
  ["400 payload.wait", "POST", "/orders", { ...order, wait: "61s" }],
  ["400 payload.priority", "POST", "/orders", { ...order, priority: 6 }],
  ["400 payload.id", "POST", "/orders", { ...order, id: "x".repeat(101) }],
  ["400 query.wait", "POST", "/orders?wait=soon", order],
  ["400 headers.idempotency-key", "POST", "/orders", order, { "idempotency-key": "." }],
  ["400 query.limit, query.state, query.tag.colour", "GET", "/orders?limit=0&state=Nowhere&tag.colour=red"],
  ["400 query.from", "GET", "/orders/o-1/history?from=-1"],
  ["400 params.seq", "GET", "/orders/o-1/history/last"],
  ["400 headers.last-event-id", "GET", "/orders/o-1/events", undefined, { "last-event-id": "x" }],
  ["400 payload.by", "POST", "/orders/o-1/signals/Approval", { by: "" }],
  ["400 payload.repeat", "POST", "/orders/o-1/retry", { state: "Approve", payload: { receipt: "r" }, repeat: "no" }],
  ["400 payload.payload.receipt", "POST", "/orders/o-1/retry", { state: "Approve", payload: { receipt: 1 } }],
  ["400 query.skipSignal", "POST", "/orders/o-1/retry?skipSignal=true", { state: "Shipped", payload: { by: "Ada" } }],
  ["404 RunNotFound", "GET", "/orders/none"],
  ["400 query.after", "GET", "/orders?after=o-1"],
  ["404 RunNotFound", "GET", "/orders/none/history"],
  ["404 RunNotFound", "GET", "/orders/none/events"],
  ["404 VisitNotFound", "GET", "/orders/o-1/history/7"],
  ["404 RunNotFound", "POST", "/orders/none/signals/Approval", { by: "Ada" }],
  ["404 RunNotFound", "POST", "/orders/none/cancel"],
  ["404 RunNotFound", "POST", "/orders/none/retry"],
  ["409 RunIdInUse", "POST", "/orders", { ...order, input: { item: "desk", card } }],
  ["409 RunNotReady", "POST", "/orders/o-2/signals/Approval", { by: "Ada" }],
  ["409 RunNotReady", "POST", "/orders/o-2/cancel"],
  ["409 RunNotReady", "POST", "/orders/o-1/retry"],
  ["413 Content Too Large", "POST", "/orders", { ...order, input: { item: "x".repeat(2 ** 20), card } }]
]

const away = Effect.fail(new Durable.JournalUnavailable({ reason: "'/var/orders.db' is locked" }))

describe("error responses", () => {
  const shop = Layer.effectDiscard(
    Effect.gen(function* () {
      yield* send("POST", "/orders", order)
      yield* send("POST", "/orders", { ...order, id: "o-2" })
      yield* send("POST", "/orders/o-2/signals/Approval", { by: "Ada" })
      yield* send("POST", "/orders?wait=60s", { ...order, id: "o-2" })
    })
  ).pipe(Layer.provideMerge(served(routes)))

  layer(shop, { excludeTestServices: true })((it) => {
    it.effect.each(refused)(
      "an invalid request gets an error response that identifies the problem (response: '%s' to %s %s)",
      ([expected, ...request]) =>
        Effect.gen(function* () {
          const before = yield* send("GET", "/orders")
          assert.strictEqual(summarizeError(yield* send(...request)), expected)
          assert.deepStrictEqual((yield* send("GET", "/orders")).body, before.body)
        })
    )
  })

  it.live("a malformed JSON body gets 400, and a body with another content type gets 415", () =>
    Effect.gen(function* () {
      for (const [type, status] of [
        ["application/json", 400],
        ["text/plain", 415]
      ] as const) {
        const request = HttpClientRequest.bodyText(HttpClientRequest.post("/orders"), "{", type)
        const response = yield* HttpClient.execute(request)
        assert.deepInclude(yield* response.json, { status })
      }
    }).pipe(Effect.provide(served(routes)))
  )

  it.live("a payload above the journal's size limit gets 413 even if the server accepts larger bodies", () =>
    Effect.gen(function* () {
      const large = { by: "x".repeat(2 ** 20) }
      yield* send("POST", "/orders", order)
      for (const answer of [
        yield* send("POST", "/orders", { ...order, id: "o-2", input: { item: large.by, card } }),
        yield* send("POST", "/orders/o-1/signals/Approval", large)
      ])
        assert.strictEqual(summarizeError(answer), "413 Content Too Large")
    }).pipe(
      Effect.provide(
        served(
          Layer.provide(
            routes,
            HttpRouter.middleware(Effect.provideService(HttpIncomingMessage.MaxBodySize, ByteSize.mebibytes(9)), {
              global: true
            })
          )
        )
      )
    )
  )

  it.live("a signal to a run whose inbox is full gets 429, which the typed client decodes as `InboxFull`", () => {
    const journal = Layer.sync(Durable.Journal, () => ({ ...make(), send: () => Effect.succeed({ _tag: "Full" }) }))
    return Effect.gen(function* () {
      yield* send("POST", "/orders", order)
      const answer = yield* send("POST", "/orders/o-1/signals/Approval", { by: "Ada" })
      assert.strictEqual(summarizeError(answer), "429 JournalUnavailable")
      assert.strictEqual(answer.body.type, "urn:sluice:InboxFull")
      assert.include(answer.body.detail, "Run 'o-1' of workflow 'Order' has 1000 unread signals 'Approval'")
      const { signalApproval } = yield* client
      const error = yield* Effect.flip(signalApproval({ params: { id: "o-1" }, payload: { by: "Ada" } }))
      assert.instanceOf(error, Durable.InboxFull)
    }).pipe(Effect.provide(served(routesOver(journal))))
  })

  it.live("requests get 503 while the journal is unavailable, and the response does not reveal the cause", () => {
    const journal = Layer.sync(Durable.Journal, () => ({
      ...make(),
      create: () => away,
      find: () => away,
      list: () => away
    }))
    return Effect.gen(function* () {
      for (const answer of [
        yield* send("POST", "/orders", order),
        yield* send("GET", "/orders"),
        yield* send("GET", "/orders/o-1")
      ]) {
        assert.strictEqual(summarizeError(answer), "503 JournalUnavailable")
        assert.notInclude(answer.text, "/var")
      }
    }).pipe(Effect.provide(served(routesOver(journal))))
  })
})

it.live("clients never see the message of an error that has blocked a run or failed its rollback", () => {
  class Pay extends Workflow.durable("Pay", { timeout: Infinity })
    .failure(Schema.Union([Schema.String, CompensationFailed]))
    .state("Reserve", Schema.String, ["Charge"])
    .state("Charge", Schema.String, ["Paid"])
    .exit("Paid", Schema.Void)
    .start("Reserve") {}
  const fail = (how: string) =>
    how === "declared" ? Effect.fail("no money") : Effect.die(new Error("billing-db:5432"))
  const pay = Pay.implement({
    Reserve: Pay.task("Reserve", ({ payload, to }) => Effect.succeed(to.Charge(payload))).undo(
      ({ payload }) => (payload === "not undone" ? Effect.die(new Error("billing-db:5432")) : Effect.void),
      { retry: { times: 0 } }
    ),
    Charge: Pay.task("Charge", ({ payload, to }) => Effect.as(fail(payload), to.Paid()))
  })
  class Api extends HttpApi.make("Payments").add(Http.group(Pay, everything)) {}
  const routes = HttpApiBuilder.layer(Api).pipe(
    Layer.provide(Http.layer(Api, Pay)),
    Layer.provide(Layer.provide(Durable.layer(pay), MemoryJournal.layer))
  )
  return Effect.gen(function* () {
    const reasons: Record<string, string> = {}
    for (const id of ["declared", "unexpected", "not undone"]) {
      const path = `/Pay/${encodeURIComponent(id)}`
      const { body } = yield* send("POST", "/Pay?wait=45s", { id, input: id, unlessBlocked: true })
      assert.deepInclude(body, { status: "blocked", reason: "the application cannot continue the run" })
      yield* send("POST", `${path}/cancel`)
      reasons[id] = (yield* send("GET", `${path}?wait=45s`)).body.reason
      for (const { text } of [yield* send("GET", "/Pay"), yield* send("GET", path)])
        assert.notInclude(text, "billing-db")
      const events = yield* HttpClient.get(`${path}/events`)
      assert.notInclude(yield* events.text, "billing-db")
    }
    assert.deepStrictEqual(reasons, {
      declared: "interrupted",
      unexpected: "interrupted",
      "not undone":
        "CompensationFailed: Run 'not undone' of workflow 'Pay' could not be rolled back: the compensations of 'Reserve' failed"
    })
  }).pipe(Effect.provide(served(routes)))
})

describe("cross-origin requests", () => {
  const app = "https://app.shop.test"
  const forged = [
    { "sec-fetch-site": "cross-site" },
    { "sec-fetch-site": "same-site" },
    { origin: "https://evil.test" }
  ]

  it.live("a request from another site gets 403 when it tries to start, cancel or signal a run", () =>
    Effect.gen(function* () {
      yield* send("POST", "/orders", order)
      for (const headers of forged) {
        assert.strictEqual(
          summarizeError(yield* send("POST", "/orders", { ...order, id: "o-2" }, headers)),
          "403 Forbidden"
        )
        assert.strictEqual(
          summarizeError(yield* send("POST", "/orders/o-1/cancel", undefined, headers)),
          "403 Forbidden"
        )
        assert.strictEqual(
          summarizeError(yield* send("POST", "/orders/o-1/signals/call-off", undefined, headers)),
          "403 Forbidden"
        )
      }
      const { runs } = (yield* send("GET", "/orders")).body
      assert.deepStrictEqual(
        runs.map(({ id, status }: Record<string, string>) => [id, status]),
        [["o-1", "waiting"]]
      )
      assert.strictEqual(
        (yield* send("POST", "/orders", order, { "sec-fetch-site": "same-origin", origin: app })).status,
        202
      )
    }).pipe(Effect.provide(served(routes)))
  )

  it.live("a request is accepted as same-origin if its origin matches the `X-Forwarded-Host` set by a proxy", () =>
    Effect.gen(function* () {
      const headers = { origin: "http://shop.test:8080", "x-forwarded-host": "shop.test:8080" }
      assert.strictEqual((yield* send("POST", "/orders", order, headers)).status, 202)
    }).pipe(Effect.provide(served(routes)))
  )

  it.live("a cross-site request is accepted if its origin is listed in `allowedOrigins`", () =>
    Effect.gen(function* () {
      const headers = { "sec-fetch-site": "cross-site", origin: app }
      assert.strictEqual((yield* send("POST", "/orders", order, headers)).status, 202)
    }).pipe(Effect.provide(served(routesOver(MemoryJournal.layer, { allowedOrigins: [app] }))))
  )
})
