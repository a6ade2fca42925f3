/**
 * Checks rules about the paths through a workflow, both in a definition (`.never`) and in a test
 * (`Workflow.BrokenRule`).
 */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { expectError, expectNever, expectType } from "tsd"

const draft = Workflow.define("Order")
  .state("Check", Schema.Void, ["Approve", "Express"])
  .state("Express", Schema.Void, ["Shipped"])
  .state("Approve", Schema.Void, ["Shipped", "Dropped"])
  .exit("Shipped")
  .exit("Dropped")

// `.start` compiles only if every rule holds. The second rule is broken, because `Express` skips `Approve`.
class Order extends draft.never({ reach: "Dropped", without: "Approve" }).start("Check") {}
expectError(draft.never({ reach: "Shipped", without: "Approve" }).start("Check"))

// `BrokenRule` is `never` if the rule holds. Use this to test a rule without adding it to the definition.
expectNever({} as Workflow.BrokenRule<typeof Order, { reach: "Express"; after: "Approve" }>)
expectNever({} as Workflow.BrokenRule<typeof Order, { reach: "any exit"; without: ["Approve", "Express -> Shipped"] }>)

// If the rule is broken, `BrokenRule` is a message with a path that breaks it.
declare const broken: Workflow.BrokenRule<typeof Order, { reach: "Shipped"; without: "Approve" }>
expectType<"rule broken: 'Shipped' can be reached without 'Approve': Check → Express → Shipped">(broken)

// Each rule of a list is checked by itself. Merged into one rule, these two would hold.
type Rules = [{ reach: "Shipped"; without: "Approve" }, { reach: "Shipped"; without: "Check" }]
declare const ofList: Workflow.BrokenRule<typeof Order, Rules[number]>
expectType<"rule broken: 'Shipped' can be reached without 'Approve': Check → Express → Shipped">(ofList)
