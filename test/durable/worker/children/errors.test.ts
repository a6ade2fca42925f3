import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { minute, Office, options } from "../office.ts"

const define = <const Name extends string>(name: Name) =>
  Workflow.define(name).failure(Rejected).state("Pay", Schema.Int, ["Done"]).exit("Done").start("Pay")
class Card extends define("Card") {}
class Order extends define("Order") {}
class Declined extends Error {}

// The child executes in the same process as its parent.
it.effect("a retry's `while` predicate receives the same error that a child workflow threw", () =>
  Effect.gen(function* () {
    let charges = 0
    const card = Card.implement({
      Pay: async ({ payload, to }) => {
        charges++
        if (payload === 0) return to.Done()
        throw new Declined("no funds")
      }
    })
    const Pay = Order.forEach(
      "Pay",
      () => [1],
      Workflow.call(Card, ({ item }) => item)
    )
      .policy((item) => item.retry({ times: 3, while: ({ cause }) => !(cause instanceof Declined) }))
      .join(Join.allSettled, ({ to }) => to.Done())
    const layer = Layer.provide(Durable.layer(Order.implement({ Pay }), options), Durable.layer(card, options))
    const steps = Effect.all([Durable.start(Order, 1, { id: "o" }), minute, Durable.get(Order, "o")])
    const [, , run] = yield* new Office().process(layer, steps)
    expect([run.status, charges]).toEqual(["done", 1])
  })
)
