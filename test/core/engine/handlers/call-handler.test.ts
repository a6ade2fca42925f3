/** Tests `Workflow.call` used as the handler of a state. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import { defectsOf, settle, succeedAfter, valueOf } from "../../../support/runs.ts"

class Refused extends Schema.TaggedError<Refused>()("Refused", { sum: Schema.Finite }) {}

class Payment extends Workflow.define("Payment")
  .failure(Schema.Union([Refused, CompensationFailed]))
  .state("Charge", Schema.Finite, ["Paid", "Declined"])
  .exit("Paid", Schema.String)
  .exit("Declined")
  .start("Charge") {}

let attempts = 0
const undone: Array<string> = []
const payment = Workflow.layer(
  Payment.implement({
    Charge: Payment.task("Charge", ({ payload, to }) => {
      attempts++
      if (payload < 0) return Effect.fail(new Refused({ sum: payload }))
      return succeedAfter(10, payload > 100 ? to.Declined() : to.Paid(`${payload} paid`))
    }).undo(({ result }) => result?._tag === "Paid" && void undone.push(result.payload), { grace: 0 })
  })
)

class Order extends Workflow.define("Order")
  .state("Pay", Schema.Finite, ["Pack", "Kept"])
  .state("Pack", Schema.String, ["Shipped"])
  .exit("Shipped", Schema.String)
  .exit("Kept", Schema.String)
  .start("Pay") {}

const paying = Workflow.call(Payment, ({ payload }: Workflow.Context<typeof Order, "Pay">) => payload, {
  Paid: ({ result, to }) => to.Pack(result),
  Declined: ({ payload, to }) => to.Kept(`${payload} is too much`)
})
const Pack = ({ payload, to }: Workflow.Context<typeof Order, "Pack">) => to.Shipped(payload)

describe("`Workflow.call` as a state's handler", () => {
  const order = Order.implement({
    Pay: Workflow.call(Payment, ({ payload }) => payload, {
      Paid: ({ result, to }) => to.Pack(result),
      Declined: ({ payload, to }) => to.Kept(`${payload} is too much`)
    }),
    Pack
  })

  it.effect("each exit of the child leads to its own transition in the parent", () =>
    Effect.gen(function* () {
      expect(yield* valueOf(Effect.provide(order.run(20), payment))).toEqual({ _tag: "Shipped", payload: "20 paid" })
      expect(yield* valueOf(Effect.provide(order.run(200), payment))).toEqual({
        _tag: "Kept",
        payload: "200 is too much"
      })
    })
  )

  it("the parent's Mermaid diagram names the child workflow", () => {
    expect(Diagram.mermaid(order)).toContain("call: Payment")
  })

  it.effect("`catchTag` handles the failure of a child call", () =>
    Effect.gen(function* () {
      attempts = 0
      const patient = Order.implement({
        Pay: Order.task(
          "Pay",
          Workflow.call(Payment, ({ payload }) => payload, {
            *Paid({ result, to }) {
              yield* Effect.sleep(5)
              return to.Pack(result)
            },
            Declined: ({ to }) => to.Kept("")
          })
        ).catchTag("Refused", ({ error, to }) => to.Kept(`${error.sum} was refused`)),
        Pack
      })
      expect((yield* valueOf(Effect.provide(patient.run(20), payment))).payload).toBe("20 paid")
      expect((yield* valueOf(Effect.provide(patient.run(-1), payment))).payload).toBe("-1 was refused")
      expect(attempts).toBe(2)
    })
  )

  it.effect("a completed child is rolled back if a later state of the parent dies", () =>
    Effect.gen(function* () {
      undone.length = 0
      const failing = Order.implement({
        Pay: paying,
        Pack: Order.task("Pack", () => Effect.fail("torn")).orDie() as never
      })
      expect(defectsOf(yield* settle(Effect.provide(failing.run(20), payment)))).toEqual(["torn"])
      expect(undone).toEqual(["20 paid"])
    })
  )
})

describe("handlers for a child's exit states", () => {
  const problems = (make: () => unknown) => {
    try {
      make()
    } catch (error) {
      return (error as { readonly problems: ReadonlyArray<string> }).problems
    }
    return []
  }

  it("`implement` rejects a state that calls a child without handling the child's exit states", () => {
    const Pay = Workflow.call(Payment, () => 1)
    expect(problems(() => Order.implement({ Pay: Pay as never, Pack }))).toEqual([
      "state 'Pay': no function for exit 'Paid' of 'Payment': add one",
      "state 'Pay': no function for exit 'Declined' of 'Payment': add one"
    ])
  })

  // Only a state can handle the exit states of a child that it calls.
  it("a branch is rejected if it declares handlers for a child workflow's exit states", () => {
    const Pay = Order.split("Pay", { one: paying as never }).join(Join.all, ({ to }) => to.Kept("")) as never
    expect(problems(() => Order.implement({ Pay, Pack }))).toEqual([
      "state 'Pay': branch 'one' handles the exits of its child workflow, which only a state can do"
    ])
  })
})
