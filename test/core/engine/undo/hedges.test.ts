/**
 * A hedge is a guard that starts a second attempt while the first is still running. It must not charge twice, or refund
 * the winner's charge.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import { passing } from "../../../support/processes.ts"

class Order extends Workflow.define("Order").state("Pay", Schema.Void, ["Paid"]).exit("Paid").start("Pay") {}

const hedge = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.race(work, Effect.delay(work, "1 second"))

const hedgeTwoOrders = (undo: "nothing" | "completed work" | "unfinished work") =>
  Effect.gen(function* () {
    const charges = new Set<string>()
    const warnings: Array<string> = []
    const refund = ({ run }: { readonly run: { readonly workKey: string } }) =>
      Effect.sync(() => void charges.delete(run.workKey))
    const pay = Order.task("Pay", ({ run, to }) => {
      charges.add(run.idempotencyKey)
      return Effect.delay(Effect.succeed(to.Paid()), "5 seconds")
    })
    const order = {
      nothing: Order.implement({ Pay: pay.guard(hedge) }),
      "completed work": Order.implement({ Pay: pay.compensate({ Paid: refund }).guard(hedge) }),
      "unfinished work": Order.implement({ Pay: pay.compensate({ Paid: refund }, { unfinished: refund }).guard(hedge) })
    }[undo]
    const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
    yield* passing(Effect.provide(Effect.all([order.run(undefined), order.run(undefined)]), Logger.layer([logger])))
    return { charges: charges.size, warnings }
  })

describe("racing two attempts of a step", () => {
  // Each of the two runs must leave exactly one charge.
  it.effect.each([
    ["nothing", 0],
    ["unfinished work", 1]
  ] as const)(
    "overlapping attempts of a step share one idempotency key (what the step can compensate: %s)",
    ([undo, warnings]) =>
      Effect.map(hedgeTwoOrders(undo), (played) =>
        expect([played.charges, played.warnings.length]).toEqual([2, warnings])
      )
  )

  // The workflow runs twice, but the warning is logged once.
  // The warning suggests using `.retry` instead of the race.
  // The step's `.compensate` lacks the `unfinished` option.
  it.effect(
    "Sluice warns about racing two attempts of a step whose compensation does not cover interrupted attempts",
    () =>
      Effect.map(hedgeTwoOrders("completed work"), ({ warnings }) =>
        expect(warnings).toEqual([
          expect.stringMatching(/state 'Pay' in workflow 'Order' starts work again.* `.retry`/)
        ])
      )
  )
})
