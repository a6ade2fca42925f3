import { readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { serverOfTests } from "../postgres.ts"
import { resume } from "./blocks/runs.ts"
import { continuedBy } from "./continued.ts"
import { inFile, inServer, type Stored } from "./copies.ts"

const fixtures: ReadonlyArray<Stored> = [
  { name: "format-7-0.3.0-blocks", written: "2026-12-29T10:39:04Z" },
  { name: "format-7-0.4.0-blocks", written: "2026-12-30T01:02:25Z" },
  { name: "format-7-0.5.0-blocks", written: "2026-12-30T10:45:26Z" },
  { name: "format-7-0.6.0-blocks", written: "2026-12-31T12:44:15Z" },
  { name: "format-7-0.7.0-blocks", written: "2027-01-01T07:50:18Z" },
  { name: "format-7-0.8.0-blocks", written: "2027-01-01T21:35:45Z" },
  { name: "format-7-0.9.0-blocks", written: "2027-01-02T12:15:06Z" },
  { name: "format-7-0.10.0-blocks", written: "2027-01-03T06:05:57Z" },
  { name: "format-7-0.11.0-blocks", written: "2027-01-04T06:37:09Z" }
]
const age = "25 days"

/** What 0.3.0 itself does when it continues these runs. */
const expected = readFileSync(join(import.meta.dirname, "blocks/continued.txt"), "utf8")
  .trimEnd()
  .split("\n")

// The fixture also has runs that are waiting for a shared rate limit.
describe.each(fixtures)("blocked runs from an earlier release (fixture: $name)", (stored) => {
  const server = serverOfTests()
  it.live.each([
    ["SQLite", inFile(stored, age)],
    ["PostgreSQL", Effect.suspend(() => inServer(stored, age, server().url))]
  ] as const)("the runs resume with their original idempotency keys (database: %s)", ([, copy]) =>
    Effect.gen(function* () {
      expect(yield* Effect.provide(continuedBy(resume), yield* copy)).toEqual(expected)
    }).pipe(Effect.scoped)
  )
})
