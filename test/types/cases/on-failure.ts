/** Rejects an invalid `onFailure`, and `onFailure: "block"` together with `rollback`. */
import { Schema } from "effect"
import { Workflow } from "sluice"

class Sale extends Workflow.define("Sale").state("Pay", Schema.Void, ["Paid"]).exit("Paid").start("Pay") {}

const Pay = Sale.task("Pay", ({ to }) => to.Paid())
declare const chosen: "fail" | "block" | undefined

export const blocks = Sale.implement({ Pay }, { onFailure: "block", policy: (step) => step.retry({ times: 1 }) })
export const fails = Sale.implement({ Pay }, { onFailure: "fail", rollback: (cause) => cause.reasons.length > 1 })
export const unset = Sale.implement({ Pay }, { onFailure: undefined, rollback: () => false })
export const either = Sale.implement({ Pay }, { onFailure: chosen })

export const both = Sale.implement({ Pay }, { onFailure: "block", rollback: () => false }) // expect: "onFailure: 'block' replaces the option 'rollback': remove one"
export const misspelt = Sale.implement({ Pay }, { onFailure: "blocked" }) // expect: '"blocked"', '"block"'
