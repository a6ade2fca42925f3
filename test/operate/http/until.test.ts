/** Plain HTTP clients can wait for a run to reach a state. */
import { assert, it } from "@effect/vitest"
import { Effect, Fiber, Layer } from "effect"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { Order, order } from "../../durable/client/packing.ts"
import { everything } from "../../support/endpoints.ts"
import { send, served } from "./shop.ts"

class Api extends HttpApi.make("Shop").add(Http.group(Order, { ...everything, path: "/orders" })) {}

const routes = HttpApiBuilder.layer(Api).pipe(
  Layer.provide(Http.layer(Api, Order)),
  Layer.provide(Durable.layer(order)),
  Layer.provide(MemoryJournal.layer)
)

it.live(
  "a request with `?until=` returns 200 once the run has reached the state, or 202 if the wait expires first",
  () =>
    Effect.gen(function* () {
      const get = (id: string, query: string) =>
        Effect.map(send("GET", `/orders/${id}?${query}`), ({ body, status }) => [status, body.state])
      yield* send("POST", "/orders", { id: "o-1", input: 3 })
      assert.deepStrictEqual(yield* get("o-1", "until=Send&wait=60s"), [200, "Send"])
      assert.deepStrictEqual(yield* get("o-1", "until=Pack"), [200, "Send"])
      assert.deepStrictEqual(yield* get("o-1", "until=Deliver"), [202, "Send"])
      assert.deepStrictEqual(yield* get("o-1", "until=Deliver&wait=1s"), [202, "Send"])
      assert.deepStrictEqual(yield* get("o-1", "wait=1s"), [202, "Send"])
      assert.deepStrictEqual(yield* get("o-1", ""), [200, "Send"])
      const delivered = yield* Effect.forkChild(get("o-1", "until=Deliver&wait=60s"), { startImmediately: true })
      yield* send("POST", "/orders/o-1/signals/Go")
      assert.strictEqual((yield* Fiber.join(delivered))[0], 200)

      yield* send("POST", "/orders", { id: "o-2", input: 0, wait: "60s" })
      assert.deepStrictEqual(yield* get("o-2", "until=Pack&wait=60s"), [200, "Declined"])
      assert.deepStrictEqual(yield* get("o-2", "wait=60s"), [200, "Declined"])
      assert.strictEqual((yield* send("GET", "/orders/none?until=Pack&wait=60s")).status, 404)

      const { body, status } = yield* send("GET", "/orders/o-1?until=Pakc")
      assert.deepStrictEqual(
        [status, body.errors],
        [400, [{ message: 'Expected "Charge" | "Pack" | "Send" | "Deliver"', path: ["query", "until"] }]]
      )
    }).pipe(Effect.provide(served(routes)))
)
