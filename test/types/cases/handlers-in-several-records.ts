/** Checks each record of handlers where it is written, and rejects a state that appears in two records. */
import { Check, Gather, Pack, Ship } from "../right/handlers.ts"
import { Shop } from "../right/shop.ts"

const ordering = Shop.handlers({ Check, Gather })

export const twice = Shop.merge([ordering, { Ship, Gather }, { Pack }]) // expect: "'Gather'", 'another record'
export const twiceOfThree = Shop.merge([{ Check }, { Ship, Pack }, { Gather, Check, Ship }]) // expect: "'Check'", "'Ship'"
export const missing = Shop.implement(Shop.merge([ordering, { Ship }])) // expect: 'Pack'
export const unmerged = Shop.implement([ordering, { Ship, Pack }]) // expect: 'Check', 'Gather', 'Ship', 'Pack'

export const misspelt = Shop.handlers({
  Check,
  Gathr: ({ payload, to }) => to.Ship(payload) // expect: "'Gathr'"
})
export const elsewhere = Shop.handlers({
  Ship: ({ payload, to }) => (payload.parcels > 0 ? to.Shipped({ parcels: 1 }) : to.Cancelled()) // expect: "'Shipped'", '"Pack"'
})
export const neverTaken = Shop.handlers({
  Ship: ({ to }) => to.Cancelled() // expect: "'Ship'", "'Pack'"
})
