import { expect, it } from "@effect/vitest"
import { Clock, Duration, Effect, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { passing } from "../../support/processes.ts"

class Offer extends Workflow.define("Offer")
  .signal("Accept")
  .state("Reserve", Schema.Void, ["Wait"])
  .state("Wait", Schema.Void, ["Done"])
  .exit("Done")
  .start("Reserve") {}

const offer = Offer.implement({
  Reserve: ({ to }) => to.Wait(),
  Wait: Offer.wait("Wait", { Accept: ({ to }) => to.Done() })
})

const services = [Layer.provide(Durable.layer(offer), MemoryJournal.layer), Logger.layer([])] as const
const hour = 3_600_000

it.live.each([
  { how: "a plain retry", options: {} },
  { how: "a retry with `from`", options: { from: { Reserve: undefined } } },
  { how: "a retry with `visit`", options: { visit: 0 } },
  { how: "a retry after a delayed start", options: {}, at: new Date(24 * hour) }
])("a timed-out run gets its full timeout again on every retry (kind of retry: $how)", ({ at, options }) =>
  Effect.gen(function* () {
    yield* Durable.start(Offer, undefined, { id: "o", at, timeout: "1 hour" })
    yield* Effect.exit(Durable.wait(Offer, "o"))
    for (let round = 0; round < 3; round++) {
      yield* Effect.delay(Durable.retry(Offer, "o", options), "5 hours")
      const retriedAt = yield* Clock.currentTimeMillis
      const error = yield* Effect.flip(Durable.wait(Offer, "o"))
      expect((yield* Clock.currentTimeMillis) - retriedAt).toBe(hour)
      expect(error).toMatchObject({ _tag: "RunTimeout", duration: Duration.millis(hour) })
    }
  }).pipe(Effect.provide([...services]), passing)
)
