/** Rejects a migration that misses a change, or names a wrong state or payload. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Carrier, Parcel, ParcelV1 } from "../right/parcels.ts"

const states = { Book: () => null as never }
const store = () => ({ seen: new Date(0) })
const signals = { Approval: () => ({ by: "Ada" }) }

export const nothing = Durable.migrate(ParcelV1, Parcel) // expect: 'Expected 3 arguments'
export const noStates = Durable.migrate(ParcelV1, Parcel, { store, signals }) // expect: "'states'", '"Book"'
export const noStore = Durable.migrate(ParcelV1, Parcel, { states, signals }) // expect: "'store'"
export const noSignals = Durable.migrate(ParcelV1, Parcel, { states, store }) // expect: "'signals'", '"Approval"'
export const gone = Durable.migrate(ParcelV1, Parcel, { states: {}, store, signals }) // expect: "'Book'"
export const others = Durable.migrate(ParcelV1, Parcel, {
  states: { Weigh: ({ payload, to }) => to.Weigh(payload) }, // expect: "'Book'"
  store: () => ({}), // expect: "'seen'"
  signals: {} // expect: "'Approval'"
})

export const wrong = Durable.migrate(ParcelV1, Parcel, {
  states: {
    Book: ({ payload, to }) => to.Quote(payload), // expect: 'number', 'grams'
    Weigh: ({ to }) => to.Wiegh({ customer: "" }), // expect: "'Wiegh'", '"Weigh"'
    Approve: ({ payload }) => payload.booking // expect: 'string', 'Parcel'
  },
  store: ({ store }) => ({ seen: store.seen }), // expect: 'number', 'Date'
  signals: { Approval: ({ payload }) => ({ by: payload.by }) } // expect: "'by'"
})
export const toAnExit = Durable.migrate(ParcelV1, Parcel, { states: { Book: ({ to }) => to.Lots() }, store, signals }) // expect: "'Lots'", '"Lost"'
export const promised = Durable.migrate(ParcelV1, Parcel, {
  states: { Book: async ({ to }) => to.Weigh({ customer: "" }) }, // expect: 'Promise'
  store,
  signals
})

export const neverWas = Durable.migrate(ParcelV1, Parcel, {
  states: { ...states, Bok: ({ payload, to }) => to.Weigh(payload) }, // expect: "'Bok' is not a state"
  store,
  signals,
  undo: { Bok: ({ payload }) => Effect.log(payload) } // expect: "'Bok' is not a state"
})
export const option = Durable.migrate(ParcelV1, Parcel, { states, store, signals, state: {} }) // expect: "'state' is not an option"
export const undone = Durable.migrate(ParcelV1, Parcel, {
  states,
  store,
  signals,
  undo: { Book: ({ payload }) => Carrier.use((carrier) => carrier.cancel(payload.bookin)) } // expect: "'bookin'"
})

class Renamed extends Workflow.define("Parcel", { version: 2 })
  .state("Weigh", Schema.Struct({ customer: Schema.String, grams: Schema.Number }), ["Sent"])
  .exit("Sent", Schema.Void)
  .start("Weigh") {}
class Short extends Workflow.define("Parcel")
  .state("Weigh", Schema.Struct({ customer: Schema.String }), ["Sent"])
  .exit("Sent", Schema.Void)
  .start("Weigh") {}
const weighed = { Weigh: () => null as never }
export const noInput = Durable.migrate(Short, Renamed, { states: weighed }) // expect: "'input'"
export const wrongInput = Durable.migrate(Short, Renamed, {
  states: weighed,
  input: ({ input }) => input // expect: "'grams'"
})

// Only a brand that a string gains needs no function.
const [BoxId, Cents] = [Schema.String.pipe(Schema.brand("BoxId")), Schema.Int.pipe(Schema.brand("Cents"))]
class Return1 extends Workflow.define("Return")
  .store({ gained: Schema.String, changed: Schema.String.pipe(Schema.brand("CustomerId")), number: Schema.Int })
  .state("Open", Schema.Void, ["Done"])
  .exit("Done")
  .start("Open") {}
class Return extends Workflow.define("Return", { version: 2 })
  .store({ gained: BoxId, changed: BoxId, number: Cents })
  .state("Open", Schema.Void, ["Done"])
  .exit("Done")
  .start("Open") {}
export const brands = Durable.migrate(Return1, Return, { store: () => ({}) }) // expect: 'changed', 'number'
