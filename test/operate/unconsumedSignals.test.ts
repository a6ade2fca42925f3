/** Tests how operators see the signals that a run never consumed: over HTTP, in the dashboard and in the CLI. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger } from "effect"
import { HttpClient } from "effect/http"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import * as Durable from "sluice/durable"
import * as Http from "sluice/http"
import * as Page from "sluice/page"
import { make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { readUnconsumedSignals } from "../../src/durable/client/unconsumedSignals.ts"
import { formatUnconsumedSignals } from "../../src/operate/cli/describeRun.ts"
import { loadStoredGraph } from "../../src/operate/cli/storedGraphs.ts"
import { everything } from "../support/endpoints.ts"
import { invoices, sendJson } from "../support/invoices.ts"
import { send, served } from "./http/shop.ts"

const { Invoice, client, worker, workflow } = invoices(10)

it.live("the HTTP API, the dashboard and the CLI show a run's unconsumed signals, with secrets redacted", () =>
  Effect.gen(function* () {
    class Api extends HttpApi.make("Invoices").add(Http.group(Invoice, { ...everything, path: "/invoices" })) {}
    const journal = make()
    const routes = Layer.merge(
      Layer.provide(HttpApiBuilder.layer(Api), Http.layer(Api, Invoice)),
      Page.layer({ workflows: [workflow], authorize: () => true })
    )
    yield* Effect.provide(Durable.start(Invoice, [], { id: "i" }), client(journal))
    yield* sendJson(journal, "Close", null)
    yield* sendJson(journal, "Pay", 7)
    yield* sendJson(journal, "Card", { number: "4242 4242", until: "2026-12-31T00:00:00.000Z" })
    yield* sendJson(journal, "Unknown", "4242 4242")
    const runs = worker(journal)
    yield* Effect.gen(function* () {
      yield* Durable.wait(Invoice, "i")
      expect((yield* send("GET", "/invoices/i")).body).toMatchObject({
        leftOver: [
          { signal: "Pay", payload: 7, reason: "ended", at: expect.any(String) },
          { signal: "Card", payload: "<redacted>" },
          { signal: "Unknown", payload: "<redacted>" }
        ]
      })
      const page = yield* Effect.flatMap(HttpClient.get("/runs/Invoice/i"), ({ text }) => text)
      expect(page).toMatch(/Signals left over.*Pay.*7.*Card/s)
      expect(page).not.toContain("4242 4242")
    }).pipe(Effect.provide(Layer.provideMerge(served(Layer.provide(routes, runs)), runs)))
    const stored = (yield* loadStoredGraph(journal, "Invoice", 1))!
    const shown = yield* readUnconsumedSignals(journal, stored, (yield* journal.find("Invoice", "i"))!)
    expect(formatUnconsumedSignals(shown).map((line) => line.replace(/^ +\S+ +/, ""))).toEqual([
      "signal Pay left over  7  the run has ended",
      "signal Card left over  <redacted>  the run has ended",
      "signal Unknown left over  <redacted>  the run has ended"
    ])
  }).pipe(Effect.provide(Logger.layer([])))
)
