/** Rejects `.journal` with an unknown branch or a schema that does not match. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { Shop } from "../right/shop.ts"

const split = Shop.split("Gather", {
  count: () => 1,
  *name({ payload }) {
    return payload.id
  }
})
export const typo = split.journal({ cuont: Schema.Number }) // expect: "'cuont'", '"count"'
export const wrong = split.journal({ count: Schema.Number, name: Schema.Number }) // expect: "branch 'name'"
export const inMemory = split.journal({ count: Workflow.type<number>() }) // expect: 'InMemory'
export const noSchema = split.journal({ count: "number" }) // expect: 'string'

const items = Shop.forEach(
  "Pack",
  ({ payload }) => payload,
  ({ item }) => item
)
export const wrongItem = items.journal(Schema.Number) // expect: "each item of state 'Pack'"
export const perItem = items.journal({ one: Schema.String }) // expect: "'one'"
export const late = items.join({ _tag: "all" }, ({ to }) => to.Cancelled()).journal(Schema.String) // expect: "'journal'"

const Payment = Schema.Struct({ status: Schema.Literals(["paid", "open"]) })
const payments = Shop.split("Gather", { wide: () => ({ status: "paid" }), other: () => ({ status: "lost" as const }) })
export const widened = payments.journal({ wide: Payment }) // expect: "add 'as const'"
export const widenedItem = items.journal(Schema.Literal("lamp")) // expect: "add 'as const'"
export const otherLiteral = payments.journal({ other: Payment }) // expect: "branch 'other'"
const optional = Shop.split("Gather", { ...(Math.random() < 1 && { fee: (): number | undefined => 1 }) })
export const mayBeUndefined = optional.journal({ fee: Schema.Number }) // expect: "branch 'fee'"
