/** Rejects a definition that breaks a rule of `.never`, or whose rule is invalid. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { type Approval, approval, refunds } from "../right/rules.ts"

// expect: "rule broken: 'Shipped' can be reached without 'Approve -> Ship': Check → Ship → Shipped"
export class Express extends approval.state("Check", Schema.Void, ["Approve", "Ship"]).start("Check") {}

// expect: "rule broken: 'Check' can be reached after 'Check': Check → Check"
export class Looping extends approval.state("Check", Schema.Void, ["Approve", "Check"]).start("Check") {}

export class Kept extends refunds
  .places({ Charge: { to: { Ship: true, Refund: true, Done: true } } })
  .start("Charge") {} // expect: "'Done' can be reached after 'Charge' without 'Ship' or 'Refund': Charge → Done"

const order = approval.state("Check", Schema.Void, ["Approve"])

export const bySecondStart = order.start("Check", "Ship") // expect: "without 'Approve -> Ship': Ship → Shipped"
export const byFallback = order.fallback(["Shipped"]).start("Check") // expect: "without 'Approve -> Ship': Check → Shipped"

declare const name: string
export const invalid = [
  order.never({ reach: "Shiped" }).start("Check"), // expect: "reach: 'Shiped', which is not declared"
  order.never({ reach: "Ship", after: "Dropped" }).start("Check"), // expect: "after: 'Dropped', which is not a state or a transition"
  order.never({ reach: "Ship", without: "Check -> Ship" }).start("Check"), // expect: "without: 'Check -> Ship', which is not a state"
  order.never({ reach: "Ship", without: ["Ship"] }).start("Check"), // expect: "without: 'Ship', which it also has as reach"
  order.never({ reach: name }).start("Check"), // expect: "a rule has a name of type string"
  order.never({ reach: "Ship", afer: "Check", without: "Approve" }) // expect: "'afer'", "'after'"
]

const odd = Workflow.define("Odd").state("A", Schema.Void, ["A -> B", "any exit"]).exit("A -> B").exit("any exit")
export const ambiguous = [
  odd.never({ reach: "any exit" }).start("A"), // expect: "a rule cannot mention 'any exit'"
  odd.never({ reach: "A", after: "A -> A -> B" }).start("A"), // expect: "a rule cannot mention 'A -> B'"
  odd.never({ reach: "A", after: "A" }).start("A")
]

declare const broken: Workflow.BrokenRule<typeof Approval, { reach: "any exit"; without: "Ship" }>
export const holds: never = broken // expect: "'Dropped' can be reached without 'Ship': Check → Approve → Dropped"

declare const misspelt: Workflow.BrokenRule<typeof Approval, { reach: "Ship"; afer: "Check"; without: "Approve" }>
export const checked: never = misspelt // expect: "a rule has 'afer'"

export const durable = Workflow.durable("Durable", { timeout: "7 days" })
  .places({ Check: { to: { Approve: true, Shipped: true } }, Approve: { to: { Shipped: true } }, Shipped: {} })
  .never({ reach: "Shipped", without: "Approve" })
  .start("Check") // expect: "without 'Approve': Check → Shipped"
