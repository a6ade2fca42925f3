/** Tests how `sluice check` finds loops in which a run accumulates steps to undo without limit. */
import { assert, it } from "@effect/vitest"
import { Function, Schema } from "effect"
import { Workflow } from "sluice"
import { findUnboundedUndoLoops } from "../../../src/operate/cli/unboundedUndoLoops.ts"
import { billing, defineBilling, Payment, payment } from "../../support/billing.ts"

// A state marked `final` discards the pending compensations, so a loop that contains one gets no warning.
it("`sluice check` warns about a loop in which pending compensations pile up without limit", () => {
  const loopsOf = (final: boolean) =>
    findUnboundedUndoLoops(billing(Function.constVoid, defineBilling(final)).graph, [])
  assert.deepStrictEqual(loopsOf(false), [["Charge", "Pending", "Active"]])
  assert.deepStrictEqual(loopsOf(true), [])
})

// Such a compensation is registered once, so it cannot pile up like one inside the loop.
it("`sluice check` gives no warning about a compensation in a state after a loop", () => {
  const Poll = Workflow.define("Poll")
    .state("Ask", Schema.Boolean, ["Ask", "Save"])
    .state("Save", Schema.Void, ["Got"])
    .exit("Got")
    .start("Ask")
  const Ask = Poll.task("Ask", ({ payload, to }) => (payload ? to.Save() : to.Ask(true)))
  const Save = Poll.task("Save", ({ to }) => to.Got())
  assert.deepStrictEqual(
    findUnboundedUndoLoops(Poll.implement({ Ask, Save: Save.undo(Function.constVoid) }).graph, []),
    []
  )
  assert.deepStrictEqual(
    findUnboundedUndoLoops(Poll.implement({ Ask: Ask.undo(Function.constVoid), Save }).graph, []),
    [["Ask"]]
  )
})

// The child's steps cannot be undone if all its exits are `final`.
it("`sluice check` reports that a loop accumulates compensations if it keeps calling a child workflow that has compensations", () => {
  const Monthly = Workflow.define("Monthly").state("Renew", Schema.Void, ["Renew"]).start("Renew")
  const { graph } = Monthly.implement({
    Renew: Workflow.call(Payment, () => "paid" as const, {
      Paid: ({ to }) => to.Renew(),
      Held: ({ to }) => to.Renew(),
      Lost: ({ to }) => to.Renew()
    })
  })
  const childGraph = payment(Function.constVoid).graph
  const settled = {
    ...childGraph,
    places: childGraph.places.map((place) => (place.kind === "exit" ? { ...place, final: true as const } : place))
  }
  assert.deepStrictEqual(findUnboundedUndoLoops(graph, [childGraph]), [["Renew"]])
  assert.deepStrictEqual(findUnboundedUndoLoops(graph, [settled]), [])
})
