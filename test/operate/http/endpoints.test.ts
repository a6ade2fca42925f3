/** Calls every HTTP endpoint, both through the typed client and with raw requests. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Redacted, Stream } from "effect"
import { HttpRouter, HttpServer } from "effect/http"
import { card, client, routes, send, served, soldOut } from "./shop.ts"

const input = { item: "lamp", card: Redacted.make(card) }
const params = { id: "o/1" }

describe("the typed client", () => {
  it.live("the client can start a run, signal it, and read its outcome, history and events", () =>
    Effect.gen(function* () {
      const orders = yield* client
      const started = yield* orders.start({ payload: { id: "o/1", input } })
      assert.strictEqual(started.state === "Approve" ? started.payload.receipt : started.status, "for lamp")
      assert.deepStrictEqual(started.waitsFor, ["Approval", "call off"])
      assert.deepStrictEqual(yield* orders.get({ params }), started)

      yield* orders.signalApproval({ params, payload: { by: "Ada" } })
      const ended = yield* orders.start({ payload: { id: "o/1", input, wait: "60s" } })
      assert.strictEqual(ended.status, "done")
      assert.deepStrictEqual(ended.outcome, { _tag: "Shipped", payload: { by: "Ada" } })

      const path = yield* orders.history({ params, query: { from: 1 } })
      assert.deepStrictEqual(
        path.map(({ seq, state }) => [seq, state]),
        [
          [1, "Approve"],
          [2, "Shipped"]
        ]
      )
      const visit = yield* orders.visit({ params: { id: "o/1", seq: 2 } })
      assert.deepStrictEqual(visit.state === "Shipped" ? visit.payload : undefined, { by: "Ada" })
      const events = yield* Stream.runCollect(yield* orders.events({ params, query: { from: 1 } }))
      assert.deepStrictEqual(
        events.map(({ data, event }) => [event, data.state]),
        [
          ["visit", "Approve"],
          ["visit", "Shipped"],
          ["ended", "Shipped"]
        ]
      )
    }).pipe(Effect.provide(served(routes)))
  )

  it.live("the `retry` endpoint can send a blocked run straight to a terminal state that the client chooses", () =>
    Effect.gen(function* () {
      const orders = yield* client
      soldOut.add("lamp")
      yield* orders.start({ payload: { id: "o/1", input, wait: "60s", unlessBlocked: true } })
      soldOut.delete("lamp")
      yield* orders.retry({ params, payload: { state: "Shipped", payload: { by: "Ada" } } })
      const { outcome } = yield* orders.start({ payload: { id: "o/1", input, wait: "60s" } })
      assert.deepStrictEqual(outcome, { _tag: "Shipped", payload: { by: "Ada" } })
    }).pipe(Effect.provide(served(routes)))
  )

  it.live(
    "the client can list, cancel and retry runs, and fails with the same typed errors as the `Durable` functions",
    () =>
      Effect.gen(function* () {
        const orders = yield* client
        soldOut.add("lamp")
        const settled = orders.start({ payload: { id: "lamp", input, wait: "60s", unlessBlocked: true } })
        assert.strictEqual((yield* settled).status, "blocked")
        yield* orders.retry({ params: { id: "lamp" }, payload: undefined })
        assert.strictEqual((yield* settled).status, "blocked")
        soldOut.delete("lamp")
        yield* orders.retry({ params: { id: "lamp" }, payload: { state: "Approve", payload: { receipt: "by hand" } } })
        const visits = yield* orders.history({ params: { id: "lamp" }, query: {} })
        assert.deepInclude(visits.at(-1), { state: "Approve", payload: { receipt: "by hand" } })
        for (const item of ["desk", "door"]) yield* orders.start({ payload: { id: item, input: { ...input, item } } })

        const first = yield* orders.list({ query: { "tag.customer": "d", limit: 1 } })
        const rest = yield* orders.list({ query: { "tag.customer": "d", limit: 1, after: first.next! } })
        assert.deepStrictEqual(
          [...first.runs, ...rest.runs].map(({ id }) => id),
          ["door", "desk"]
        )
        assert.isUndefined(rest.next)
        yield* orders.cancel({ params: { id: "desk" } })
        yield* orders.start({ payload: { id: "desk", input: { ...input, item: "desk" }, wait: "60s" } })
        const cancelled = yield* orders.list({ query: { status: ["cancelled", "failed"], idPrefix: "d" } })
        assert.deepStrictEqual(
          cancelled.runs.map(({ id, state }) => [id, state]),
          [["desk", "Approve"]]
        )

        const late = yield* Effect.flip(orders.cancel({ params: { id: "desk" } }))
        assert.deepInclude(late, { _tag: "RunNotReady", runId: "desk", status: "cancelled" })
        const none = yield* Effect.flip(orders.get({ params: { id: "none" } }))
        assert.deepInclude(none, { _tag: "RunNotFound", workflow: "Order", runId: "none" })
        const other = yield* Effect.flip(orders.start({ payload: { id: "door", input } }))
        assert.deepInclude(other, { _tag: "RunIdInUse", runId: "door" })
      }).pipe(Effect.provide(served(routes)))
  )
})

describe("raw HTTP requests", () => {
  const body = { input: { item: "lamp", card } }

  it.live("two start requests create a single run if they have the same `Idempotency-Key` header", () =>
    Effect.gen(function* () {
      const key = { "idempotency-key": '"k-1"' }
      const first = yield* send("POST", "/orders", body, key)
      const second = yield* send("POST", "/orders?wait=0s", body, key)
      assert.deepStrictEqual([first.status, second.status], [202, 202])
      assert.strictEqual(first.headers.location, "/orders/k-1")
      assert.deepStrictEqual(second.body, first.body)
      assert.deepStrictEqual((yield* send("GET", first.headers.location!)).body, first.body)
      assert.lengthOf((yield* send("GET", "/orders?status=waiting&status=running&state=Approve")).body.runs, 1)

      const approval = yield* send("POST", "/orders/k-1/signals/Approval", { by: "Ada" }, key)
      assert.deepStrictEqual([approval.status, approval.text], [202, ""])
      const ended = yield* send("POST", "/orders?wait=60s", body, key)
      assert.deepStrictEqual([ended.status, ended.body.status, ended.body.payload], [200, "done", { by: "Ada" }])
      assert.isUndefined(ended.headers.location)
    }).pipe(Effect.provide(served(routes)))
  )

  // The signal's name contains a space, which becomes a hyphen in the path.
  it.live("a signal without a payload can be sent without a request body", () =>
    Effect.gen(function* () {
      yield* send("POST", "/orders", { ...body, id: "o-1" })
      assert.strictEqual((yield* send("POST", "/orders/o-1/signals/call-off")).status, 202)
      const ended = yield* send("POST", "/orders", { ...body, id: "o-1", wait: "60s" })
      assert.deepStrictEqual([ended.body.status, ended.body.state, ended.body.payload], ["undone", "CalledOff", null])
    }).pipe(Effect.provide(served(routes)))
  )

  it.live("responses never contain secrets, and large payloads are left out of run lists and histories", () =>
    Effect.gen(function* () {
      const item = "x".repeat(3000)
      const answers = [
        yield* send("POST", "/orders", { id: "o-1", input: { item, card } }),
        yield* send("GET", "/orders/o-1"),
        yield* send("GET", "/orders/o-1/history/0")
      ]
      yield* send("POST", "/orders/o-1/signals/Approval", { by: "Ada" })
      yield* send("POST", "/orders", { id: "o-1", input: { item, card }, wait: "60s" })
      const among = [
        yield* send("GET", "/orders"),
        yield* send("GET", "/orders/o-1/history"),
        yield* send("GET", "/openapi.json")
      ]
      for (const { status, text } of [...answers, ...among]) {
        assert.isBelow(status, 300)
        assert.notInclude(text, card)
      }
      for (const { text } of answers) assert.include(text, item)
      for (const { text } of among) assert.notInclude(text, item)
      assert.deepStrictEqual(answers[2]!.body.payload, { item, card: "<redacted>" })
      assert.deepStrictEqual(
        among[1]!.body.map((visit: object) => "payload" in visit),
        [false, false, true]
      )
    }).pipe(Effect.provide(served(routes)))
  )
})

it.live("the API can start and return runs when it is served as a Fetch-style web handler", () =>
  Effect.acquireUseRelease(
    Effect.sync(() =>
      HttpRouter.toWebHandler(Layer.provide(routes, HttpServer.layerServices), { disableLogger: true })
    ),
    ({ handler }) =>
      Effect.promise(async () => {
        const headers = { "content-type": "application/json" }
        const body = JSON.stringify({ id: "o-1", input: { item: "lamp", card } })
        const started = await handler(new Request("https://shop.test/orders", { method: "POST", headers, body }))
        assert.strictEqual(started.status, 202)
        const run = await handler(new Request(new URL(started.headers.get("location")!, "https://shop.test")))
        assert.deepStrictEqual(await run.json(), await started.json())
        assert.strictEqual((await handler(new Request("https://shop.test/orders/o-2"))).status, 404)
      }),
    ({ dispose }) => Effect.promise(dispose)
  )
)
