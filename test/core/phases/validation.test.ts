/** Tests the run-time checks of phases, for code that the compiler has not checked. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { describe, expect, it } from "vitest"
import { define, type LooseHandler, phase, problemsOf, untyped } from "../../support/loose.ts"
import { Booking } from "./booking.ts"

const draft = define("Cart")
  .signal("Go", Schema.Void)
  .state("Fill", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Paid", "Dropped"])
  .exit("Paid", Schema.Void)
  .exit("Dropped", Schema.Void)

it.each(["Fil", "Paid"])("`.phase` rejects a member that is not an earlier state or phase (%s)", (member) => {
  expect(problemsOf(() => draft.phase("Open", [member]))).toEqual([
    `the phase 'Open' has the member '${member}', which is not an earlier state or phase`
  ])
})

describe("`.start`", () => {
  it.each([
    [draft.phase("Open", []), "the phase 'Open' has no members"],
    [draft.phase("Open", ["Fill"], ["Droped"]), "state 'Fill' has the target 'Droped', which is not declared"],
    [draft.phase("Pay", ["Fill"]), "'Pay' is declared twice"],
    [draft.phase("Open", ["Fill"]).phase("Open", ["Pay"]), "'Open' is declared twice"],
    [draft.phase("*", ["Fill"]), "the phase cannot be named '*'"]
  ])("rejects an invalid phase (%#)", (builder, problem) => {
    expect(problemsOf(() => builder.start("Fill"))).toEqual([problem])
  })

  it("checks rules against the transitions that a phase adds", () => {
    const builder = untyped<{ never(rule: object): typeof draft }>(draft.phase("Open", ["Fill"], ["Paid"]))
    expect(problemsOf(() => builder.never({ reach: "Paid", without: "Pay" }).start("Fill"))).toEqual([
      "rule broken: 'Paid' can be reached without 'Pay': Fill → Paid"
    ])
  })
})

const Cart = draft.phase("Open", ["Fill", "Pay"], ["Dropped"]).start("Fill")
const work = () => {}
const handlers = { Fill: work, Pay: work }
const catching = (step: LooseHandler) => step.catch(work)

describe("`Workflow.phase`", () => {
  it("takes exactly the handlers of a declared phase", () => {
    expect(problemsOf(() => phase(Cart, "Fill", handlers, catching))).toEqual(["'Fill' is not a phase"])
    expect(problemsOf(() => phase(Cart, "Open", { Fill: work, Paid: work }, catching))).toEqual([
      "'Paid' is not a state of the phase 'Open'",
      "the phase 'Open' has no handler for its state 'Pay'"
    ])
  })

  it.each<[string, (step: LooseHandler) => unknown]>([
    ["a duration would restart", (step) => step.after("1 hour", work)],
    ["takes no `since`", (step) => step.after(work, work, { since: "first" })],
    ["may only have", (step) => catching(step).retry({ times: 1 })],
    ["may only have", (step) => catching(step).timeout(1)],
    ["may only have", (step) => catching(step).guard(work)],
    ["may only have", (step) => catching(step.undo(work))],
    ["must return the handler", () => {}],
    ["declares the target 'Dropped', but its policy never goes there", (step) => step]
  ])("rejects a wrong policy (%s)", (problem, policy) => {
    expect(problemsOf(() => phase(Cart, "Open", handlers, policy))).toEqual([expect.stringContaining(problem)])
  })
})

describe("`implement`", () => {
  const lacks = (state: string) =>
    `state '${state}' lacks the policy of the phase 'Open': pass its handler to \`Workflow.phase\``

  it("rejects each member that bypasses a phase with targets", () => {
    expect(problemsOf(() => Cart.implement(handlers))).toEqual([lacks("Fill"), lacks("Pay")])
    const open = phase(Cart, "Open", handlers, catching)
    expect(problemsOf(() => Cart.implement({ ...open, Pay: work }))).toEqual([lacks("Pay")])
  })

  it("accepts a phase without targets if all of its members have its policy, or none", () => {
    const Tagged = draft.phase("Open", ["Fill", "Pay"]).start("Fill")
    const open = phase(Tagged, "Open", handlers, catching)
    expect(() => [Tagged.implement(handlers), Tagged.implement(open)]).not.toThrow()
    expect(problemsOf(() => Tagged.implement({ ...open, Fill: work }))).toEqual([lacks("Fill")])
  })

  it("reports a member that is no handler, or a wait that nothing can end, only once", () => {
    const open = phase(Cart, "Open", { Fill: Cart.wait("Fill", {}), Pay: 7 }, catching)
    expect(problemsOf(() => Cart.implement(open))).toEqual([
      "state 'Fill': the wait has neither a signal nor a deadline: add one",
      expect.stringContaining("the value for state 'Pay' is not a handler")
    ])
  })
})

it("an outline rejects a name that is not a phase", () => {
  const { isIn, outside } = Workflow.outline(Booking)
  expect(problemsOf(() => outside(untyped<"Editing">("Review")))).toEqual(["'Review' is not a phase"])
  expect(problemsOf(() => isIn({ state: "Review" }, untyped<"Editing">("Review")))).toEqual(["'Review' is not a phase"])
})

it("only a phase's members gain its targets", () => {
  const { graph } = untyped<Pick<typeof Booking, "graph">>(draft.phase("Open", ["Pay"], ["Fill"]).start("Fill"))
  expect(graph.places.map(({ targets }) => targets)).toEqual([["Pay"], ["Paid", "Dropped", "Fill"], [], []])
})

it("a phase's policy may have `.on`, catches and an `.after` with a function", () => {
  expect(() => phase(Cart, "Open", handlers, (step) => catching(step.on({ Go: work }).after(work, work)))).not.toThrow()
})

it("`Workflow.phase` names every state as missing if its handlers are no object", () => {
  expect(problemsOf(() => phase(Cart, "Open", untyped(undefined), catching))).toEqual([
    "the phase 'Open' has no handler for its state 'Fill'",
    "the phase 'Open' has no handler for its state 'Pay'"
  ])
})
