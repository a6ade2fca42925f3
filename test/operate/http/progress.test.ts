/** HTTP clients can see a run's progress events and its store. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Redacted } from "effect"
import { HttpApi, HttpApiBuilder, HttpApiClient } from "effect/http-api"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { Import, importing } from "../../durable/importing.ts"
import { everything } from "../../support/endpoints.ts"
import { send, served } from "./shop.ts"

class Api extends HttpApi.make("Imports").add(Http.group(Import, { ...everything, path: "/imports" })) {}

const routes = HttpApiBuilder.layer(Api).pipe(
  Layer.provide(Http.layer(Api, Import)),
  Layer.provide(Durable.layer(importing)),
  Layer.provide(MemoryJournal.layer)
)

it.live("the response for a single run includes its latest events and store values, with secrets redacted", () =>
  Effect.gen(function* () {
    yield* send("POST", "/imports", { id: "i-1", input: 2 })
    const { body, status } = yield* send("GET", "/imports/i-1?until=Check&wait=60s")
    assert.strictEqual(status, 200)
    assert.deepStrictEqual(body.events, { Progress: 2, Session: "<redacted>" })
    assert.deepStrictEqual(body.store, { rows: 2, key: "<redacted>" })
    const { runs } = (yield* send("GET", "/imports")).body
    assert.doesNotHaveAnyKeys(runs[0], ["events", "store", "payload"])

    const client = yield* HttpApiClient.make(Api)
    const { events, store } = yield* client.Import.get({ params: { id: "i-1" } })
    assert.deepStrictEqual([events.Progress, store.rows], [2, 2])
    assert.throws(() => Redacted.value(events.Session!))
  }).pipe(Effect.provide(served(routes)))
)
