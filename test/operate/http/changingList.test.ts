import { expect, it } from "@effect/vitest"
import { Context, Effect, Layer } from "effect"
import { HttpApiBuilder } from "effect/http-api"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Http from "sluice/http"
import { newFile } from "../../durable/files.ts"
import { newRun } from "../../durable/journal/journal.ts"
import { Api, client, Order, served } from "./shop.ts"

it.live("a page stays full and keeps its `next` if a run stops matching while the page is read", () =>
  Effect.gen(function* () {
    const inner = Context.get(yield* Layer.build(SqliteJournal.layer({ filename: yield* newFile })), Durable.Journal)
    yield* inner.own(() => {})
    for (let key = 1; key <= 60; key++) yield* inner.create(newRun(`${key}`, { place: "Charge" }))
    const next = { place: "Approve", payload: "1", at: 2, version: 1 }
    const move = yield* Effect.cached(Effect.suspend(() => inner.commit({ run: 25, seq: 0, next })))
    // The list asks for workers once it has loaded its first runs.
    const journal = Layer.succeed(Durable.Journal, { ...inner, hasWorkers: Effect.as(move, true) })
    const routes = HttpApiBuilder.layer(Api).pipe(
      Layer.provide(Http.layer(Api, Order)),
      Layer.provide(Durable.client(Order, { tags: () => ({ customer: "Ada" }) })),
      Layer.provide(journal)
    )

    const listing = Effect.flatMap(client, (orders) => orders.list({ query: { state: "Charge", limit: 40 } }))
    const page = yield* Effect.provide(listing, served(routes))

    expect(page.next).toBe("key-20")
    expect(page.runs.map(({ id }) => id)).toEqual(
      Array.from({ length: 41 }, (_, n) => `${60 - n}`).filter((id) => id !== "25")
    )
  })
)
