/** Rejects a filter whose tag is unknown, or may be `undefined`. */
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Runs } from "sluice/promise"
import type { RunFilter } from "sluice/types"
import * as z from "zod"

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .tag("customer", z.string())
  .tag("region", z.enum(["north", "south"]))
  .state("Pack", z.string(), ["Packed"])
  .exit("Packed")
  .start("Pack") {}

declare const orders: Runs<typeof Order>
declare const session: { readonly customer?: string }
const { customer } = session

export const mine = Durable.list(Order, { tags: { customer } }) // expect: "the tag 'customer' may be undefined"
export const nearby = orders.list({ tags: { customer, region: "north" } }) // expect: "the tag 'customer' may be undefined"
export const misspelt = orders.list({ tags: { region: "north", Customer: "c-7" } }) // expect: "'Customer' does not exist"

declare const filter: RunFilter<typeof Order>
export const correct = [
  orders.list(filter),
  orders.list({ tags: session }),
  orders.list({ tags: undefined, status: "done" }),
  orders.list({ tags: customer === undefined ? {} : { customer } }),
  orders.list({ tags: { region: "north", ...(customer !== undefined && { customer }) } })
]
