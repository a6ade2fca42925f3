import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import { eventsOf } from "../support/events.ts"

const define = (name: string) =>
  Workflow.define(name)
    .state("Check", Schema.Void, ["Ship"])
    .exit("Shipped")
    .state("Ship", Schema.Void, ["Shipped"])
    .exit("Lost")
    .fallback(["Lost"])
    .start("Check")

const Order = define("Order")
const order = Order.implement(
  { Check: ({ to }) => to.Ship(), Ship: ({ to }) => Effect.as(Effect.fail("no van"), to.Shipped()) },
  { policy: (step) => step.catch(({ to }) => to.Lost()) }
)

it("an outline lists the states and the exits in the order of their declaration", () => {
  expect(Workflow.outline(Order)).toMatchObject({ states: ["Check", "Ship"], exits: ["Shipped", "Lost"] })
})

it.effect(
  "`isTransition` accepts declared transitions and fallbacks, but not those of another workflow or version",
  () =>
    Effect.gen(function* () {
      const events = yield* eventsOf(order.run())
      const { isTransition } = Workflow.outline(Order)
      const transitions = events.filter(isTransition)
      expect(transitions.map(({ state, target }) => `${state} > ${target}`)).toEqual(["Check > Ship", "Ship > Lost"])
      expect(events.filter(Workflow.outline(define("Other")).isTransition)).toEqual([])
      expect(isTransition({ ...transitions[0]!, state: "Check", target: "Shipped" })).toBe(false)
    })
)
