// Definitions whose runs may be in progress. `npx --no sluice publish` writes this file, and `npx --no sluice check --against` reads it.

import { Schema } from "effect"
import { Workflow } from "sluice"

export class DurableOrder1 extends Workflow.define("DurableOrder", { version: 1 })
  .signal("Approval", Schema.Struct({ by: Schema.String }))
  .signal("Refusal", Schema.Struct({ by: Schema.String }))
  .fallback(["Cancelled"])
  .state("Reserve", Schema.Struct({ item: Schema.String, price: Schema.String }), ["Charge"])
  .state("Charge", Schema.Void, ["Approve"])
  .state("Approve", Schema.Void, ["Ship", "Cancelled"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped", Schema.Struct({ parcel: Schema.String }))
  .exit("Cancelled", Schema.Struct({ reason: Schema.String }), { rollback: true })
  .start("Reserve") {}

// Transitions that have a compensation.
export const undone = {
  DurableOrder1: { Reserve: ["Cancelled", "Charge"], Charge: ["Approve", "Cancelled"] }
}

// Branches and unfinished work that have a compensation.
export const compensated = {
  DurableOrder1: { Reserve: [["unfinished"]], Charge: [["unfinished"]] }
}

// Branches of each handler, and its timers in milliseconds.
export const handlers = {
  DurableOrder1: { Reserve: {}, Charge: {}, Approve: { timers: [259200000] }, Ship: {} }
}

// Handlers and branches that call a child workflow.
export const children = {
  DurableOrder1: {}
}

// Format in which each definition was published.
export const formats = {
  DurableOrder1: 2
}
