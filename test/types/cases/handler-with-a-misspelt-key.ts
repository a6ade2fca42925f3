/** Rejects a misspelt key in the record of handlers. */
import { Check, Pack, Ship } from "../right/handlers.ts"
import { Shop } from "../right/shop.ts"

// expect: 'Gathr', "'Gather' is missing"
export const shop = Shop.implement({
  Check,
  Gathr: ({ payload, to }) => (payload.total > 1 ? to.Ship({ id: payload.id, parcels: 1 }) : to.Rejected("no")),
  Ship,
  Pack
})

declare const logged: <C, Out>(f: (context: C) => Out) => (context: C) => Out
export const withinHelpers = [
  Shop.handlers({ Check, Gathr: logged(({ payload, to }) => to.Ship(payload)) }), // expect: "'Gathr' is not a state"
  Shop.handlers({ Gathr: ({ payload, to }) => to.Ship(payload) }) // expect: "'Gathr' is not a state"
]
