/** The ways to make a client, with and without `migrations`. */
import { Array, type Layer, Record, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import type { ClientArguments } from "sluice/types"
import { Box } from "./group.ts"

export class Parcel1 extends Workflow.durable("Parcel", { timeout: "1 day" })
  .state("Carry", Schema.String, ["Done"])
  .exit("Done")
  .start("Carry") {}

export class Parcel extends Workflow.durable("Parcel", { timeout: "1 day", version: 2 })
  .state("Carry", Schema.String, ["Done"])
  .exit("Done")
  .start("Carry") {}

const migrations = [Durable.migrate(Parcel1, Parcel)]
const journal = MemoryJournal.layer

export const migrating: Layer.Layer<Parcel, never, Durable.Journal> = Durable.client(Parcel, { migrations })

export const opened = open.client(Parcel, { journal, migrations })

/** Options that are shared between workflows may have the migrations of another one. */
export const tagged = open.client(Box, { journal, migrations, tags: ({ input }) => input })

export const mapped: ReadonlyArray<Layer.Layer<Parcel, never, Durable.Journal>> = [
  ...[Parcel].map(Durable.client),
  ...Array.map([Parcel], Durable.client),
  Record.map({ Parcel }, Durable.client).Parcel
]

export const withParameters = <D extends Workflow.AnyDefinition>(...args: Parameters<typeof Durable.client<D>>) =>
  Durable.client<D>(...args)

export const withArguments = <D extends Workflow.AnyDefinition>(
  definition: Parameters<typeof Durable.client<D>>[0],
  ...options: ClientArguments<D>
) => Durable.client<D>(definition, ...options)
