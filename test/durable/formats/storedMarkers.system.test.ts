/** Tests runs stored by 0.2.0 and 0.3.0 whose next step depends on a marker that format 7 stores. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { serverOfTests } from "../postgres.ts"
import { continuedBy } from "./continued.ts"
import { copyOf, inFile, inServer, inStorage, type Stored, textOf } from "./copies.ts"
import { resume } from "./marks/runs.ts"
import { journalAt } from "./place.ts"
import { startObject } from "./withObject.ts"

const stored: Stored = { name: "format-7-marks", written: "2026-12-28T19:04:30Z" }
const asTexts: Stored = { ...stored, written: "2026-12-28T23:29:49Z" }
const storedBy030: Stored = { name: "format-7-0.3.0-marks", written: "2026-12-29T10:17:30Z" }
const storedBy040: Stored = { name: "format-7-0.4.0-marks", written: "2026-12-30T01:01:39Z" }
const storedBy050: Stored = { name: "format-7-0.5.0-marks", written: "2026-12-30T10:45:34Z" }
const storedBy060: Stored = { name: "format-7-0.6.0-marks", written: "2026-12-31T12:44:36Z" }
const storedBy070: Stored = { name: "format-7-0.7.0-marks", written: "2027-01-01T07:50:47Z" }
const storedBy080: Stored = { name: "format-7-0.8.0-marks", written: "2027-01-01T21:36:02Z" }
const storedBy090: Stored = { name: "format-7-0.9.0-marks", written: "2027-01-02T12:15:52Z" }
const storedBy0100: Stored = { name: "format-7-0.10.0-marks", written: "2027-01-03T06:07:02Z" }
const storedBy0110: Stored = { name: "format-7-0.11.0-marks", written: "2027-01-04T06:38:02Z" }
const age = "25 days"
const continued = continuedBy(resume)

/** What 0.2.0 does when it resumes these runs. */
const expected = readFileSync(join(import.meta.dirname, "marks/continued.txt"), "utf8")
  .trimEnd()
  .split("\n")

describe.each([
  { stored, asTexts },
  { stored: storedBy030, asTexts: storedBy030 },
  { stored: storedBy040, asTexts: storedBy040 },
  { stored: storedBy050, asTexts: storedBy050 },
  { stored: storedBy060, asTexts: storedBy060 },
  { stored: storedBy070, asTexts: storedBy070 },
  { stored: storedBy080, asTexts: storedBy080 },
  { stored: storedBy090, asTexts: storedBy090 },
  { stored: storedBy0100, asTexts: storedBy0100 },
  { stored: storedBy0110, asTexts: storedBy0110 }
])("unfinished runs from an earlier release (fixture: $stored.name)", ({ asTexts, stored }) => {
  const server = serverOfTests()
  it.live.each([
    ["SQLite", inFile(stored, age)],
    ["PostgreSQL", Effect.suspend(() => inServer(stored, age, server().url))]
  ] as const)("the current release resumes the runs without repeating a side effect (database: %s)", ([, copy]) =>
    Effect.gen(function* () {
      expect(yield* Effect.provide(continued, yield* copy)).toEqual(expected)
    }).pipe(Effect.scoped)
  )

  it.live("the runs resume from browser storage without repeating a side effect", () =>
    Effect.gen(function* () {
      expect(yield* Effect.provide(continued, inStorage(textOf(asTexts, age, "storage")))).toEqual(expected)
    })
  )

  it("the runs resume from a Durable Object's storage without repeating a side effect", async () => {
    await using object = await startObject()
    await object.call("query", textOf(asTexts, age, "object.sql"))
    expect(await object.call("continueMarks")).toEqual(expected)
  })
})

// This proves that the tests above would catch an accidental rename of each string.
it.live.each([
  "/item.",
  "/value.",
  "/named.",
  "/sample ",
  "/equal.",
  '/callee [\\"item',
  "moving signals",
  "signals behind",
  "endedWithCaller"
])(
  "runs from an older release behave differently if a special string in their journal is renamed (string: %s)",
  (mark) =>
    Effect.gen(function* () {
      const filename = yield* copyOf(stored, age)
      const db = new DatabaseSync(filename)
      for (const [table, column] of [
        ["cell", "name"],
        ["cell", "value"],
        ["run", "notes"]
      ])
        db.prepare(`update sluice_${table} set ${column} = replace(${column}, ?, '/unknown')`).run(mark)
      db.close()
      expect(yield* Effect.provide(continued, journalAt(filename))).not.toEqual(expected)
    }).pipe(Effect.scoped)
)
