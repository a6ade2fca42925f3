/** The timeouts of an in-memory child, whose durable parent stores its steps in a journal that stalls. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, Down } from "../../../support/business.ts"
import { disturbJournal, done, giveUp, outcomeOf, playShop, Shop, startShop } from "./shop.ts"

class Basket extends Workflow.define("Basket")
  .failure(Down)
  .state("Pay", Schema.Void, ["Paid", "Late"])
  .exit("Paid", Schema.Void, { final: true })
  .exit("Late")
  .start("Pay") {}

it.live.each([
  ["a duration leaves out", 5000, "Done +a"],
  ["a date holds during", new Date(6000), "GaveUp"]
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
    const shop = Shop.implement({ Pay: Workflow.call(Basket, () => undefined, { Paid: done, Late: giveUp }) })
    yield* disturbJournal({ at: /^write run unfinished/ })
    yield* boot(Layer.provide(Durable.layer(shop), Workflow.layer(basket)))
    yield* Effect.delay(startShop(), 999)
    expect(yield* outcomeOf(bank)).toBe(outcome)
  })
)
