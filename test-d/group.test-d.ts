/** Checks what the Layers of a `Durable.group` provide and need. */
import { Context, type Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Migration } from "sluice/types"
import { expectError, expectType } from "tsd"

class Bank extends Context.Service<Bank, 1>()("Bank") {}
class Stock extends Context.Service<Stock, 2>()("Stock") {}

class Parcel extends Workflow.durable("Parcel", { timeout: "1 day" })
  .tag("box", Schema.String)
  .state("Book", Schema.Struct({ box: Schema.String }), ["Done"])
  .exit("Done")
  .start("Book") {}
class Batch extends Workflow.durable("Batch", { version: 2, timeout: "1 day" })
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ship") {}
class Batch1 extends Workflow.durable("Batch", { timeout: "1 day" })
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ship") {}

declare const parcel: Workflow.Workflow<typeof Parcel, never, Bank | Batch>
declare const batch: Workflow.Workflow<typeof Batch, never, Parcel>
declare const batch1: Workflow.Workflow<typeof Batch1, never, never>
declare const fromV1: Migration<"Batch", 1, 2, Stock>

// The workflows provide each other, in any order. The workers need the services of handlers and migrations.
const shop = Durable.group()
  .add(batch, { migrations: [fromV1] })
  .add(parcel, { tags: ({ input }) => input })
expectType<Layer.Layer<Batch | Parcel, never, Durable.Journal | Bank | Stock>>(shop.layer())
expectType<Layer.Layer<Batch | Parcel, never, Durable.Journal>>(shop.client)
expectType<ReadonlyArray<typeof batch | typeof parcel>>(shop.workflows)

// A child that is not in the group has to be provided.
expectType<Layer.Layer<Batch, never, Durable.Journal | Parcel>>(Durable.group().add(batch).layer())

// `tags` is required if the definition declares tags.
expectError(Durable.group().add(parcel))
expectError(Durable.group().add(parcel, { concurrency: 1 }))

// A workflow can be added only once, but beside another version of itself.
expectError(shop.add(batch))
expectType<Layer.Layer<Batch | Batch1, never, Durable.Journal>>(Durable.group().add(batch).add(batch1).client)
