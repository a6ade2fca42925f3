/**
 * Tests the format of idempotency keys and child run ids, and the generation numbers in them. External services store
 * these strings, so never edit the expected values.
 */
import { describe, expect, it, vi } from "vitest"
import {
  firstGeneration,
  formatChildId,
  formatKey,
  Generations,
  makeOrigin,
  parseCallingGeneration,
  possibleParentIds,
  type WorkId
} from "../../../../src/core/engine/names/idempotencyKeys.ts"
import { compensationKey } from "../../../../src/core/engine/names/storedNames.ts"

const origin = "o-17/k3f9a2c1"
const flight: WorkId = { state: 1, branch: { name: "flight" }, number: 1 }

describe("idempotency keys", () => {
  // These strings pin version 2 of the format.
  it("idempotency keys and child run ids have a fixed text format", () => {
    expect([
      formatKey(origin, 3, firstGeneration),
      formatKey(origin, 3, { state: 2, number: 2 }),
      formatKey(origin, 3, flight),
      formatKey(origin, 3, { ...flight, number: 2 }),
      formatKey(origin, 3, { ...flight, state: 2, branch: { name: "Ada & Bob v1.0/x\ud800" } }),
      compensationKey(origin, 3, 5),
      formatChildId(origin, 3, firstGeneration),
      formatChildId(origin, 3, flight)
    ]).toEqual([
      "o-17/k3f9a2c1/3",
      "o-17/k3f9a2c1/3.2",
      "o-17/k3f9a2c1/3/1.flight",
      "o-17/k3f9a2c1/3/1.flight.2",
      "o-17/k3f9a2c1/3/2.Ada%20%26%20Bob%20v1%2E0%2Fx%EF%BF%BD",
      "o-17/k3f9a2c1/3/undo/5",
      "o-17/k3f9a2c1/3/1",
      "o-17/k3f9a2c1/3/1.flight"
    ])
  })

  it("a key starts with the run's id followed by 8 random letters and digits", () => {
    expect(makeOrigin("o-17")).toMatch(/^o-17\/[0-9a-z]{8}$/)
    expect(new Set(Array.from({ length: 1000 }, () => makeOrigin("o-17"))).size).toBe(1000)
  })

  it("two runs get different key prefixes even if they share an id and `Math.random` returns a constant", () => {
    using _ = vi.spyOn(Math, "random").mockReturnValue(0.5)
    expect(makeOrigin("o-17")).not.toBe(makeOrigin("o-17"))
  })
})

describe("child run ids", () => {
  it.each([firstGeneration, { state: 3, number: 3 }, flight, { state: 2, branch: { name: "a.b/7" }, number: 4 }])(
    "a child run's id identifies the parent and the calling step (caller: %o)",
    (generation) => {
      const id = formatChildId(origin, 3, generation)
      expect(parseCallingGeneration(id)).toEqual(generation)
      expect(possibleParentIds(id)).toEqual([origin, "o-17"])
    }
  )
})

describe("the counter in an idempotency key", () => {
  // Work that was compensated needs a new key, so its counter value is used up.
  it("consecutive key counters are saved compactly, so using up 1 to 4 saves just 4", () => {
    const generations = new Generations()
    const end = (...numbers: ReadonlyArray<number>) => {
      for (const number of numbers) generations.end({ state: 1, branch: flight.branch, number })
    }
    end(3, 1)
    expect(generations.data).toEqual({ ".flight": [1, 3] })
    expect(generations.current(flight.branch, undefined)).toEqual({ ...flight, number: 2 })
    end(2, 4)
    expect(generations.data).toEqual({ ".flight": [4] })
    expect(new Generations(generations.data).current(flight.branch, undefined).number).toBe(5)
    expect(generations.current(undefined, undefined)).toEqual(firstGeneration)
  })
})
