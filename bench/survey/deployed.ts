/** The module that the CLI loads. It has the current version of the workflow, and a migration from the first. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Cart, define, implement, Line } from "./order.ts"

const { Order, waiting } = define("sqlite")

export const order = implement(Order, waiting)

export class FirstOrder extends Workflow.durable("Order", { timeout: "7 days" })
  .tag("customer", Schema.String)
  .signal("Go", Line, { early: "keep" })
  .state("Approve", Cart, ["Done"])
  .exit("Done", Schema.Int)
  .start("Approve") {}

export const fromFirst = Durable.migrate(FirstOrder, Order, {
  states: { Approve: ({ payload, to }) => to.Await({ ...payload, lines: [...payload.lines, ...payload.lines] }) }
})
