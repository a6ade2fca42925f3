/**
 * Source code of the modules for the `sluice runs` tests: a durable order workflow, a service that executes it, and the
 * workflow's next version.
 */

const imports = `
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
`

const OrderV1 = `Workflow.durable("Order", { timeout: Infinity })
  .tag("item", Schema.String)
  .failure(Schema.Union([Schema.String, Schema.Struct({ card: Schema.Redacted(Schema.String) })]))
  .signal("Approval", Schema.Struct({ by: Schema.String }))
  .signal("Ask", Schema.Void, { reply: Schema.String })
  .event("Step", Schema.Int, { keep: true })
  .store({ paid: Schema.Boolean, pin: Schema.Redacted(Schema.String) })
  .state("Charge", Schema.Struct({ item: Schema.String, card: Schema.Redacted(Schema.String) }), ["Approve"])
  .state("Approve", Schema.Struct({ receipt: Schema.String }), ["Shipped"])
  .exit("Shipped", Schema.Struct({ by: Schema.String }))
  .start("Charge")`

const OrderV2 = `Workflow.durable("Order", { version: 2, timeout: Infinity })
  .tag("item", Schema.String)
  .failure(Schema.String)
  .signal("Approval", Schema.Struct({ by: Schema.String }))
  .state("Charge", Schema.Struct({ item: Schema.String, card: Schema.Redacted(Schema.String) }), ["Confirm"])
  .state("Confirm", Schema.Struct({ receipt: Schema.String }), ["Shipped"])
  .exit("Shipped", Schema.Struct({ by: Schema.String }))
  .start("Charge")`

export const durableModules = {
  "orders.mjs": `${imports}
export class Order extends ${OrderV1} {}
export const order = Order.implement({
  Charge: ({ emit, payload, store, to }) => {
    if (payload.item === "nothing") return Effect.fail("There is no \\x1b[31mnothing")
    if (payload.item === "air") return Effect.die(new Error("Not charged", { cause: new RangeError("no \\x1b[31mweight") }))
    if (payload.item === "gold") return Effect.fail({ card: payload.card })
    return Effect.gen(function* () {
      yield* emit.Step(1)
      yield* store.set("paid", true)
      yield* store.set("pin", payload.card)
      return to.Approve({ receipt: payload.item + " is paid" })
    })
  },
  Approve: Order.wait("Approve", {
    Approval: ({ signal, to }) => to.Shipped(signal),
    Ask: ({ payload, stay }) => stay(payload.receipt)
  })
})
`,
  "hasty.mjs": `${imports}
export class Order extends ${OrderV1.replace("Infinity", "1000")} {}
`,
  "pair.mjs": `${imports}
const small = (name) => Workflow.durable(name, { timeout: Infinity }).state("Begin", Schema.Void, ["Done"]).exit("Done").start("Begin")
export const First = small("One")
export const Second = small("Two")
`,
  "parcels.mjs": `${imports}
export class Parcel extends Workflow.durable("Parcel", { timeout: Infinity })
  .tag("customer", Schema.String)
  .state("Send", Schema.Void, ["Sent"])
  .exit("Sent", Schema.Void)
  .start("Send") {}
`,
  // Executes the runs in both a SQLite file and PostgreSQL. Tells its parent process once it is ready, and then keeps
  // running.
  "service.mjs": `${imports}
import { PgClient } from "@effect/sql-pg"
import { Redacted } from "effect"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { order } from "./orders.mjs"
const file = SqliteJournal.layer({ filename: "orders.db" })
const server = PostgresJournal.layer({ schema: "shop" }).pipe(
  Layer.provide(PgClient.layer({ url: Redacted.make(process.argv[2]) }))
)
const tags = ({ input }) => ({ item: input.item })
const live = Layer.mergeAll(...[file, server].map((journal) => Layer.fresh(Durable.layer(order, { tags })).pipe(Layer.provide(journal))))
Effect.runFork(Effect.andThen(Effect.sync(() => process.send("up")), Effect.never).pipe(Effect.provide(live)))
`,
  "next.mjs": `${imports}
import { Order as OrderV1 } from "./orders.mjs"
export class Order extends ${OrderV2} {}
export const migrations = [Durable.migrate(OrderV1, Order, { states: { Approve: ({ payload, to }) => to.Confirm(payload) } })]
`,
  "no-migration.mjs": `export { Order } from "./next.mjs"
`
} as const
