/** Loops on which `sluice check` remarks. */
import { assert, it } from "@effect/vitest"
import { Function, Schema } from "effect"
import { Workflow } from "sluice"
import { findUnboundedUndoLoops } from "../../../src/operate/cli/unboundedUndoLoops.ts"
import { billing, defineBilling, Payment, payment } from "../../support/billing.ts"

it("finds a loop with compensations, unless it passes a final state", () => {
  const loopsOf = (final: boolean) =>
    findUnboundedUndoLoops(billing(Function.constVoid, defineBilling(final)).graph, [])
  assert.deepStrictEqual(loopsOf(false), [["Charge", "Pending", "Active"]])
  assert.deepStrictEqual(loopsOf(true), [])
})

it("does not count the compensation of a step that leaves the loop", () => {
  const Poll = Workflow.define("Poll").state("Ask", Schema.Boolean, ["Ask", "Got"]).exit("Got").start("Ask")
  const Ask = Poll.task("Ask", ({ payload, to }) => (payload ? to.Got() : to.Ask(true)))
  assert.deepStrictEqual(
    findUnboundedUndoLoops(Poll.implement({ Ask: Ask.compensate({ Got: Function.constVoid }) }).graph, []),
    []
  )
  assert.deepStrictEqual(
    findUnboundedUndoLoops(Poll.implement({ Ask: Ask.compensate({ Ask: Function.constVoid }) }).graph, []),
    [["Ask"]]
  )
})

it("counts the steps that a callee passes to its caller", () => {
  const Monthly = Workflow.define("Monthly").state("Renew", Schema.Void, ["Renew"]).start("Renew")
  const { graph } = Monthly.implement({
    Renew: Workflow.call(Payment, () => "paid" as const, {
      Paid: ({ to }) => to.Renew(),
      Held: ({ to }) => to.Renew()
    })
  })
  const callee = payment(Function.constVoid).graph
  const settled = {
    ...callee,
    places: callee.places.map((place) => (place.kind === "exit" ? { ...place, final: true as const } : place))
  }
  assert.deepStrictEqual(findUnboundedUndoLoops(graph, [callee]), [["Renew"]])
  assert.deepStrictEqual(findUnboundedUndoLoops(graph, [settled]), [])
})
