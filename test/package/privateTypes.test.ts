/** `sluice/types/*` exposes every file directly in `core/types`, for the sake of old declaration files. */
import { readdirSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"

/** Never add to this list. A release has made these files public, so they cannot move either. */
const exposed = `
  AnyHandler Branches Cases Context CronText EventOf Handlers JoinRule JoinSummary Journal Keys KnownStrategy
  Literal Migration Name OneName Own Place Places Policy Problem Result RetryPolicyOptions RunOptions Scenarios
  ShortDuration Soundness Storable Store Stubs Table Transition Value deprecated`

it("a new file of types goes into `core/types/internal`, where it is not public", () => {
  const entries = readdirSync(join(import.meta.dirname, "../../src/core/types"))
  const expected = [
    ...exposed
      .trim()
      .split(/\s+/)
      .map((name) => `${name}.ts`),
    "internal"
  ]
  expect(entries.sort()).toEqual(expected.sort())
})
