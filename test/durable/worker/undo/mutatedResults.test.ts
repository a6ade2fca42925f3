import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { playInMemory, workFor } from "../../scenario.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Charge", Schema.Void, ["Ship"])
  .state("Ship", Schema.Struct({ cents: Schema.Int }), ["Returned"])
  .exit("Returned", Schema.Void, { rollback: true })
  .start("Charge") {}

it.live("a compensation gets the stored result, even if the application has changed that object since", () =>
  playInMemory(Durable.client(Order), function* () {
    const receipt = { cents: 100 }
    const refunds: Array<number> = []
    const order = Order.implement({
      Charge: Order.task("Charge", ({ to }) => to.Ship(receipt)).undo(
        ({ result }) => result && Effect.sync(() => refunds.push(result.payload.cents))
      ),
      Ship: ({ to }) => {
        receipt.cents = 0
        return to.Returned()
      }
    })
    yield* workFor("1 minute", Durable.layer(order), Durable.start(Order, undefined))
    expect(refunds).toEqual([100])
  })
)
