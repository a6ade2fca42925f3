/** A child whose branch has timed out does not keep a tag's slot from the runs that are queued behind it. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot } from "../../../support/business.ts"
import { Cart, done, line, playFamily, resultOf, Sale, salesOf } from "./family.ts"

const limits = { concurrency: { concurrency: 1 }, rate: { rate: { limit: 10, window: "1 second" } } } as const

/** A cart buys from one shop twice in a row. The first purchase needs 15 seconds, but has only ten. */
const shopping = (bank: Bank, limit: keyof typeof limits, seller: "the child" | "a grandchild") => {
  class Purchase extends Workflow.durable("Purchase", { timeout: "1 hour" })
    .tag("shop", Schema.String, limits[limit])
    .state("Begin", Schema.String, ["Charge", "Delegate"])
    .state("Charge", Schema.String, ["Ship"])
    .state("Ship", Schema.String, ["Bought"])
    .state("Delegate", Schema.String, ["Bought"])
    .exit("Bought")
    .start("Begin") {}
  const secondsOf = (name: string): number => (name === "a" ? 15 : 1)
  const purchase = Purchase.implement({
    Begin: ({ payload, to }) => (seller === "the child" ? to.Charge(payload) : to.Delegate(payload)),
    Charge: Purchase.task("Charge", ({ payload, run, to }) =>
      Effect.as(bank.pay(payload, run), to.Ship.after(secondsOf(payload) * 1000, payload))
    ).undo(bank.refund),
    Ship: ({ payload, run, to }) => Effect.as(bank.pay(`parcel ${payload}`, run), to.Bought()),
    Delegate: Purchase.task(
      "Delegate",
      Workflow.call(Sale, ({ payload }) => line(payload, secondsOf(payload)), {
        Shipped: ({ to }) => to.Bought(),
        Closed: ({ to }) => to.Bought()
      })
    )
  })
  const Buy = Cart.forEach(
    "Buy",
    ({ payload }) => payload,
    Workflow.call(Purchase, ({ item }) => item.name),
    { name: ({ item }) => item.name, concurrency: 1 }
  )
    .policy((call) => call.timeout(10_000))
    .join(Join.allSettled, done)
  const purchases = Layer.provide(Durable.layer(purchase, { tags: () => ({ shop: "north" }) }), salesOf(bank))
  return Layer.provide(Durable.layer(Cart.implement({ Buy })), purchases)
}

const sellers = ["the child", "a grandchild"] as const

it.live.each(sellers)("the next child gets the slot in time if %s does the work", (seller) =>
  playFamily(function* ({ bank }) {
    yield* boot(shopping(bank, "concurrency", seller))
    yield* Durable.start(Cart, [line("a"), line("b")], { id: "c" })
    const result = yield* resultOf(bank)
    expect(result).toEqual(["Done", "b", "parcel b"])
  })
)

it.live.each(sellers)("a rate has no slots, so %s stops at the timeout", (seller) =>
  playFamily(function* ({ bank }) {
    bank.slow.set("b", 8000)
    yield* boot(shopping(bank, "rate", seller))
    yield* Durable.start(Cart, [line("a"), line("b")], { id: "c" })
    expect(yield* resultOf(bank)).toEqual(["Done", "b", "parcel b"])
  })
)
