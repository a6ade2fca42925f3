/** Tests schema refinements and computed defaults in HTTP requests and responses. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { HttpApi, HttpApiBuilder, HttpApiClient } from "effect/http-api"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { z } from "zod"
import { bookings, day, isOffered, offer } from "../../support/catalogue.ts"
import { everything } from "../../support/endpoints.ts"
import { send, served } from "./shop.ts"

it.live.each(bookings)(
  "a schema's refinements are checked for new requests, but not for data that is already stored (schema library: %s)",
  ([, Booking]) => {
    const W = Workflow.durable("W", { timeout: Infinity })
      .tag("on", z.string().refine(isOffered))
      .signal("Change", Booking, { reply: Booking })
      .state("A", Booking, ["B"])
      .exit("B", Booking)
      .start("A")
    const Api = HttpApi.make("Api").add(Http.group(W, { ...everything, path: "/w" }))
    const w = W.implement({
      A: W.wait("A", {
        Change: ({ signal, stay }) => {
          offer()
          return stay(signal)
        }
      }).after("1 day", ({ payload, to }) => to.B(payload))
    })
    const runs = Durable.layer(w, { tags: ({ input }) => ({ on: input.on.toISOString() }) })
    const routes = HttpApiBuilder.layer(Api).pipe(
      Layer.provide(Http.layer(Api, W)),
      Layer.provide(Layer.provide(runs, MemoryJournal.layer))
    )
    const on = day.toISOString()
    const refusal = { status: 400, body: { errors: [{ message: "is not offered" }] } }
    return Effect.gen(function* () {
      offer(day)
      const start = (id: string, more?: object) => send("POST", "/w", { id, input: { on, ...more } })
      const change = () => send("POST", "/w/a/signals/Change", { on })
      yield* start("a")
      const client = yield* HttpApiClient.make(Api)
      const first = yield* client.W.get({ params: { id: "a" } })
      expect(yield* start("a")).toMatchObject({ status: 202 })
      expect(yield* change()).toMatchObject({ status: 200, body: { on } })

      expect(yield* start("a")).toMatchObject({ status: 202, body: { input: { on }, tags: { on } } })
      expect(yield* client.W.get({ params: { id: "a" } })).toMatchObject({ input: "input" in first && first.input })
      expect((yield* client.W.list({ query: { "tag.on": on } })).runs).toHaveLength(1)
      expect(yield* start("a", { seats: 2 })).toMatchObject({ status: 409 })
      expect(yield* start("b")).toMatchObject(refusal)
      expect(yield* change()).toMatchObject(refusal)
      expect(yield* send("POST", "/w/a/retry", { state: "A", payload: { on } })).toMatchObject(refusal)
    }).pipe(Effect.provide(served(routes)))
  }
)
