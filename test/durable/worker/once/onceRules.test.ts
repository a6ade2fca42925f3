import { expect, it } from "vitest"
import { judgeOnceCall, type KnownResults } from "../../../../src/durable/worker/once/onceRules.ts"

const row = { target: "Booked", payload: "1", later: null, cells: "{}", version: 2 }

it.each<[string, Partial<KnownResults>, string]>([
  ["nothing is stored", {}, "call"],
  ["the journal says that nothing was committed", { recorded: {} }, "call"],
  ["a later attempt has committed after all", { recorded: {}, row }, "replay"],
  ["the journal has the result", { recorded: { stored: row } }, "replay"],
  ["the journal and an old row have it", { recorded: { stored: row }, row: { ...row, version: 1 } }, "replay"],
  ["only a row has it", { row }, "replay"],
  ["the row has another version", { row, version: 3 }, "migrateRow"],
  ["the row has no version", { row: { ...row, version: undefined } }, "migrateRow"],
  ["the run cannot be migrated", { row, version: undefined }, "replay"],
  ["an earlier release left only a row", { recorded: "unknown", row }, "replay"],
  ["an earlier release left nothing", { recorded: "unknown" }, "askOperator"]
])("a call of `Durable.once`, if %s", (_, known, verdict) => {
  expect(judgeOnceCall({ recorded: undefined, row: undefined, version: 2, ...known })._tag).toBe(verdict)
})
