/** Rejects mistakes in a `Workflow.call` that is used as a state's handler. */
import { Effect } from "effect"
import { Workflow } from "sluice"
import { Payment, Purchase } from "../right/purchase.ts"
import { Shop } from "../right/shop.ts"
import { shop } from "../right/workflow.ts"

export const notCovered = Purchase.handlers({
  // expect: "the call has no function for exit 'Declined' of 'Payment': add one"
  Pay: Workflow.call(Payment, ({ payload }) => ({ sum: payload }), {
    Paid: ({ result, to }) => to.Done(result.receipt)
  })
})
export const notAnExit = Purchase.handlers({
  Pay: Workflow.call(Payment, ({ payload }) => ({ sum: payload }), {
    Paid: ({ result, to }) => to.Done(result.receipt),
    Declined: ({ result, to }) => (result === "" ? to.Rest() : to.Cancelled(result)),
    Lost: ({ to }) => to.Cancelled("") // expect: "'Lost'", "'Payment'"
  })
})
export const wrongInput = Purchase.handlers({
  // expect: 'string', 'number'
  Pay: Workflow.call(Payment, ({ input }) => ({ sum: input.id }), {
    Paid: ({ result, to }) => to.Done(result.receipt),
    Declined: ({ result, to }) => (result === "" ? to.Rest() : to.Cancelled(result))
  })
})
export const wrongResult = Purchase.handlers({
  Pay: Workflow.call(Payment, ({ payload }) => ({ sum: payload }), {
    Paid: ({ result, to }) => to.Done(result.reciept), // expect: 'reciept', 'receipt'
    Declined: ({ result, to }) => (result === "" ? to.Rest() : to.Cancelled(result))
  })
})
export const notATarget = Purchase.handlers({
  Pay: Workflow.call(Payment, ({ payload }) => ({ sum: payload }), {
    Paid: ({ to }) => to.SoldOut(), // expect: "'SoldOut'", '"Done"'
    Declined: ({ result, to }) => (result === "" ? to.Rest() : to.Cancelled(result))
  })
})
export const neverTaken = Purchase.handlers({
  // expect: "'Pay'", "'Rest'"
  Pay: Workflow.call(Payment, ({ payload }) => ({ sum: payload }), {
    Paid: ({ result, to }) => to.Done(result.receipt),
    Declined: ({ result, to }) => to.Cancelled(result)
  })
})
export const withoutExits = Purchase.handlers({
  Pay: Workflow.call(Payment, ({ payload }) => ({ sum: payload })) // expect: "'Pay'", 'transition'
})
export const aState = Purchase.task(
  "Pay",
  Workflow.call(Payment, ({ payload }) => ({ sum: payload }), {
    Ask: ({ to }) => to.Cancelled(""), // expect: "'Ask'", "'Payment'"
    Paid: ({ result, to }) => to.Done(result.receipt),
    Declined: ({ result, to }) => to.Cancelled(result)
  })
)
export const noInput = Purchase.task(
  "Pay",
  // expect: 'void', 'sum'
  Workflow.call(Payment, () => {}, {
    Paid: ({ result, to }) => to.Done(result.receipt),
    Declined: ({ result, to }) => to.Cancelled(result)
  })
)
export const inputOfAnEffect = Purchase.task(
  "Pay",
  // expect: 'Effect', 'sum'
  Workflow.call(Payment, ({ payload }) => Effect.succeed({ sum: payload }), {
    Paid: ({ result, to }) => to.Done(result.receipt),
    Declined: ({ result, to }) => to.Cancelled(result)
  })
)
export const exitOfTheChild = Purchase.task(
  "Pay",
  Workflow.call(Payment, ({ payload }) => ({ sum: payload }), {
    Paid: ({ result, to }) => to.Paid(result), // expect: "'Paid'", '"Done"'
    Declined: ({ result, to }) => to.Cancelled(result)
  })
)
export const aWorkflow = Purchase.task(
  "Pay",
  // expect: 'AnyDefinition'
  Workflow.call(shop, ({ input }) => input, {
    Shipped: ({ to }) => to.Done(""),
    Rejected: ({ to }) => to.Cancelled(""),
    Cancelled: ({ to }) => to.Cancelled("")
  })
)
export const aName = Purchase.task(
  "Pay",
  // expect: 'AnyDefinition'
  Workflow.call("Payment", ({ payload }) => ({ sum: payload }), {})
)

// The state fails with the child's errors, and requires the child's Layer.
const Calling = Purchase.task(
  "Pay",
  Workflow.call(Shop, ({ input }) => input, {
    Shipped: ({ result, to }) => (result.parcels > 0 ? to.Done("") : to.Rest()),
    Rejected: ({ result, to }) => to.Cancelled(result),
    Cancelled: ({ to }) => to.Cancelled("")
  })
)
export const wrongTag = Calling.catchTag("Refused", ({ to }) => to.Cancelled("")) // expect: '"Refused"', '"OutOfStock"'
export const handled = Calling.catchTag("OutOfStock", ({ to }) => to.Cancelled(""))
export const noExits = Purchase.task(
  "Pay",
  Workflow.call(Payment, ({ payload }) => ({ sum: payload }), {}) // expect: "exit 'Declined'", "exit 'Paid'"
)
export const misspeltExit = Purchase.task(
  "Pay",
  Workflow.call(Payment, ({ payload }) => ({ sum: payload }), {
    Paid: ({ result, to }) => to.Done(result.receipt),
    Declind: ({ to }) => to.Cancelled("") // expect: "'Declind' is not an exit"
  })
)
declare const isStrict: boolean
const cancel = ({ to }: Workflow.Context<typeof Purchase, "Pay">) => to.Cancelled("")
const sometimes = { Paid: cancel, ...(isStrict && { Declined: cancel }) }
export const optionalExit = Purchase.task(
  "Pay",
  Workflow.call(Payment, ({ payload }) => ({ sum: payload }), sometimes) // expect: "exit 'Declined'"
)
const either = isStrict ? { Paid: cancel, Declined: cancel } : { Paid: cancel }
export const exitInOneChoice = Purchase.task(
  "Pay",
  Workflow.call(Payment, ({ payload }) => ({ sum: payload }), either) // expect: "exit 'Declined'"
)
