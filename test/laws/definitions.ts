/** The definitions of the workflows under test. Their names take a suffix, so that many tests can share a database. */
import { Schema } from "effect"
import { CompensationFailed, Rejected, Workflow } from "sluice"
import { Down } from "./World.ts"

const define = <const Name extends string>(name: Name, version: 1, isDurable: boolean) => {
  const durable = Workflow.durable(name, { version, timeout: "1 day" })
  // Both get the stricter types of the durable builder.
  return isDurable ? durable : (Workflow.define(name, { version }) as unknown as typeof durable)
}

/**
 * `Pay` is the state under test. A run enters it from `Open`, or starts there after waiting in a queue. A run in `Hold`
 * keeps other runs waiting in that queue. The payload of `Pay` is the version number, so that a deploy has to migrate
 * it.
 */
export const defineOrder = (suffix: string, version: number, isLimited: boolean, isDurable: boolean) =>
  // The types require literals, but no code depends on their values.
  define(`Order${suffix}` as "Order", version as 1, isDurable)
    .failure(Schema.Union([Down, Rejected, CompensationFailed]))
    .tag("account", Schema.String, isLimited && isDurable ? { concurrency: 1, latest: true } : {})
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

export const defineChild = (suffix: string, isDurable: boolean) =>
  // The type requires a literal, but no code depends on its value.
  define(`Callee${suffix}` as "Callee", 1, isDurable)
    .failure(Schema.Union([Down, CompensationFailed]))
    .state("Announce", Schema.Void, ["Charge"])
    .state("Charge", Schema.Void, ["Charged"])
    .exit("Charged", Schema.Void)
    .start("Announce")

export type Order = ReturnType<typeof defineOrder>
export type Callee = ReturnType<typeof defineChild>
