/** Tests a run's event stream: a client that reconnects receives the events that it missed, and no duplicates. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Option, Schema, Stream } from "effect"
import { HttpClient } from "effect/http"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { everything } from "../../support/endpoints.ts"
import { send, served } from "./shop.ts"

/** How many times the connection is cut. The run takes eleven steps for each cut. */
const cuts = 40

class Count extends Workflow.durable("Count", { timeout: Infinity })
  .signal("Go", Schema.Void)
  .state("Wait", Schema.Finite, ["Step", "Done"])
  .state("Step", Schema.Finite, ["Step", "Wait"])
  .exit("Done", Schema.Finite)
  .start("Wait") {}

const count = Count.implement({
  Wait: Count.wait("Wait", { Go: ({ payload, to }) => (payload < 10 * cuts ? to.Step(payload) : to.Done(payload)) }),
  Step: ({ payload, to }) => (payload % 10 === 9 ? to.Wait(payload + 1) : to.Step(payload + 1))
})

class Api extends HttpApi.make("Counting").add(Http.group(Count, everything)) {}
const routes = HttpApiBuilder.layer(Api).pipe(
  Layer.provide(Http.layer(Api, Count)),
  Layer.provide(Layer.provide(Durable.layer(count), MemoryJournal.layer))
)

/**
 * Reads the stream, cuts the connection after `characters` characters, and returns the ids of the events that arrived
 * complete.
 */
const listen = (last: string | undefined, characters: number) =>
  Effect.gen(function* () {
    const headers = last === undefined ? {} : { "last-event-id": last }
    const { stream } = yield* HttpClient.get("/Count/c/events", { headers })
    const text = stream.pipe(
      Stream.decodeText,
      Stream.scan(
        () => "",
        (before, chunk) => before + chunk
      ),
      Stream.takeUntil(({ length }) => length >= characters),
      Stream.runLast
    )
    const arrived = Option.getOrElse(yield* text, () => "").slice(0, characters)
    const whole = arrived.slice(0, arrived.lastIndexOf("\n\n") + 1)
    return [...whole.matchAll(/^id: (.*)$/gm)].map(([, id]) => id!)
  })

it.live(
  "a client that is disconnected 40 times and resumes with `Last-Event-ID` receives every event exactly once",
  () =>
    Effect.gen(function* () {
      yield* send("POST", "/Count", { id: "c", input: 0 })
      const ids: Array<string> = []
      for (let cut = 0; cut < cuts; cut++) {
        // The events of eleven steps are longer than this limit, so the stream is always cut short.
        const listening = listen(ids.at(-1), 1 + ((cut * 397) % 800))
        const [heard] = yield* Effect.all([listening, send("POST", "/Count/c/signals/Go")], {
          concurrency: "unbounded"
        })
        ids.push(...heard)
      }
      assert.isBelow(ids.length, 11 * cuts)
      yield* send("POST", "/Count/c/signals/Go")
      ids.push(...(yield* listen(ids.at(-1), Number.POSITIVE_INFINITY)))
      const end = ids.pop()!
      assert.match(end, new RegExp(`^${11 * cuts + 1}\\.\\d+$`))
      assert.deepStrictEqual(
        ids,
        Array.from({ length: 11 * cuts + 2 }, (_, seq) => String(seq))
      )
      // Without a 204, a browser would keep reconnecting forever.
      assert.strictEqual((yield* send("GET", "/Count/c/events", undefined, { "last-event-id": end })).status, 204)
    }).pipe(Effect.provide(served(routes)))
)
