/** The definitions of the workflows under test. Their names take a suffix, so that many tests can share a database. */
import { Schema } from "effect"
import { CompensationFailed, Rejected, Workflow } from "sluice"
import type { Scenario } from "./cells.ts"
import { Down } from "./World.ts"

const define = <const Name extends string>(name: Name, version: 1, form: Scenario["form"]) => {
  const plain = Workflow.define(name, { version })
  // Both forms share their handlers, and so need one type. The two builders have the same methods.
  return form === undefined ? plain : (Workflow.durable(name, { version, timeout: "1 day" }) as unknown as typeof plain)
}

/**
 * `Pay` is the state under test. A run enters it from `Open`, or starts there after waiting in a queue. A run in `Hold`
 * keeps other runs waiting in that queue. The payload of `Pay` is the version number, so that a deploy has to migrate
 * it.
 */
export const defineOrder = (suffix: string, version: number, isLimited: boolean, form: Scenario["form"]) =>
  // The types require literals, but no code depends on their values.
  define(`Order${suffix}` as "Order", version as 1, form)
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

export const defineChild = (suffix: string, form: Scenario["form"]) =>
  // The type requires a literal, but no code depends on its value.
  define(`Callee${suffix}` as "Callee", 1, form)
    .failure(Schema.Union([Down, CompensationFailed]))
    .state("Announce", Schema.Void, ["Charge"])
    .state("Charge", Schema.Void, ["Charged"])
    .exit("Charged", Schema.Void)
    .start("Announce")

/** A child workflow that always runs in memory, even if its parent is durable. */
export class Mail extends Workflow.define("Mail")
  .failure(Down)
  .state("Send", Schema.Literals([1, 2]), ["Send", "Sent"])
  .exit("Sent", Schema.Void)
  .start("Send") {}

/** An in-memory child workflow that verifies a card by charging it, and always refunds the charge. */
export class CardCheck extends Workflow.define("CardCheck")
  .failure(Schema.Union([Down, CompensationFailed]))
  .state("Reserve", Schema.Void, ["Verify"])
  .state("Verify", Schema.Void, ["Checked"])
  .exit("Checked", Schema.Void, { rollback: true })
  .start("Reserve") {}

export type Order = ReturnType<typeof defineOrder>
export type Callee = ReturnType<typeof defineChild>
