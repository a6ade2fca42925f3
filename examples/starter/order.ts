import { Workflow } from "sluice"
import * as z from "zod"

export class Order extends Workflow.durable("Order", { timeout: "7 days" })
  .signal("Approval", z.object({ by: z.string() }))
  .state("Reserve", z.string(), ["Approve"]) // a name, its data, and where it may go next
  .state("Approve", z.string(), ["Shipped", "Expired"])
  .exit("Shipped", z.string())
  .exit("Expired")
  .start("Reserve") {}

export const order = Order.implement({
  Reserve: async ({ payload, to }) => {
    console.log(`Reserving a ${payload}`)
    return to.Approve(payload)
  },
  Approve: Order.wait("Approve", {
    Approval: ({ payload, signal, to }) => to.Shipped(`${payload}, approved by ${signal.by}`)
  }).after("3 days", ({ to }) => to.Expired())
})
