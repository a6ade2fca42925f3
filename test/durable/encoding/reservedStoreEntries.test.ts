import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { expect, it } from "vitest"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { codecsOf } from "../../../src/durable/encoding/codecs.ts"
import { migratedStoreChanges } from "../../../src/durable/encoding/migratedRun.ts"
import type { LoadedRun } from "../../../src/durable/journal/Journal.ts"
import { runEntries } from "../../../src/durable/journal/runEntries.ts"
import * as names from "../../../src/durable/journal/storedNames.ts"
import { Migrations } from "../../../src/durable/versions/Migrations.ts"
import { readData } from "../../../src/operate/cli/describeRun.ts"

const fixed = Object.values(runEntries).flatMap(({ name }) => (typeof name === "string" ? [name] : []))
const reserved = [...fixed, names.finalChildEntryName("o-1/3"), names.actionEntryName(5, "retry")]

it("the CLI does not show Sluice's reserved entries as part of a run's store", async () => {
  const all = [...reserved, names.eventEntryName("Step"), "total"]
  const cells = Object.fromEntries(all.map((name) => [name, "1"]))
  const run = { workflow: "Order", version: 1, cells } as LoadedRun
  const { events, store } = await Effect.runPromise(readData(make(new MemoryDatabase()), run))
  expect([Object.keys(events), Object.keys(store)]).toEqual([["Step"], ["total"]])
})

it("migrating a run does not rewrite Sluice's internal entries in the store", () => {
  const Old = Workflow.durable("W", { version: 1, timeout: Infinity })
    .state("A", Schema.Null, ["B"])
    .exit("B")
    .start("A")
  const New = Workflow.durable("W", { version: 2, timeout: Infinity })
    .state("A", Schema.Null, ["B"])
    .exit("B")
    .start("A")
  const migration = Durable.migrate(Old, New)
  const migrations = new Migrations(migration.to, [migration], codecsOf(migration.to))
  const before = Object.fromEntries(reserved.map((name) => [name, '{"seq":1}']))
  const { cells } = migrations.migrateInputAndStore({ version: 1, input: "null", cells: before })
  expect(Object.keys(cells)).toEqual(reserved.filter((name) => name !== names.separateStoreEntryName))
  expect(migratedStoreChanges(before, cells, migration.to)).toEqual({ [names.separateStoreEntryName]: null })
})
