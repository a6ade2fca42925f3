/** Tests generated run ids, including on hosts where `crypto` is missing or incomplete. */
import { afterEach, describe, expect, it, vi } from "@effect/vitest"
import { makeRunId } from "../../../../src/core/engine/names/runId.ts"

afterEach(() => {
  vi.unstubAllGlobals()
})

/** The real `crypto`, saved so that it stays available while a test stubs the global. */
const crypto = globalThis.crypto

const throwing = () => {
  throw new Error("not here")
}

describe("generated run ids", () => {
  it.for([
    ["the standard `crypto`", crypto],
    [
      "a `crypto` that lacks `randomUUID`",
      { getRandomValues: (bytes: Uint8Array<ArrayBuffer>) => crypto.getRandomValues(bytes) }
    ],
    ["a `crypto` whose methods throw", { randomUUID: throwing, getRandomValues: throwing }],
    ["a `crypto` without methods", {}],
    ["no `crypto`", undefined]
  ] as const)(
    "ids are unique UUIDs that begin with a timestamp, whatever `crypto` support the platform has (available: %s)",
    ([, given]) => {
      vi.stubGlobal("crypto", given)
      const before = Date.now()
      const ids = Array.from({ length: 1_000 }, makeRunId)
      const after = Date.now()
      expect(new Set(ids).size).toBe(1_000)
      for (const id of ids) {
        expect(id).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/)
        const time = Number.parseInt(id.replace("-", "").slice(0, 12), 16)
        expect(time).toBeGreaterThanOrEqual(before)
        expect(time).toBeLessThanOrEqual(after)
      }
    }
  )
})
