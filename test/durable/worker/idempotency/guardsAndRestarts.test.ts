/**
 * Idempotency keys of branches and child workflows when a retry is combined with a guard, a restart or a second level
 * of parents.
 */
import { assert, it } from "@effect/vitest"
import { Effect, Latch, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Bank, type Context } from "../../Bank.ts"
import { beside } from "../beside.ts"

const define = <const Name extends string>(name: Name) =>
  Workflow.define(name)
    .failure(Schema.Unknown)
    .state("First", Schema.String, ["Second"])
    .state("Second", Schema.String, ["Done"])
    .exit("Done")
    .start("First")

const [Charge, Middle, Order] = [define("Charge"), define("Middle"), define("Order")]

/** Returns an Effect that fails the first time. */
const failingOnce = () => {
  let calls = 0
  return Effect.suspend(() => (calls++ === 0 ? Effect.fail("down") : Effect.void))
}

const chargeOf = (bank: Bank) =>
  Charge.task("First", (context) => Effect.as(bank.pay(context.payload, context), context.to.Second(context.payload)))

it.effect(
  "retrying a `split` state keeps the idempotency keys of its branches, including branches wrapped with `.guard`",
  () => {
    const [bank, once] = [new Bank(), failingOnce()]
    const order = Order.implement({
      First: Order.split("First", {
        hold: (context) => bank.pay("hold", context),
        payout: (context) => Effect.andThen(Effect.yieldNow, bank.pay("payout", context)),
        callee: Workflow.call(Charge, () => "callee")
      })
        .policy({ payout: (branch) => branch.guard((work) => work), callee: (branch) => branch.guard((work) => work) })
        .compensate({ hold: bank.refund })
        .join(Join.all, ({ to }) => Effect.as(once, to.Second("")))
        .retry({ times: 1 }),
      Second: ({ to }) => to.Done()
    })
    const charge = Workflow.layer(Charge.implement({ First: chargeOf(bank), Second: ({ to }) => to.Done() }))
    return Effect.map(Effect.provide(order.run(""), charge), () => bank.check("hold", "payout", "callee"))
  }
)

// The child's call to the grandchild is wrapped with `.guard`.
it.effect("retrying a child workflow does not duplicate the side effect of a grandchild workflow", () => {
  const [bank, once] = [new Bank(), failingOnce()]
  const charge = Charge.implement({ First: chargeOf(bank), Second: ({ to }) => to.Done() })
  const middle = Middle.implement({
    First: Middle.task(
      "First",
      Workflow.call(Charge, () => "card", { Done: ({ to }) => to.Second("") })
    ).guard((work) => work),
    Second: ({ to }) => Effect.as(once, to.Done())
  })
  const order = Order.implement({
    First: Order.task(
      "First",
      Workflow.call(Middle, () => "", { Done: ({ to }) => to.Second("") })
    ).retry({ times: 1 }),
    Second: ({ to }) => to.Done()
  })
  const callees = Layer.provide(Workflow.layer(middle), Workflow.layer(charge))
  return Effect.map(Effect.provide(order.run(""), callees), () => bank.check("card"))
})

const settled = Effect.map(Effect.delay(Durable.get(Order, "o"), "1 day"), ({ status }) => status)

const start = Effect.asVoid(Effect.orDie(Durable.start(Order, "", { id: "o" })))

// The step had already been retried once before it was compensated.
it.effect(
  "a compensated step in a nested workflow gets a new idempotency key when the outermost workflow retries",
  () => {
    const [bank, lost, down] = [new Bank(), failingOnce(), failingOnce()]
    const charge = Charge.implement({
      First: Charge.task("First", (context) =>
        Effect.as(Effect.andThen(bank.pay("card", context), lost), context.to.Second(""))
      ).compensate({ Second: bank.refund }),
      Second: ({ to }) => to.Done()
    })
    const middle = Middle.implement({
      First: Middle.split("First", { charge: Workflow.call(Charge, () => "") })
        .join(Join.all, ({ to }) => to.Second(""))
        .retry({ times: 1 }),
      Second: ({ to }) => Effect.as(down, to.Done())
    })
    const order = Order.implement({
      First: Order.task(
        "First",
        Workflow.call(Middle, () => "", { Done: ({ to }) => to.Second("") })
      ).retry({ times: 1 }),
      Second: ({ to }) => to.Done()
    })
    const layer = Durable.layer(order).pipe(Layer.provide(Durable.layer(middle)), Layer.provide(Durable.layer(charge)))
    return beside(Durable.client(Order), layer, (up) =>
      Effect.gen(function* () {
        yield* Effect.andThen(up, start)
        assert.strictEqual(yield* settled, "done")
        bank.check("card")
      })
    )
  }
)

it.effect("retrying one `forEach` item after a restart does not compensate a completed item", () => {
  const [bank, once, reached] = [new Bank(), failingOnce(), Latch.makeUnsafe()]
  const hanging = Effect.suspend(() => (reached.isOpen() ? Effect.void : Effect.andThen(reached.open, Effect.never)))
  const charge = Charge.implement({
    First: chargeOf(bank).compensate({ Second: (context) => Effect.delay(bank.refund(context), "1 second") }),
    Second: ({ payload, to }) =>
      Effect.as(payload === "y" ? Effect.void : Effect.delay(Effect.andThen(once, hanging), "1 minute"), to.Done())
  })
  const order = Order.implement({
    First: Order.forEach(
      "First",
      () => ["x", "y"],
      Workflow.call(Charge, ({ item }) => item)
    )
      .policy((item) => item.retry({ times: 2 }))
      .join(Join.all, ({ to }) => to.Second("")),
    Second: ({ to }) => to.Done()
  })
  return beside(Durable.client(Order), Layer.provide(Durable.layer(order), Durable.layer(charge)), (up) =>
    Effect.gen(function* () {
      const kill = yield* up
      yield* Effect.andThen(start, reached.await)
      kill()
      assert.strictEqual(yield* settled, "done")
      bank.check("x", "y")
    })
  )
})

// A crash interrupts the handler. After the restart a branch fails, so the run fails and is then retried.
it.effect("the handler passed to `.join` keeps its idempotency key when a failed run is retried", () => {
  const [bank, reached] = [new Bank(), Latch.makeUnsafe()]
  let attempts = 0
  const voucher = ({ run }: Context) =>
    bank.pay("voucher", { run: { idempotencyKey: `${run.idempotencyKey}/voucher` } })
  const order = Order.implement({
    First: Order.task("First", ({ to }) => to.Second("")).compensate({ Second: () => Effect.void }),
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
      assert.strictEqual(yield* settled, "failed")
      yield* Durable.retry(Order, "o")
      assert.strictEqual(yield* settled, "done")
      bank.check("payout", "voucher")
    })
  )
})
