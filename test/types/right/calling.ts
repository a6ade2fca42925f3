/** Branches and items that call another workflow. */
import { Join, Workflow } from "sluice"
import { Payment, Purchase } from "./purchase.ts"

export const paying = Purchase.forEach(
  "Pay",
  ({ payload }) => [payload, payload],
  Workflow.call(Payment, ({ index, item }) => ({ sum: item + index })),
  { concurrency: 2, name: ({ item }) => `${item} euro` }
)

export const Pay = paying
  .policy((item) => item.timeout("1 minute"))
  .join(Join.allSettled, ({ results, to }) =>
    to.Done(
      results.successes.map(({ value }) => (value._tag === "Paid" ? value.payload.receipt : value.payload)).join()
    )
  )

export const both = Purchase.split("Pay", {
  one: Workflow.call(Payment, ({ payload }) => ({ sum: payload })),
  other: ({ payload }) => payload
})
