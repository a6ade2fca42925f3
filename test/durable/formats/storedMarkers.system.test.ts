/** Tests runs stored by 0.2.0 and later releases whose next step depends on a marker that format 7 stores. */
import { DatabaseSync } from "node:sqlite"
import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { serverOfTests } from "../postgres.ts"
import { continuedBy } from "./continued.ts"
import { inFile, inServer, inStorage, textOf, upgradedCopyOf } from "./copies.ts"
import { readLedger, staying } from "./ledgers.ts"
import { formatOf, type Stored, savedAs, savedFrom } from "./manifest.ts"
import { resume } from "./marks/runs.ts"
import { journalAt } from "./place.ts"
import { startObject } from "./withObject.ts"

const age = "25 days"

/** What 0.2.0 does when it resumes these runs. */
const expectedOfFormat7 = readLedger("marks/continued.txt", {
  // The ledger retries these runs, which have ended.
  failed: staying("failed at Ship"),
  terminated: staying("cancelled at Call"),
  // These children had failed in memory. The retry's child would have another id, so it would pay each item under a
  // second key. `child-rows` is blocked in the ledger too, because its item has changed.
  "child-aab": staying("blocked at Child"),
  "child-aabc": staying("blocked at Child"),
  "child-abab": staying("blocked at Child")
})

/** What 0.13.0 does with its own runs. They have stored their lists, so a changed list no longer blocks them. */
const expectedOfFormat8 = readLedger("marks/continued-8.txt", {})

const expectedOf = (stored: Stored) => (formatOf(stored) < 8 ? expectedOfFormat7 : expectedOfFormat8)

describe.each(savedFrom("marks"))("unfinished runs from an earlier release (fixture: $name)", (stored) => {
  const continued = continuedBy(resume(formatOf(stored)))
  const expected = expectedOf(stored)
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
      expect(yield* Effect.provide(continued, inStorage(textOf(stored, age, "storage")))).toEqual(expected)
    })
  )

  it("the runs resume from a Durable Object's storage without repeating a side effect", async () => {
    await using object = await startObject()
    await object.call("query", textOf(stored, age, "object.sql"))
    expect(await object.call("continueMarks", String(formatOf(stored)))).toEqual(expected)
  })
})

// An item that had only started has no row if it had no undo or a plain `.compensate`, whatever its handler is today.
it.live.each(savedFrom("marks"))(
  "a changed list has the same outcome if its items now have an undo (fixture: $name)",
  (stored) =>
    Effect.gen(function* () {
      const continued = continuedBy(resume(formatOf(stored), true))
      expect(yield* Effect.provide(continued, yield* inFile(stored, age))).toEqual(expectedOf(stored))
    }).pipe(Effect.scoped)
)

// This proves that the tests above would catch an accidental rename of each string.
it.live.each(["/item.", "/value.", "/sample ", "/equal.", "signals behind"])(
  "runs from an older release behave differently if a special string in their journal is renamed (string: %s)",
  (mark) =>
    Effect.gen(function* () {
      const filename = yield* upgradedCopyOf(savedAs("format-7-marks"), age)
      const db = new DatabaseSync(filename)
      for (const [table, column] of [
        ["cell", "name"],
        ["cell", "value"],
        ["run", "notes"]
      ])
        db.prepare(`update sluice_${table} set ${column} = replace(${column}, ?, '/unknown')`).run(mark)
      db.close()
      expect(yield* Effect.provide(continuedBy(resume(7)), journalAt(filename))).not.toEqual(expectedOfFormat7)
    }).pipe(Effect.scoped)
)
