/** The idempotency key of a join's function when an operator's retry follows a restart. */
import { assert, it } from "@effect/vitest"
import { Effect, Latch, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Bank, type Context } from "../../Bank.ts"
import { beside } from "../beside.ts"

const Order = Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("First", Schema.String, ["Second"])
  .state("Second", Schema.String, ["Done"])
  .exit("Done")
  .start("First")

const settled = Effect.map(Effect.delay(Durable.get(Order, "o"), "1 day"), ({ status }) => status)

const start = Effect.asVoid(Effect.orDie(Durable.start(Order, "", { id: "o" })))

// A crash interrupts the handler. After the restart a branch fails, so the run is blocked and is then retried.
it.effect("the handler passed to `.join` keeps its idempotency key when a blocked run is retried", () => {
  const [bank, reached] = [new Bank(), Latch.makeUnsafe()]
  let attempts = 0
  const voucher = ({ run }: Context) =>
    bank.pay("voucher", { run: { idempotencyKey: `${run.idempotencyKey}/voucher` } })
  const order = Order.implement({
    First: Order.task("First", ({ to }) => to.Second("")),
    Second: Order.split("Second", { rate: () => (++attempts === 2 ? Effect.fail("down") : Effect.void) })
      .join(Join.all, (context) =>
        bank
          .pay("payout", context)
          .pipe(
            Effect.andThen(attempts === 1 ? Effect.andThen(reached.open, Effect.never) : Effect.void),
            Effect.as(context.to.Done())
          )
      )
      .catch((context) => Effect.andThen(voucher(context), Effect.fail("still down")))
  })
  return beside(Durable.client(Order), Durable.layer(order), (up) =>
    Effect.gen(function* () {
      const kill = yield* up
      yield* Effect.andThen(start, reached.await)
      kill()
      assert.strictEqual(yield* settled, "blocked")
      yield* Durable.retry(Order, "o")
      assert.strictEqual(yield* settled, "done")
      bank.check("payout", "voucher")
    })
  )
})
