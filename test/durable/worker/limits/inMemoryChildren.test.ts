/** The timeouts of an in-memory child, whose durable parent stores its steps in a journal that stalls. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { disturbJournal, playShop } from "./shop.ts"

class Checkout extends Workflow.define("Checkout")
  .failure(Schema.Unknown)
  .state("Call", Schema.Void, ["Paid", "Late"])
  .exit("Paid")
  .exit("Late")
  .start("Call") {}

class Basket extends Workflow.define("Basket")
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Paid", "Late"])
  .exit("Paid", Schema.Void, { final: true })
  .exit("Late")
  .start("Pay") {}

it.live.each([
  ["a duration leaves out", 5000, "Paid +a"],
  ["a date holds during", new Date(6000), "Late"]
] as const)("in the `.timeout` of an in-memory child, %s a stall of the journal", ([, limit, outcome]) =>
  playShop(function* ({ bank }) {
    // The parent records that the item is unfinished before the item may start, and that write stalls.
    const basket = Basket.implement({
      Pay: Basket.forEach(
        "Pay",
        () => ["a"],
        ({ item, run }) => bank.pay(item, run)
      )
        .journal(Schema.String)
        .compensate(bank.refund, { unfinished: bank.refund })
        .join(Join.all, ({ to }) => to.Paid())
        .timeout(() => limit)
        .catch(({ to }) => to.Late())
    })
    const checkout = Checkout.implement({
      Call: Workflow.call(Basket, () => undefined, { Paid: ({ to }) => to.Paid(), Late: ({ to }) => to.Late() })
    })
    yield* disturbJournal({ at: /^write run unfinished/ })
    const workers = Layer.provide(Durable.layer(checkout), Workflow.layer(basket))
    const { _tag } = yield* Effect.provide(Effect.delay(Checkout.run(), 999), workers)
    expect([_tag, ...bank.statement].join(" ")).toBe(outcome)
  })
)
