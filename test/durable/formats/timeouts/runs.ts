/** A run with a `timeout` of one day, which starts ten days after it was created. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"

export class Offer extends Workflow.durable("Offer", { timeout: Infinity })
  .signal("Accept")
  .state("Wait", Schema.Void, ["Done"])
  .exit("Done")
  .start("Wait") {}

export const offers = Durable.layer(Offer.implement({ Wait: Offer.wait("Wait", { Accept: ({ to }) => to.Done() }) }))

export const leave = Effect.provide(
  Effect.suspend(() =>
    Durable.start(Offer, undefined, { id: "o", at: new Date(Date.now() + 10 * 86_400_000), timeout: "1 day" })
  ),
  offers
)
