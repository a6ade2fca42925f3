/** Rejects an invalid `from` option. */
import { type Hold, Purchase } from "../right/purchase.ts"
import { Order } from "../right/shop.ts"
import { shop } from "../right/workflow.ts"

const order = new Order({ id: "a", total: 1 })

export const notAnEntry = shop.run(order, { from: { Gather: order } }) // expect: "'Gather'"
export const wrongPayload = Purchase.run(order, { from: { Reserve: 1 } }) // expect: 'number', 'Order'
declare const hold: typeof Hold.Type
export const noEntry = Purchase.fork(order, { from: { Charge: hold } }) // expect: "'Charge'"
