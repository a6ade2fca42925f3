/** A wait has both a timeout and a later timer, and no process is running when either becomes due. */
import { assert, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { minute, Office, options } from "../office.ts"

class Offer extends Workflow.durable("Offer", { timeout: Infinity })
  .signal("Accept")
  .signal("Cancel")
  .state("Open", Schema.Void, ["Closed", "Charged"])
  .exit("Closed")
  .exit("Charged")
  .start("Open") {}

// No worker is running when the wait times out or when the signal is sent.
it.effect("a late signal does not interrupt the `catch` handler of a timed-out wait", () =>
  Effect.gen(function* () {
    const office = new Office()
    const offer = Offer.implement({
      Open: Offer.wait("Open", { Accept: ({ to }) => to.Closed() })
        .after("20 minutes", ({ to }) => to.Closed())
        .timeout("10 minutes")
        .catch((c) =>
          office.bank.pay("fee", c).pipe(Effect.andThen(Effect.sleep("1 second")), Effect.as(c.to.Charged()))
        )
        .on({ Cancel: ({ to }) => to.Closed() })
    })
    const layer = Durable.layer(offer, options)
    yield* office.process(layer, Durable.start(Offer, undefined, { id: "o" }))
    yield* TestClock.adjust("25 minutes")
    yield* office.process(Durable.client(Offer), Durable.signal(Offer, "o", { signal: "Cancel" }))
    const run = yield* office.process(layer, Effect.andThen(minute, Durable.get(Offer, "o")))
    assert.strictEqual(run.state, "Charged")
    office.bank.check("fee")
  })
)
