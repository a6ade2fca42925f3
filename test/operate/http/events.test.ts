/** Event stream of a run: a client that was cut off gets the rest, and nothing twice. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Option, Schema, Stream } from "effect"
import { HttpClient } from "effect/http"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { send, served } from "./shop.ts"

/** So often the connection is cut. Meanwhile a run makes eleven visits. */
const cuts = 40

class Count extends Workflow.define("Count")
  .signal("Go", Schema.Void)
  .state("Wait", Schema.Finite, ["Step", "Done"])
  .state("Step", Schema.Finite, ["Step", "Wait"])
  .exit("Done", Schema.Finite)
  .start("Wait") {}

const count = Count.implement({
  Wait: Count.wait("Wait", { Go: ({ payload, to }) => (payload < 10 * cuts ? to.Step(payload) : to.Done(payload)) }),
  Step: ({ payload, to }) => (payload % 10 === 9 ? to.Wait(payload + 1) : to.Step(payload + 1))
})

class Api extends HttpApi.make("Counting").add(Http.group(Count)) {}
const routes = HttpApiBuilder.layer(Api).pipe(
  Layer.provide(Http.layer(Api, Count)),
  Layer.provide(Layer.provide(Durable.layer(count), MemoryJournal.layer))
)

/** The ids of the events that arrive whole before the connection is cut, so many characters later. */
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

it.live("40 times", () =>
  Effect.gen(function* () {
    yield* send("POST", "/Count", { id: "c", input: 0 })
    const ids: Array<string> = []
    for (let cut = 0; cut < cuts; cut++) {
      // The visits that come meanwhile are longer than that.
      const listening = listen(ids.at(-1), 1 + ((cut * 397) % 800))
      const [heard] = yield* Effect.all([listening, send("POST", "/Count/c/signals/Go")], { concurrency: "unbounded" })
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
    // A browser would ask for ever.
    assert.strictEqual((yield* send("GET", "/Count/c/events", undefined, { "last-event-id": end })).status, 204)
  }).pipe(Effect.provide(served(routes)))
)
