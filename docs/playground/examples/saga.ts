// No carrier takes a piano, so the finished steps are undone, the last one first.
// Try it: change `to.Charge(payload)` to `to.Charge(payload.item)`.
// Or order a lamp instead, and nothing is undone.
import { Workflow } from "sluice"
import * as z from "zod"

const Cart = z.object({ item: z.string(), cents: z.int() })

class Order extends Workflow.durable("Order", { timeout: "7 days" })
  .state("Reserve", Cart, ["Charge"])
  .state("Charge", Cart, ["Ship"])
  .state("Ship", Cart, ["Shipped", "Cancelled"])
  .exit("Shipped")
  .exit("Cancelled", z.string(), { rollback: true })
  .start("Reserve") {}

// A real request would pass `signal` on to `fetch`.
const call = async (action: string, signal?: AbortSignal) => {
  signal?.throwIfAborted()
  console.log(action)
  await new Promise((resolve) => setTimeout(resolve, 250))
}

export const workflow = Order.implement({
  Reserve: Order.task("Reserve", async ({ abortSignal, payload, to }) => {
    await call(`Reserve the ${payload.item}`, abortSignal)
    return to.Charge(payload)
  })
    .timeout("10 seconds")
    .undo(({ input }) => call(`Release the ${input.item}`)),

  Charge: Order.task("Charge", async ({ abortSignal, payload, to }) => {
    await call(`Charge ${payload.cents} cents`, abortSignal)
    return to.Ship(payload)
  })
    .timeout("10 seconds")
    .undo(({ input }) => call(`Refund ${input.cents} cents`)),

  Ship: ({ payload, to }) =>
    payload.item === "piano" ? to.Cancelled("too heavy") : to.Shipped()
})

export const input: Workflow.Input<typeof Order> = { item: "piano", cents: 9900 }
