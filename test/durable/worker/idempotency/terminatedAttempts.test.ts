/**
 * A compensation of the first attempt does not cover the second attempt. If a termination interrupts the second
 * attempt, its effect may still be in place.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Context } from "../../Bank.ts"
import { Failure, minute, Office, options } from "../office.ts"

class Payout extends Workflow.define("Payout")
  .failure(Failure)
  .state("Quote", Schema.Void, ["Pay"])
  .state("Pay", Schema.Int, ["Done"])
  .exit("Done")
  .start("Quote") {}

class Order extends Workflow.define("Order")
  .failure(Failure)
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

const order = Order.implement({ Pay: Workflow.call(Payout, () => undefined, { Done: ({ to }) => to.Done() }) })

describe.each(["task", "item"] as const)("terminated child workflows (child's step type: %s)", (kind) => {
  // The terminated child had the payload 100. A different payload blocks the new child.
  it.effect.each([
    [100, "done"],
    [101, "blocked"]
  ] as const)(
    "retrying a parent replaces a terminated child without duplicating that child's side effect (new child's payload: %s)",
    ([rate, status]) =>
      Effect.gen(function* () {
        const office = new Office()
        const { bank } = office
        const rates = [100, rate]
        const answers: Array<Effect.Effect<void, string>> = [Effect.fail("down"), Effect.never, Effect.void]
        const pay = (context: Context) => Effect.flatMap(bank.pay("sum", context), () => answers.shift()!)
        const Quote = Payout.task("Quote", ({ to }) => to.Pay(rates.shift()!))
        const task = Payout.task("Pay", (c) => Effect.as(pay(c), c.to.Done()))
          .compensate({ Done: bank.refund }, { unfinished: bank.refund })
          .retry({ times: 1 })
        const item = Payout.forEach("Pay", () => ["seller"], pay)
          .compensate(bank.refund, { unfinished: bank.refund })
          .journal(Schema.Void)
          .join(Join.all, ({ to }) => to.Done())
          .retry({ times: 1 })
        const payout = Payout.implement({ Quote, Pay: { task, item }[kind] })
        const scenario = Effect.gen(function* () {
          yield* Durable.start(Order, undefined, { id: "o" })
          const [first] = yield* Effect.andThen(minute, Durable.list(Payout))
          yield* Effect.forkChild(Durable.cancel(Payout, first!.id, { compensate: false }))
          yield* Effect.andThen(minute, Durable.retry(Order, "o"))
          const all = yield* Effect.andThen(minute, Durable.list(Payout))
          return all.find(({ id }) => id !== first!.id)?.status
        })
        const layer = Layer.provideMerge(Durable.layer(order, options), Durable.layer(payout, options))
        assert.strictEqual(yield* office.process(layer, scenario), status)
        bank.check("sum")
      })
  )
})
