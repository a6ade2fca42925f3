/** Rejects an exit with both `final` and `rollback`. */
import { Schema } from "effect"
import { Workflow } from "sluice"

const begun = Workflow.define("Sale").state("Pay", Schema.Void, ["Paid"], { final: true })

export const final = begun.exit("Paid", Schema.Void, { final: true, rollback: false }).start("Pay")
export const rolledBack = begun.exit("Paid", Schema.Void, { final: false, rollback: true }).start("Pay")
export const inARecord = begun.places({ Paid: { final: true, to: { Sent: true } }, Sent: { final: true } }).start("Pay")

export const both = begun.exit("Paid", Schema.Void, { final: true, rollback: true }).start("Pay") // expect: "an exit cannot have both 'final' and 'rollback'"
export const bothInARecord = begun.places({ Paid: { final: true, rollback: true } }).start("Pay") // expect: "exit 'Paid' cannot have both 'final' and 'rollback'"
export const ofAState = begun.state("Paid", Schema.Void, ["Pay"], { final: true, rollback: true }) // expect: "'rollback'"
export const noBoolean = begun.exit("Paid", Schema.Void, { final: "yes" }) // expect: 'string', 'boolean'
