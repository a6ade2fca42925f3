/** The server must respond before a reverse proxy times out, which by default happens after one minute. */
import { assert, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Stream } from "effect"
import { HttpRouter, HttpServer, HttpServerRequest } from "effect/http"
import { TestClock } from "effect/testing"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { patientClock } from "../../support/processes.ts"
import { card, routesOver } from "./shop.ts"

/** Returns a function that sends a request directly to the shop's API, so that the test clock applies. */
const shopOver = (journal: Layer.Layer<Durable.Journal>) =>
  Effect.map(HttpRouter.toHttpEffect(Layer.provide(routesOver(journal), HttpServer.layerServices)), (app) => {
    const headers = { "content-type": "application/json" }
    return (path: string, body?: unknown) => {
      const init = body === undefined ? { headers } : { headers, method: "POST", body: JSON.stringify(body) }
      const request = HttpServerRequest.fromWeb(new Request(`http://shop.test${path}`, init))
      return Effect.provideService(app, HttpServerRequest.HttpServerRequest, request)
    }
  })

const shop = shopOver(MemoryJournal.layer)

const order = { id: "o-1", input: { item: "lamp", card } }

/**
 * Advances the test clock by a second. It first yields to the event loop, because reading a body takes real event loop
 * turns.
 */
const second = Effect.andThen(
  Effect.promise(() => new Promise(setImmediate)),
  TestClock.adjust("1 second")
)

it.effect(
  "a request with `wait=60s` for an unfinished run is answered within 50 seconds, before a proxy would time out",
  () =>
    Effect.gen(function* () {
      const send = yield* shop
      for (const waiting of [send("/orders", { ...order, wait: "60s" }), send("/orders/o-1?wait=60s")]) {
        const answer = yield* Effect.forkChild(waiting)
        let seconds = 0
        for (; answer.pollUnsafe() === undefined; seconds++) yield* second
        assert.isAbove(seconds, 40)
        assert.isBelow(seconds, 50)
        assert.isBelow((yield* Fiber.join(answer)).status, 300)
      }
      const ended = yield* Effect.forkChild(send("/orders/o-1?wait=60s&more=1"))
      yield* second
      assert.isUndefined(ended.pollUnsafe())
      yield* send("/orders/o-1/signals/Approval", { by: "Ada" })
      assert.strictEqual((yield* Fiber.join(ended)).status, 200)
    }).pipe(Effect.provide(patientClock))
)

it.effect("the event stream disables proxy buffering and sends a heartbeat at least every 30 seconds", () =>
  Effect.gen(function* () {
    const send = yield* shop
    yield* send("/orders", order)
    const { body, headers } = yield* send("/orders/o-1/events")
    assert.deepInclude(headers, { "x-accel-buffering": "no", "cache-control": "no-store, no-transform" })
    assert(body._tag === "Stream")
    let silent = 0
    yield* Effect.forkChild(Stream.runForEach(body.stream, () => Effect.sync(() => (silent = 0))))
    for (let seconds = 0; seconds < 180; seconds++) {
      yield* second
      assert.isBelow(++silent, 30)
    }
  }).pipe(Effect.provide(patientClock))
)

it.effect(
  "the event stream stays open while the journal is unavailable, and delivers events once the journal is back",
  () => {
    const journal = make()
    const unavailable = new Durable.JournalUnavailable({ reason: "restarting" })
    let isAway = false
    const find: typeof journal.find = (...run) => (isAway ? Effect.fail(unavailable) : journal.find(...run))
    return Effect.gen(function* () {
      const send = yield* shopOver(Layer.succeed(Durable.Journal, { ...journal, find }))
      yield* send("/orders", order)
      isAway = true
      const { body, status } = yield* send("/orders/o-1/events")
      assert.strictEqual(status, 200)
      assert(body._tag === "Stream")
      const texts = Stream.decodeText(body.stream)
      const heard = yield* Effect.forkChild(
        Stream.runHead(Stream.filter(texts, (text) => text.includes("event: visit")))
      )
      yield* second
      assert.isUndefined(heard.pollUnsafe())
      isAway = false
      for (let seconds = 0; heard.pollUnsafe() === undefined && seconds < 60; seconds++) yield* second
      assert.isDefined(heard.pollUnsafe())
    }).pipe(Effect.provide(patientClock))
  }
)
