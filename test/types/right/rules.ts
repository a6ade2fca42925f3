/** Rules of `.never` that hold. The declaration files must preserve them, so that `cases/never-rules.ts` can break them. */
import { Schema } from "effect"
import { Workflow } from "sluice"

/** The rules mention `Check`, which each definition that extends this one declares for itself. */
export const approval = Workflow.define("Approval")
  .state("Approve", Schema.Void, ["Ship", "Dropped"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped")
  .exit("Dropped")
  .never({ reach: "Shipped", without: "Approve -> Ship" })
  .never({ reach: "Check", after: "Check" })

export class Approval extends approval.state("Check", Schema.Void, ["Approve"]).start("Check") {}

export const refunds = Workflow.define("Refunds")
  .places({ Ship: { to: { Done: true } }, Refund: { to: { Done: true } }, Done: {} })
  .never({ reach: "any exit", after: "Charge", without: ["Ship", "Refund"] })

export class Refunds extends refunds.places({ Charge: { to: { Ship: true, Refund: true } } }).start("Charge") {}

export const reviewOf = <S extends Schema.Codec<unknown>>(item: S) =>
  Workflow.define("Review")
    .signal("Amend", item)
    .state("Review", item, ["Published"])
    .exit("Published", item)
    .never({ reach: "Published", without: "Review" })
    .start("Review")

/** `never` is still free as the name of a static member. */
export class Named extends approval.state("Check", Schema.Void, ["Approve"]).start("Check") {
  static readonly never = undefined
}
