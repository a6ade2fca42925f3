/** An operator's retry repeats steps, but must not repeat a payment that was never refunded. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { Bank } from "../Bank.ts"
import { playInMemory, workFor } from "../scenario.ts"

class Order extends Workflow.define("Order")
  .failure(Schema.Unknown)
  .state("Reserve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Reserve") {}

/** Fails the shipment, which undoes the reservation, and retries the run. Returns its status afterwards. */
const failAndRetry = Effect.fnUntraced(function* (
  bank: Bank,
  Pay: Handler<typeof Order, "Pay", "Ship", string, never>
) {
  const worker = Durable.layer(
    Order.implement({
      Reserve: Order.task("Reserve", ({ to }) => to.Pay()).compensate({ Pay: () => Effect.void }),
      Pay,
      Ship: ({ to }) => (bank.isDown ? Effect.fail("down") : Effect.succeed(to.Done()))
    })
  )
  yield* workFor("1 minute", worker, Durable.start(Order, undefined, { id: "o" }))
  bank.isDown = false
  yield* workFor("1 minute", worker, Durable.retry(Order, "o"))
  return (yield* Durable.get(Order, "o")).status
})

it.live("a retried task keeps the key of its payment, even if its `catch` had read that key before it paid", () =>
  playInMemory(Durable.client(Order), function* () {
    const bank = new Bank()
    let attempts = 0
    const Pay = Order.task("Pay", (context) =>
      ++attempts === 1 ? Effect.fail("busy") : Effect.as(bank.pay("payout", context), context.to.Ship())
    )
      .catch(({ run }) => Effect.fail(`${run.idempotencyKey} has failed`))
      .retry({ times: 1 })
    expect(yield* failAndRetry(bank, Pay)).toBe("done")
    expect(attempts).toBe(3)
    bank.check("payout")
  })
)

it.live.each([
  { prices: [1, 1], status: "done" },
  { prices: [1, 2], status: "blocked" }
])(
  "a retried join pays once, and blocks the run if its results have changed (results: $prices)",
  ({ prices, status }) =>
    playInMemory(Durable.client(Order), function* () {
      const bank = new Bank()
      let quotes = 0
      const Pay = Order.split("Pay", { price: () => Effect.sync(() => prices[quotes++]) }).join(Join.all, (context) =>
        Effect.as(bank.pay(`payout ${context.results.price}`, context), context.to.Ship())
      )
      expect(yield* failAndRetry(bank, Pay)).toBe(status)
      bank.check("payout 1")
    })
)

class Loan extends Workflow.define("Loan")
  .failure(Schema.String)
  .signal("Paid")
  .state("Await", Schema.Void, ["Book"])
  .state("Book", Schema.Void, ["Done"])
  .exit("Done")
  .start("Await") {}

// Only one attempt pays. The others fail before they read their idempotency key.
it.live.each([
  { failures: 1, payingAttempt: 1 },
  { failures: 2, payingAttempt: 1 },
  { failures: 2, payingAttempt: 2 }
])(
  "a signal that is resent after a retry with `from` is ignored if the failed step may have paid (attempt $payingAttempt of $failures)",
  ({ failures, payingAttempt }) =>
    playInMemory(Durable.client(Loan), function* (warnings) {
      const bank = new Bank()
      let attempts = 0
      const worker = Durable.layer(
        Loan.implement({
          Await: Loan.wait("Await", { Paid: ({ to }) => to.Book() }),
          Book: Effect.fnUntraced(function* (context) {
            if (++attempts === payingAttempt || attempts > failures) yield* bank.pay("instalment", context)
            return attempts > failures ? context.to.Done() : yield* Effect.fail("lost")
          })
        })
      )
      const webhook = Durable.signal(Loan, "l", { signal: "Paid", payload: undefined, id: "event-1" })
      yield* workFor("1 minute", worker, Effect.andThen(Durable.start(Loan, undefined, { id: "l" }), webhook))
      if (failures === 2) yield* workFor("1 minute", worker, Durable.retry(Loan, "l"))
      yield* workFor("1 minute", worker, Durable.retry(Loan, "l", { from: { Await: undefined } }))
      yield* workFor("1 minute", worker, webhook)
      bank.check("instalment")
      expect(warnings).toContainEqual(expect.stringContaining("is ignored for its `id`"))
    })
)
