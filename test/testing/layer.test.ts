/** `Testing.layer` replaces a whole workflow with a stub, whose outcome the test chooses. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Context, Effect, Exit, Fiber, Layer, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Testing from "sluice/testing"
import { defectsOf, errorOf, isInterrupted } from "../support/runs.ts"
import { Checkout, checkout, Delivery, openShop, order, Shop } from "./checkout.ts"

class Refused extends Schema.TaggedError<Refused>()("Refused", { why: Schema.String }) {}

class Payment extends Workflow.define("Payment")
  .failure(Refused)
  .signal("Cancel", Schema.Void)
  .fallback(["Broken"])
  .state("Ask", Schema.Int, ["Pay", "Rejected"])
  .state("Pay", Schema.String, ["Paid"])
  .exit("Paid", Schema.Struct({ receipt: Schema.String }))
  .exit("Rejected", Schema.Void, { rollback: true })
  .exit("Broken", Schema.String)
  .start("Ask", "Pay") {}

describe("stubbing a whole workflow with `Testing.layer`", () => {
  it.effect("a stub can choose the workflow's final state based on the input", () =>
    Effect.gen(function* () {
      const stub = Testing.layer(Payment, ({ input, run, to }) =>
        input > 9 ? to.Rejected() : to.Paid({ receipt: `${run.id} ${input}` })
      )
      const outcomes = yield* Effect.all([
        Payment.run(1, { id: "p-1" }),
        Payment.run(10),
        Payment.run(3, { from: { Pay: "" }, id: "p-2" })
      ]).pipe(Effect.provide(stub))
      expect(outcomes).toEqual([
        { _tag: "Paid", payload: { receipt: "p-1 1" } },
        { _tag: "Rejected", payload: undefined },
        { _tag: "Paid", payload: { receipt: "p-2 3" } }
      ])
    })
  )

  it.effect("the stub can fail with a declared error, die, or hang until it is interrupted", () =>
    Effect.gen(function* () {
      const failing = Testing.layer(Payment, function* ({ input }) {
        yield* Effect.sleep(input)
        return yield* new Refused({ why: "empty" })
      })
      const report = (layer: Layer.Layer<Payment>) => Effect.exit(Payment.run(0).pipe(Effect.provide(layer)))
      expect(errorOf(yield* report(failing))).toEqual(new Refused({ why: "empty" }))
      expect(errorOf(yield* report(Testing.layer(Payment, Effect.fail(new Refused({ why: "" })))))).toEqual(
        new Refused({ why: "" })
      )
      expect(defectsOf(yield* report(Testing.layer(Payment, Effect.die("no bank"))))).toEqual(["no bank"])
      const hanging = yield* Payment.fork(1).pipe(Effect.provide(Testing.layer(Payment, Effect.never)))
      expect(yield* hanging.state).toBe("Ask")
      yield* hanging.interrupt
      expect(isInterrupted(yield* Fiber.await(hanging.fiber))).toBe(true)
    })
  )

  it.effect("the stub can use services that are provided to its Layer", () =>
    Effect.gen(function* () {
      class Purse extends Context.Service<Purse, { readonly cents: number }>()("testing/Purse") {}
      const stub = Testing.layer(Payment, ({ input, to }) =>
        Purse.use(({ cents }) =>
          cents < input ? Effect.fail(new Refused({ why: "poor" })) : Effect.succeed(to.Broken(`${cents}`))
        )
      )
      const outcome = yield* Payment.run(7).pipe(
        Effect.provide(stub),
        Effect.provide(Layer.succeed(Purse)({ cents: 8 }))
      )
      expect(outcome).toEqual({ _tag: "Broken", payload: "8" })
    })
  )

  it.effect("a parent treats a stubbed child's result like a real child's result", () =>
    Effect.gen(function* () {
      const shop = openShop()
      const withDelivery = (delivery: Layer.Layer<Delivery>) =>
        Testing.run(checkout, order, {
          from: { Charge: 1 },
          stubs: { Approve: ({ payload, to }) => to.Deliver(payload) }
        }).pipe(Effect.provide(delivery), Effect.provide(shop.layer))
      const sent = yield* withDelivery(Testing.layer(Delivery, ({ to }) => to.Handed({ tracking: "T-0" })))
      expect(sent.outcome).toEqual({ _tag: "Sent", payload: { tracking: "T-0" } })
      expect([...new Set(sent.calls.map(({ workflow }) => workflow))]).toEqual(["Delivery (stand-in)"])
      const givenUp = yield* withDelivery(Testing.layer(Delivery, ({ to }) => to.NoBox()))
      Testing.assertReport(givenUp, { outcome: "GivenUp", compensations: ["Charge"] })
      const notUndone = new CompensationFailed({
        workflow: "Delivery",
        runId: "1",
        cause: Cause.empty,
        failures: [],
        untried: []
      })
      const failed = yield* withDelivery(Testing.layer(Delivery, Effect.fail(notUndone)))
      Testing.assertReport(failed, { exit: Exit.fail(notUndone), compensations: ["Charge"] })
      expect(shop.done).not.toContain("pack o-1")
    })
  )

  it.effect(
    "if both are provided, an inner `Effect.provide` of the stub overrides an outer `Effect.provide` of the real workflow",
    () =>
      Effect.gen(function* () {
        const { layer } = openShop()
        const report = yield* Testing.run(checkout, order, {
          signals: [{ at: 1, signal: "Approval", payload: { by: "Ada" } }]
        }).pipe(
          Effect.provide(Testing.layer(Delivery, ({ input, to }) => to.Handed({ tracking: input.order }))),
          Effect.provide(layer)
        )
        expect(report.outcome?.payload).toEqual({ tracking: "o-1" })
      })
  )

  it.effect("calling `run` on the workflow's definition returns the stub's outcome", () =>
    Effect.gen(function* () {
      const outcome = yield* Checkout.run(order).pipe(
        Effect.provide(Testing.layer(Checkout, ({ to }) => to.Declined({ reason: "closed" })))
      )
      expect(outcome).toEqual({ _tag: "Declined", payload: { reason: "closed" } })
    })
  )

  it.effect("a stub dies with `InvalidTransition` if it returns a state that is not a final state", () =>
    Effect.gen(function* () {
      const stub = Testing.layer(Payment, (() => ({ _tag: "Pay", payload: "" })) as never)
      const exit = yield* Effect.exit(Payment.run(1).pipe(Effect.provide(stub as Layer.Layer<Payment>)))
      expect(defectsOf(exit)).toMatchObject([{ _tag: "InvalidTransition", targets: ["Paid", "Rejected", "Broken"] }])
    })
  )

  it.effect("`Testing.run` reports a failed run if a handler calls an unimplemented mock service", () =>
    Effect.gen(function* () {
      const exit = yield* Effect.exit(
        Testing.run(checkout, order).pipe(
          Effect.provide(Layer.merge(Layer.mock(Shop)({}), Testing.layer(Delivery, Effect.never)))
        )
      )
      expect(exit).toMatchObject({ value: { path: ["Check"], exit: { _tag: "Failure" } } })
    })
  )
})
