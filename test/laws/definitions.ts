/** Definitions of the workflows under test. Each play has its own names, so that many plays can share a database. */
import { Schema } from "effect"
import { CompensationFailed, Rejected, Workflow } from "sluice"
import { Down } from "./World.ts"

/**
 * `Pay` is the state under test. A run comes to it from `Open`, or begins there after a queue. A run in `Hold` keeps the others in that
 * queue. The payload of `Pay` is the version, so that a deploy has to migrate it.
 */
export const defineOrder = (suffix: string, version: number, isLimited: boolean) =>
  // The types need literals. No code depends on their values.
  Workflow.define(`Order${suffix}` as "Order", { version: version as 1 })
    .failure(Schema.Union([Down, Rejected, CompensationFailed]))
    .tag("account", Schema.String, isLimited ? { concurrency: 1, latest: true } : {})
    .signal("Card", Schema.String)
    .signal("Deposit", Schema.String)
    .signal("Note", Schema.String)
    .signal("Tip", Schema.String, { reply: Schema.String })
    .signal("Question", Schema.String, { reply: Schema.String })
    .store({ booked: Schema.Array(Schema.String) }, { booked: [] })
    .state("Open", Schema.Void, ["Pay"])
    .state("Hold", Schema.Finite, ["Shipped"])
    .state("Pay", Schema.Literal(version), ["Ship", "Expired"])
    .state("Ship", Schema.Void, ["Shipped", "SoldOut"])
    .exit("Shipped", Schema.Void)
    .exit("SoldOut", Schema.Void, { rollback: true })
    .exit("Expired", Schema.Void, { rollback: true })
    .start("Pay", "Open", "Hold")

export const defineCallee = (suffix: string) =>
  // The types need a literal. No code depends on its value.
  Workflow.define(`Callee${suffix}` as "Callee")
    .failure(Schema.Union([Down, CompensationFailed]))
    .state("Announce", Schema.Void, ["Charge"])
    .state("Charge", Schema.Void, ["Charged"])
    .exit("Charged", Schema.Void)
    .start("Announce")

/** A callee that stays in memory, whatever the journal of its caller. */
export class Mail extends Workflow.define("Mail")
  .failure(Down)
  .state("Send", Schema.Literals([1, 2]), ["Send", "Sent"])
  .exit("Sent", Schema.Void)
  .start("Send") {}

/** Another one. It charges a sum to check a card, and always gives it back. */
export class CardCheck extends Workflow.define("CardCheck")
  .failure(Schema.Union([Down, CompensationFailed]))
  .state("Reserve", Schema.Void, ["Verify"])
  .state("Verify", Schema.Void, ["Checked"])
  .exit("Checked", Schema.Void, { rollback: true })
  .start("Reserve") {}

export type Order = ReturnType<typeof defineOrder>
export type Callee = ReturnType<typeof defineCallee>
