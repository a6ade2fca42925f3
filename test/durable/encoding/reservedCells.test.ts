import { Effect } from "effect"
import { expect, it } from "vitest"
import { Memory, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import type { LoadedRun } from "../../../src/durable/journal/Journal.ts"
import * as names from "../../../src/durable/journal/names.ts"
import { readData } from "../../../src/operate/cli/describeRun.ts"

it("the CLI shows no reserved entry as a value of the store", async () => {
  const fixed = Object.entries(names).flatMap(([key, name]) =>
    key.endsWith("Cell") && typeof name === "string" ? [name] : []
  )
  const all = [...fixed, names.finalCallCell("o-1/3"), names.actionCell(5, "retry"), names.eventCell("Step"), "total"]
  const cells = Object.fromEntries(all.map((name) => [name, "1"]))
  const run = { workflow: "Order", version: 1, cells } as LoadedRun
  const { events, store } = await Effect.runPromise(readData(make(new Memory()), run))
  expect([Object.keys(events), Object.keys(store)]).toEqual([["Step"], ["total"]])
})
