/**
 * Tests how operators see and handle a run that a failure has blocked: over HTTP, in the dashboard and with the CLI.
 */
import { dirname } from "node:path"
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger } from "effect"
import { HttpClient, HttpClientRequest } from "effect/http"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Http from "sluice/http"
import * as Page from "sluice/page"
import { newFile } from "../durable/files.ts"
import { makeShop, Order } from "../durable/worker/blockedRuns/orders.ts"
import { runHere } from "./cli/project.ts"
import { send, served } from "./http/shop.ts"

class Api extends HttpApi.make("Shop").add(
  Http.group(Order, { path: "/orders", endpoints: ["start", "get", "retry", "cancel"], showData: true })
) {}

const page = Effect.flatMap(HttpClient.get("/runs/Order/o"), ({ text }) => text)
const waited = Effect.map(send("GET", "/orders/o?wait=45s&unlessBlocked=true"), ({ body }) => body.status)

// The test skips one signal each from the dashboard, the CLI and the HTTP API.
it.live("an operator can skip a signal whose failing handler has blocked the run", () =>
  Effect.gen(function* () {
    const { calls, carrier, order } = makeShop()
    const filename = yield* newFile
    const command = (name: string) =>
      Effect.promise(() => runHere(dirname(filename), ["runs", name, "o", "--db", filename]))
    const routes = Layer.merge(
      Layer.provide(HttpApiBuilder.layer(Api), Http.layer(Api, Order)),
      Page.layer({ workflows: [order], authorize: () => true })
    )
    const runs = Layer.provide(Durable.layer(order), SqliteJournal.layer({ filename }))
    yield* Effect.gen(function* () {
      const started = yield* send("POST", "/orders", { id: "o", input: 40, wait: "45s", unlessBlocked: true })
      expect(started).toMatchObject({ status: 202, body: { status: "blocked", state: "Ship" } })
      expect((yield* send("GET", "/orders/o?wait=45s&unlessBlocked=true")).status).toBe(202)
      expect(started.text).not.toContain("carrier")
      for (const text of [yield* page, (yield* command("show")).stdout])
        expect(text).toMatch(/carrier is down.*orders\.ts/s)
      expect(yield* page).not.toContain("Skip the signal")
      expect((yield* command("skip-signal")).stderr).toContain("that the handler of a signal has blocked")
      expect((yield* send("POST", "/orders/o/retry?skipSignal=true")).status).toBe(409)

      carrier.isDown = false
      for (const payload of [-1, -2, -3, -4]) yield* Durable.signal(Order, "o", { signal: "Tip", payload })
      yield* send("POST", "/orders/o/retry")
      expect(yield* waited).toBe("blocked")
      expect(yield* page).toContain("without the signal Tip")
      yield* HttpClient.execute(
        HttpClientRequest.bodyUrlParams(HttpClientRequest.post("/runs/Order/o"), { do: "skip" })
      )
      expect(yield* waited).toBe("blocked")
      expect(yield* command("skip-signal")).toMatchObject({ code: 0 })
      expect(yield* waited).toBe("blocked")
      expect((yield* send("POST", "/orders/o/retry?skipSignal=true&ticket=7")).status).toBe(202)
      expect(yield* waited).toBe("blocked")

      yield* send("POST", "/orders/o/cancel")
      expect(yield* waited).toBe("cancelled")
      expect(yield* page).not.toContain('value="retry"')
      expect((yield* send("POST", "/orders/o/retry")).status).toBe(409)
      expect(calls).toEqual([
        "charge 0",
        "ship 1",
        "ship 1",
        "tip 2",
        "tip signal",
        "tip signal",
        "tip signal",
        "refund 0"
      ])
    }).pipe(Effect.provide(Layer.provideMerge(served(routes), runs)))
  }).pipe(Effect.provide(Logger.layer([])))
)
