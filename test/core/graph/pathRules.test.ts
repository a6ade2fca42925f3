/** The rules of `.never` at run time. `test/types/pathRules.slow.test.ts` compares them with a brute-force search. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow, WorkflowDefinitionError } from "sluice"

const draft = Workflow.define("Order")
  .state("Check", Schema.Void, ["Quote"])
  .state("Quote", Schema.Void, ["Approve", "Express"])
  .state("Approve", Schema.Void, ["Ship", "Edit", "Dropped"])
  .state("Edit", Schema.Void, ["Approve"])
  .state("Express", Schema.Void, ["Shipped"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped")
  .exit("Dropped")

/** A builder as plain JavaScript sees it, so that the compiler does not reject the definition first. */
interface Untyped {
  never(rule: object): Untyped
  start(...entries: ReadonlyArray<string>): unknown
}

const problemsOf = (builder: unknown, rules: ReadonlyArray<object>, entries = ["Check"]) => {
  try {
    rules.reduce<Untyped>((current, rule) => current.never(rule), builder as Untyped).start(...entries)
    return []
  } catch (error) {
    if (error instanceof WorkflowDefinitionError) return error.problems
    throw error
  }
}

describe("forbidding paths with `.never`", () => {
  it.each([
    [
      { reach: "Shipped", without: "Approve -> Ship" },
      "'Shipped' can be reached without 'Approve -> Ship': Check → Quote → Express → Shipped"
    ],
    [
      { reach: "any exit", after: "Quote -> Approve", without: ["Ship", "Edit"] },
      "'Dropped' can be reached after 'Quote -> Approve' without 'Ship' or 'Edit': Quote → Approve → Dropped"
    ],
    [{ reach: "Edit", after: "Edit" }, "'Edit' can be reached after 'Edit': Edit → Approve → Edit"],
    [{ reach: "Check" }, "'Check' can be reached: Check"]
  ])("the error shows the shortest path that violates a rule (rule: %j)", (rule, message) => {
    expect(problemsOf(draft, [rule])).toEqual([`rule broken: ${message}`])
  })

  it.each([
    { reach: "Ship", without: "Approve -> Ship" },
    { reach: "Ship", after: "Edit", without: "Approve" },
    { reach: "Ship", after: "Ship" },
    { reach: "any exit", without: "Check" },
    { reach: "any exit", after: "Approve -> Ship", without: ["Shipped"] }
  ])("a workflow definition is accepted if none of its paths breaks a rule (rule: %j)", (rule) => {
    expect(problemsOf(draft, [rule])).toEqual([])
  })

  it.each([
    [{ reach: "Shiped" }, "reach: 'Shiped', which is not declared"],
    [{ reach: "Ship", after: "Shipped" }, "after: 'Shipped', which is not a state or a transition"],
    [{ reach: "Ship", after: "Check -> Ship" }, "after: 'Check -> Ship', which is not a state or a transition"],
    [
      { reach: "Ship", without: "Approve->Ship" },
      "without: 'Approve->Ship', which is not a state, an exit or a transition"
    ],
    [{ reach: "Ship", without: ["Approve", "Ship"] }, "without: 'Ship', which it also has as reach"],
    [
      { reach: "Ship", afer: "Edit", without: "Approve" },
      "unknown option 'afer': the options are `reach`, `after`, `without`"
    ],
    [{ without: "Approve" }, "reach: 'undefined', which is not declared"]
  ])("`.start` rejects a malformed rule (rule: %j)", (rule, message) => {
    expect(problemsOf(draft, [rule])).toEqual([`a rule has ${message}`])
  })

  it("the error reports every broken rule, not only the first", () => {
    const rules = [{ reach: "Shipped", without: "Ship" }, { reach: "Ship", after: "Ship" }, { reach: "Dropped" }]
    expect(problemsOf(draft, rules)).toHaveLength(2)
  })

  it("a rule is checked against paths from every entry state", () => {
    expect(problemsOf(draft, [{ reach: "Ship", without: "Approve" }], ["Check", "Ship"])).toEqual([
      "rule broken: 'Ship' can be reached without 'Approve': Ship"
    ])
  })

  it("a `.never` rule also applies to paths that lead to a fallback state", () => {
    expect(problemsOf(draft.fallback(["Dropped"]), [{ reach: "Dropped", without: "Approve" }])).toEqual([
      "rule broken: 'Dropped' can be reached without 'Approve': Check → Dropped"
    ])
  })

  it("a rule also applies to states that are declared after the call to `.never`", () => {
    const shared = Workflow.define("Order").never({ reach: "Shipped", without: "Approve" })
    const extended = shared
      .state("Check", Schema.Void, ["Approve", "Shipped"])
      .state("Approve", Schema.Void, ["Shipped"])
    expect(problemsOf(extended.exit("Shipped"), [])).toEqual([
      "rule broken: 'Shipped' can be reached without 'Approve': Check → Shipped"
    ])
  })

  describe.each(["any exit", "A -> B"] as const)("ambiguous names (name: '%s')", (name) => {
    const ambiguous = Workflow.define("Odd").state("Check", Schema.Void, [name]).exit(name)

    // In a rule, "any exit" and "A -> B" already have a meaning of their own.
    it("a rule is rejected if it mentions an exit state whose name looks like rule syntax", () => {
      const message = `a rule cannot mention '${name}', because that name is ambiguous: rename the place`
      expect(problemsOf(ambiguous, [{ reach: name }])).toEqual([message])
      expect(problemsOf(ambiguous, [{ reach: "Check", after: `Check -> ${name}` }])).toEqual([message])
    })

    it("an exit state may have an ambiguous name if no rule mentions it", () => {
      expect(problemsOf(ambiguous, [{ reach: "Check", after: "Check" }])).toEqual([])
    })
  })
})

it("the graph lists the `.never` rules, and omits `rules` if there are none", () => {
  expect(draft.start("Check").graph).not.toHaveProperty("rules")
  expect(draft.never({ reach: "Ship", without: "Approve" }).start("Check").graph.rules).toStrictEqual([
    { reach: "Ship", without: ["Approve"] }
  ])
})

it.effect("a run finishes normally when its workflow declares a `.never` rule and obeys it", () =>
  Effect.gen(function* () {
    class Order extends Workflow.define("Order")
      .places({ Approve: { to: { Shipped: true } }, Shipped: {} })
      .never({ reach: "Shipped", without: "Approve -> Shipped" })
      .start("Approve") {}
    const outcome = yield* Order.implement({ Approve: ({ to }) => to.Shipped() }).run()
    expect(outcome._tag).toBe("Shipped")
  })
)
