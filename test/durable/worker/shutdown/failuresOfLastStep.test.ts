/** A shutdown repeats the step that it aborts, but keeps a failure that the step has had by itself. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { abruptly, boot, chargeOf, Order, orderAfter, play, shipOf } from "../../../support/business.ts"

it.live("a step that catches its own abort decides nothing, and is repeated", () =>
  play(function* ({ bank }) {
    let attempts = 0
    const Charge = Order.task("Charge", async ({ abortSignal, to }) => {
      if (++attempts > 1) return to.Ship()
      await new Promise((resolve) => abortSignal.addEventListener("abort", resolve))
      return to.Declined()
    })
    const live = Durable.layer(Order.implement({ Charge, Ship: shipOf(bank) }), abruptly)
    yield* Durable.start(Order, "ada", { id: "o" })
    yield* Effect.delay(yield* boot(live), "1 second")
    yield* boot(live)
    expect(yield* orderAfter("1 minute")).toMatchObject({ status: "done", state: "Shipped" })
    expect(attempts).toBe(2)
  })
)

it.live("a failure within `shutdownTimeout` reaches its catch, and no work is reported as left", () =>
  play(function* ({ bank, warnings }) {
    bank.down.add("ada")
    bank.slow.set("ada", 5000)
    const Charge = chargeOf(bank)
      .undo(bank.refund)
      .catch(({ to }) => to.Declined())
    const live = Durable.layer(Order.implement({ Charge, Ship: shipOf(bank) }), { shutdownTimeout: "20 seconds" })
    yield* Durable.start(Order, "ada", { id: "o" })
    yield* Effect.delay(yield* boot(live), "1 second")
    bank.down.clear()
    yield* boot(live)
    expect(yield* orderAfter("1 minute")).toMatchObject({ status: "done", state: "Declined" })
    expect([bank.timesOf("ada").length, warnings]).toEqual([1, []])
  })
)
