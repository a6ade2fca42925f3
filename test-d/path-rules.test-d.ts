/** Rules over whole paths, in a definition and as `Workflow.BrokenRule`. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { expectError, expectNever, expectType } from "tsd"

const draft = Workflow.define("Order")
  .state("Check", Schema.Void, ["Approve", "Express"])
  .state("Express", Schema.Void, ["Shipped"])
  .state("Approve", Schema.Void, ["Shipped", "Dropped"])
  .exit("Shipped")
  .exit("Dropped")

class Order extends draft.never({ reach: "Dropped", without: "Approve" }).start("Check") {}
expectError(draft.never({ reach: "Shipped", without: "Approve" }).start("Check"))

expectNever({} as Workflow.BrokenRule<typeof Order, { reach: "Express"; after: "Approve" }>)
expectNever({} as Workflow.BrokenRule<typeof Order, { reach: "any exit"; without: ["Approve", "Express -> Shipped"] }>)

declare const broken: Workflow.BrokenRule<typeof Order, { reach: "Shipped"; without: "Approve" }>
expectType<"rule broken: 'Shipped' can be reached without 'Approve': Check → Express → Shipped">(broken)
