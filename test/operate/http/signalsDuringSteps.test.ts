/** Tests signals that are sent to a run while one of its steps is still executing. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema } from "effect"
import { HttpClient } from "effect/http"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { everything } from "../../support/endpoints.ts"
import { Parcel, parcel } from "../../support/parcel.ts"
import { send, served } from "./shop.ts"

class Api extends HttpApi.make("Parcels").add(Http.group(Parcel, { ...everything, path: "/parcels" })) {}

const routes = HttpApiBuilder.layer(Api).pipe(
  Layer.provide(Http.layer(Api, Parcel)),
  Layer.provide(Layer.provide(Durable.layer(parcel), MemoryJournal.layer))
)

it.live("a run accepts signals over HTTP while one of its steps is executing", () =>
  Effect.gen(function* () {
    const started = yield* send("POST", "/parcels", { id: "p", input: "book", wait: "0s" })
    assert.deepInclude(started, { status: 202 })
    const running = yield* Effect.repeat(send("GET", "/parcels/p"), {
      until: ({ body }) => body.waitsFor.length > 0,
      schedule: Schedule.spaced("10 millis")
    }).pipe(Effect.timeout("1 minute"))
    assert.deepInclude(running.body, { status: "running", state: "Pack", waitsFor: ["Move", "Cancel"] })
    assert.strictEqual((yield* send("POST", "/parcels/p/signals/Move", { to: "" })).status, 400)
    assert.strictEqual((yield* send("POST", "/parcels/p/signals/Move", { to: "Rome" })).status, 202)

    const [waited, events, cancelled] = yield* Effect.all(
      [
        send("GET", "/parcels/p?wait=45s"),
        // The event stream ends when the run does.
        Effect.flatMap(HttpClient.get("/parcels/p/events"), ({ text }) => text),
        send("POST", "/parcels/p/signals/Cancel", { why: "late" })
      ],
      { concurrency: "unbounded" }
    )
    assert.deepInclude(waited.body, { status: "done", outcome: { _tag: "Cancelled", payload: "late" }, waitsFor: [] })
    assert.match(events, /event: visit\n.*"Pack"[\s\S]*event: visit\n.*"Cancelled"[\s\S]*event: ended\n/)
    assert.deepInclude(cancelled, { status: 200, body: "not sent to Rome" })
    assert.strictEqual((yield* send("POST", "/parcels/p/signals/Cancel", { why: "late" })).status, 409)
  }).pipe(Effect.provide(served(routes)))
)

class Release extends Workflow.durable("Release", { timeout: Infinity })
  .failure(Schema.Unknown)
  .signal("Signed", Schema.Void)
  .state("Gather", Schema.Void, ["Out"])
  .exit("Out")
  .start("Gather") {}

const release = Release.implement({
  Gather: Release.split("Gather", { tested: () => Effect.never, signed: Workflow.signal("Signed") }).join(
    Join.any,
    ({ to }) => to.Out()
  )
})

it.live("`waitsFor` lists the signal that one branch waits for while another branch is still executing", () =>
  Effect.gen(function* () {
    yield* Durable.start(Release, undefined, { id: "r" })
    const { status, waitsFor } = yield* Effect.repeat(Durable.get(Release, "r"), {
      until: ({ waitsFor }) => waitsFor.length > 0,
      schedule: Schedule.spaced("10 millis")
    }).pipe(Effect.timeout("1 minute"))
    assert.deepStrictEqual([status, waitsFor], ["running", ["Signed"]])
    yield* Release.signal("r", "Signed")
    assert.deepStrictEqual(yield* Durable.wait(Release, "r"), { _tag: "Out", payload: undefined })
  }).pipe(Effect.provide(Layer.provide(Durable.layer(release), MemoryJournal.layer)))
)
