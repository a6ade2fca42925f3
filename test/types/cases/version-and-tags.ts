/** Rejects an invalid version or tag. */
import { Schema } from "effect"
import { Workflow } from "sluice"

export const zero = Workflow.define("Order", { version: 0 }) // expect: 'at least 1, not 0'
export const fraction = Workflow.define("Order", { version: 1.5 }) // expect: 'whole number', '1.5'
export const text = Workflow.define("Order", { version: "2" }) // expect: 'string', 'number'
export const option = Workflow.define("Order", { verison: 2 }) // expect: "'verison'"

const order = Workflow.define("Order").tag("customer", Schema.String)
export const twice = order.tag("customer", Schema.String) // expect: "'customer' is declared twice"
export const object = order.tag("address", Schema.Struct({ town: Schema.String })) // expect: 'string | number | boolean'
export const inMemory = order.tag("when", Workflow.type<string>()) // expect: 'InMemory'
declare const name: string
export const anyName = order.tag(name, Schema.String) // expect: 'a name has the type string'

export const none = order.tag("shop", Schema.String, { concurrency: 0 }) // expect: 'concurrency must be', 'at least 1, not 0'
export const half = order.tag("shop", Schema.String, { concurrency: 1.5 }) // expect: 'whole number', '1.5'
export const rate = order.tag("shop", Schema.String, { rate: { limit: 0, window: "1 minute" } }) // expect: 'limit must be', 'at least 1, not 0'
export const window = order.tag("shop", Schema.String, { rate: { limit: 100, window: "1 minte" } }) // expect: '"1 minte"'
export const misspelt = order.tag("shop", Schema.String, { concurency: 1 }) // expect: "'concurency'"
