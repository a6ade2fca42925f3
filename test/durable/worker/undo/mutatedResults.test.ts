import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { playInMemory, workFor } from "../../scenario.ts"

class Order extends Workflow.define("Order")
  .failure(Schema.Unknown)
  .state("Charge", Schema.Void, ["Ship"])
  .state("Ship", Schema.Struct({ cents: Schema.Int }), ["Done"])
  .exit("Done")
  .start("Charge") {}

it.live("a compensation gets the stored result, even if the application has changed that object since", () =>
  playInMemory(Durable.client(Order), function* () {
    const receipt = { cents: 100 }
    const refunds: Array<number> = []
    const order = Order.implement({
      Charge: Order.task("Charge", ({ to }) => to.Ship(receipt)).compensate({
        Ship: ({ payload }) => Effect.sync(() => refunds.push(payload.cents))
      }),
      Ship: ({ to }) => {
        receipt.cents = 0
        return Effect.as(Effect.fail("no courier"), to.Done())
      }
    })
    yield* workFor("1 minute", Durable.layer(order), Durable.start(Order, undefined))
    expect(refunds).toEqual([100])
  })
)
