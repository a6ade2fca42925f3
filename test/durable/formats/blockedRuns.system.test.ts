import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { serverOfTests } from "../postgres.ts"
import { resume } from "./blocks/runs.ts"
import { continuedBy } from "./continued.ts"
import { inFile, inServer } from "./copies.ts"
import { readLedger, withKeysOfUndo } from "./ledgers.ts"
import { savedFrom } from "./manifest.ts"

const age = "25 days"

/** What 0.3.0 itself does when it continues these runs. */
const expected = readLedger("blocks/continued.txt", {
  batch: withKeysOfUndo,
  cancelled: withKeysOfUndo,
  expired: withKeysOfUndo
})

// The fixture also has runs that are waiting for a shared rate limit.
describe.each(savedFrom("blocks"))("blocked runs from an earlier release (fixture: $name)", (stored) => {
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
