/** Rejects mistakes in a `Workflow.call` that is used as a state's handler. */
import { Workflow } from "sluice"
import { Payment, Purchase } from "../right/purchase.ts"

export const notCovered = Purchase.handlers({
  // expect: 'Declined'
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
