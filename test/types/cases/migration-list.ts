/** Rejects a list of migrations that does not lead to the current version. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { fromV1, Parcel, ParcelV1 } from "../right/parcels.ts"

const tags = () => ({ customer: "c-7", urgent: false })
declare const parcel: Workflow.Workflow<typeof Parcel, never, never>

class Third extends Workflow.define("Parcel", { version: 3 })
  .state("Weigh", Schema.Struct({ customer: Schema.String }), ["Sent"])
  .exit("Sent", Schema.Void)
  .start("Weigh") {}
class Fourth extends Workflow.durable("Parcel", { timeout: "1 day", version: 4 })
  .state("Weigh", Schema.Struct({ customer: Schema.String }), ["Sent"])
  .exit("Sent", Schema.Void)
  .start("Weigh") {}
class Letter extends Workflow.durable("Letter", { timeout: "1 day", version: 4 })
  .state("Weigh", Schema.Struct({ customer: Schema.String }), ["Sent"])
  .exit("Sent", Schema.Void)
  .start("Weigh") {}
const fourth = Fourth.implement({ Weigh: ({ to }) => to.Sent() })
const letter = Letter.implement({ Weigh: ({ to }) => to.Sent() })
const fromThird = Durable.migrate(Third, Fourth)

export const gap = Durable.layer(fourth, { migrations: [fromV1, fromThird] }) // expect: 'no migration from version 2 to 4'
export const twice = Durable.layer(fourth, { migrations: [fromThird, fromThird] }) // expect: 'there are two migrations from version 3'
export const beyond = Durable.layer(parcel, { tags, migrations: [fromV1, fromThird] }) // expect: 'goes to version 4, beyond version 2 of the workflow'
export const another = Durable.layer(letter, { migrations: [fromThird] }) // expect: "'Parcel'", "'Letter'"
export const notInAList = Durable.layer(fourth, { migrations: fromThird }) // expect: 'Migration<"Parcel", 3, 4, never>'

export const back = Durable.migrate(Parcel, ParcelV1) // expect: 'not from 2 to 1'
export const nowhere = Durable.migrate(Parcel, Parcel) // expect: 'not from 2 to 2'
export const elsewhere = Durable.migrate(Third, Letter) // expect: "both definitions need the same name, not 'Parcel' and 'Letter'"
