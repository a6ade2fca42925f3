/** An operator's retry repeats steps, but must not repeat a payment that was never refunded. */
import { it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"

import { Bank } from "../Bank.ts"
import { playInMemory, workFor } from "../scenario.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

it.live("a step gets a new key only if an operator chooses to repeat it, with `visit` or `fork`", () =>
  playInMemory(Durable.client(Order), function* () {
    const bank = new Bank()
    const worker = Durable.layer(
      Order.implement({
        Pay: (context) => Effect.as(bank.pay("payout", context), context.to.Ship()),
        Ship: ({ to }) => (bank.isDown ? Effect.fail("down") : Effect.succeed(to.Done()))
      })
    )
    yield* workFor("1 minute", worker, Durable.start(Order, undefined, { id: "o" }))
    yield* workFor("1 minute", worker, Durable.retry(Order, "o"))
    bank.check("payout")
    bank.isDown = false
    yield* workFor("1 minute", worker, Durable.retry(Order, "o", { visit: 0, repeat: true }))
    yield* workFor("1 minute", worker, Durable.fork(Order, "o", { from: 0, repeat: true }))
    bank.check("payout", "payout", "payout")
  })
)

class Loan extends Workflow.durable("Loan", { timeout: Infinity })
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
    playInMemory(Durable.client(Loan), function* () {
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
      yield* workFor("1 minute", worker, Durable.retry(Loan, "l", { from: { Await: undefined }, repeat: true }))
      yield* workFor("1 minute", worker, webhook)
      bank.check("instalment")
    })
)
