/** Rejects stubs that do not fit their state, branch, item or workflow. */
import { Data, Effect } from "effect"
import * as Testing from "sluice/testing"
import { purchase } from "../right/buying.ts"
import { Gather, Pack, Ship } from "../right/handlers.ts"
import { Offline, Payment, Purchase, Refused } from "../right/purchase.ts"
import { Charge, joined, joinedItems, Reserve } from "../right/rollback.ts"
import { Order, OutOfStock, Unpaid } from "../right/shop.ts"
import { Pay } from "../right/waiting.ts"
import { shop } from "../right/workflow.ts"

class Busy extends Data.TaggedError("Busy") {}
const order = new Order({ id: "a", total: 1 })

// Rejects a key that is not a state.
Testing.run(shop, order, { stubs: { Chek: Effect.never } }) // expect: "'Chek'", "'Check'"
Testing.run(shop, order, { stubs: { Shipped: Effect.never } }) // expect: "'Shipped'"
const misspelt = { Ship: Effect.never, Chek: Effect.never }
Testing.run(shop, order, { stubs: misspelt }) // expect: "'Chek' is not a state"

// Rejects a value that is not a stub for that state.
Testing.run(shop, order, { stubs: { Check: 1 } }) // expect: "'number'"
Testing.run(shop, order, { stubs: { Check: ({ to }) => to.Ship() } }) // expect: 'Ship', 'Gather', 'Rejected'
Testing.run(shop, order, { stubs: { Check: ({ to }) => to.Rejected(1) } }) // expect: "'number'", "'string'"
Testing.run(shop, order, { stubs: { Check: () => "Rejected" } }) // expect: "state 'Check' must return a transition"
Testing.run(shop, order, {
  // expect: "'Check'", 'on every path'
  stubs: { Check: ({ payload, to }) => (payload.total > 0 ? to.Gather(payload) : undefined) }
})
Testing.run(shop, order, { stubs: { Check: async ({ to }) => to.Rejected } }) // expect: "'Check'", 'call it'
Testing.run(shop, order, { stubs: { Check: ({ payload, to }) => to.Rejected(payload.parcels) } }) // expect: 'parcels'
Testing.run(shop, order, { stubs: { Check: Effect.succeed("Rejected") } }) // expect: "the Effect for state 'Check' succeeds", 'to.X(...)'
Testing.run(shop, order, { stubs: { Ship } }) // expect: "the stub for state 'Ship' is a handler", 'Testing.stub'
Testing.run(shop, order, { stubs: { Ship: Testing.items(Pack, Effect.never) } }) // expect: "'Pack'", "'Ship'"
Testing.run(shop, order, { stubs: { Check: Testing.stub(Reserve, Effect.never) } }) // expect: "'Check'", 'another definition'

// Rejects a stub that fails with an error that the workflow cannot raise.
Testing.run(shop, order, { stubs: { Ship: () => Effect.fail(new Busy()) } }) // expect: "'Ship' fails with 'Busy'", 'Testing.stub'
Testing.run(shop, order, { stubs: { Ship: Effect.fail(new Busy()) } }) // expect: "'Ship' fails with 'Busy'"
Testing.run(shop, order, { stubs: { Ship: Effect.fail("busy") } }) // expect: "'Ship' fails with", 'string'
// expect: "'Gather' fails with 'Unpaid'"
Testing.run(shop, order, { stubs: { Gather: () => Effect.fail(new Unpaid({ due: 1 })) } })

// `Testing.stub` must match the handler's work.
Testing.stub(Ship, ({ to }) => to.Packed()) // expect: "'Packed'", '"Pack"'
Testing.stub(Ship, Effect.succeed(1)) // expect: "the Effect for state 'Ship' succeeds"
Testing.stub(Ship, () => 1) // expect: "state 'Ship' must return a transition"
Testing.stub(Ship, Effect.fail(new Busy())) // expect: "'Ship' fails with 'Busy'", 'the real work'
Testing.stub(Ship, () => Effect.fail(new Busy())) // expect: "'Ship' fails with 'Busy'", 'the real work'
Testing.stub(Pay, Effect.fail(new Offline())) // expect: "'Pay' fails with 'Offline'"
Testing.stub(Charge, Effect.fail(new Offline())) // expect: "'Charge' fails with 'Offline'"
Testing.stub(Gather, Effect.never) // expect: "'Gather' is a split", 'Testing.branches'
Testing.stub(Pack, Effect.never) // expect: "'Pack' is a forEach", 'Testing.items'
Testing.stub(1, Effect.never) // expect: 'number'
Testing.stub(Purchase, Effect.never) // expect: 'typeof Purchase'

// `Testing.branches` must match the split's branches.
Testing.branches(Gather, { stok: Effect.never }) // expect: "'stok'", "'stock'"
Testing.branches(Ship, { stock: Effect.never }) // expect: "'Ship'", "'stock'"
Testing.branches(Gather, { stock: Effect.succeed("1") }) // expect: "'string'", "'number'"
Testing.branches(Gather, { stock: () => "1" }) // expect: "'string'", 'number'
Testing.branches(Gather, { stock: 1 }) // expect: "'number'"
Testing.branches(Gather, { stock: ({ to }) => (to ? 1 : 2) }) // expect: "'to'"
Testing.branches(Gather, { stock: Effect.fail(new Unpaid({ due: 1 })) }) // expect: "branch 'stock' fails with 'Unpaid'"
Testing.branches(Gather, { stock: () => Effect.fail(new Unpaid({ due: 1 })) }) // expect: "branch 'stock' fails with 'Unpaid'"
Testing.branches(joined, { weight: Effect.fail(new Offline()) }) // expect: "branch 'weight' fails with 'Offline'"

// `Testing.items` must match the items of the `forEach`.
Testing.items(Pack, () => "a") // expect: "'string'", 'number'
Testing.items(Pack, ({ item }) => item.size) // expect: "'size'"
Testing.items(Pack, Effect.fail(new Busy())) // expect: "the items of state 'Pack' fails with 'Busy'"
Testing.items(joinedItems, () => Effect.fail(new OutOfStock({ id: "" }))) // expect: "'Reserve'", "'OutOfStock'"
Testing.items(Ship, () => "a") // expect: "'Ship' is not a forEach"

// `Testing.layer` must match the workflow's exits and errors.
Testing.layer(Payment, ({ to }) => to.Payed({ receipt: "" })) // expect: "'Payed'", '"Paid"'
Testing.layer(Payment, ({ to }) => to.Paid({ receipt: 1 })) // expect: "'number'", "'string'"
Testing.layer(Payment, () => 1) // expect: "workflow 'Payment'", "'to'"
Testing.layer(Payment, Effect.succeed({ _tag: "Paid", payload: { receipt: "" } })) // expect: "workflow 'Payment'", "'to'"
Testing.layer(Payment, ({ input, to }) => to.Declined(input.total)) // expect: "'total'"
Testing.layer(Payment, Effect.fail(new Offline())) // expect: "workflow 'Payment' fails with 'Offline'", '.failure'
Testing.layer(purchase, Effect.never) // expect: 'Workflow<typeof Purchase'

// These stubs are correct, and must compile.
Testing.layer(Payment, Effect.fail(new Refused({ reason: "" })))
Testing.stub(Reserve, () => Effect.fail(new Offline()))
