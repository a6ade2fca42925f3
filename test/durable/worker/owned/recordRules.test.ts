/** The rules of the work records are pure functions, so they are tested here without a run. */
import { Cause } from "effect"
import { describe, expect, it } from "vitest"
import { addressOf } from "../../../../src/durable/records/workRecords.ts"
import {
  applyEvent,
  isStored,
  type LiveRecord,
  type RecordEvent
} from "../../../../src/durable/worker/owned/recordRules.ts"

const cause = Cause.fail("declined")
const namesAfter = (record: LiveRecord, event: RecordEvent, address = ".card") =>
  Object.keys(applyEvent(address, record, event))

it.each([
  ["work 0 card", ".card"],
  ["timeout 12 two words", ".two words"],
  ["loser undo", ".undo"],
  ["late line\nbreak", ".line\nbreak"],
  ["start 0 2 guard card", ".card"],
  ["start 0 2 guard", ""],
  ["state policy 1", ""],
  ["overtaken 7", ""],
  ["handler 1 signal/12", "/signal/12"],
  ["undo o/1/undo/0", "undo o/1/undo/0"]
])("the entry %j belongs to the record %j", (name, address) => {
  expect(addressOf(name)).toBe(address)
})

describe("a retry", () => {
  const record = {
    "work 0 card": { cause },
    "retry 1 card": { position: { until: 5, count: 2 } },
    "timeout 2 card": { position: { until: 9, hasFired: true } },
    "retry 3 card": { position: { until: 20, count: 2, innerCount: 2 } },
    "timeout 4 card": { position: { until: 99 } }
  } as const

  it("of a branch clears what it wraps, and counts the inner retries", () => {
    expect(applyEvent(".card", record, { _tag: "branchRetried", branch: "card", layer: 3 })).toEqual({
      "retry 3 card": { position: { until: 20, count: 2, innerCount: 4 } },
      "timeout 4 card": { position: { until: 99 } }
    })
  })

  it("of the state clears its branches, but no handler's call and no undo", () => {
    const counts = ["", ".card", "/signal/1", "undo o/0"].map(
      (at) => namesAfter(record, { _tag: "stateRetried" }, at).length
    )
    expect(counts).toEqual([0, 0, 5, 5])
  })
})

describe("an operator's retry", () => {
  const record = {
    "retry 1 card": { position: { until: 5, count: 2 } },
    "work 2 card": { cause, handledAt: 10 },
    "loser card": { cause, handledAt: 10 },
    "timeout 3 card": { position: { until: 9 }, handledAt: 10, hasGivenUpChild: true }
  } as const

  it.each([
    [{ hasFailed: true, startsAfresh: true, keepsLosers: false }, ["timeout 3 card"]],
    [{ hasFailed: true, startsAfresh: true, keepsLosers: true }, ["loser card", "timeout 3 card"]],
    [{ hasFailed: false, startsAfresh: false, keepsLosers: false }, ["retry 1 card", "work 2 card", "timeout 3 card"]]
  ])("finds only what the block %j has kept", (block, names) => {
    expect(namesAfter(record, { _tag: "blocked", ...block })).toEqual(names)
  })

  it.each([
    [{ at: 11, keepsLosers: false, replaced: new Set<string>() }, ["retry 1 card", "timeout 3 card"]],
    [{ at: 11, keepsLosers: true, replaced: new Set([".card"]) }, ["retry 1 card", "loser card"]],
    [{ at: 10, keepsLosers: false, replaced: new Set([".card"]) }, Object.keys(record)]
  ])("drops the earlier reasons, unless they are permanent (%#)", (retry, names) => {
    expect(namesAfter(record, { _tag: "reopened", ...retry })).toEqual(names)
  })
})

it("a pause moves the timeouts that are still running, once, and no date", () => {
  const record = {
    "timeout 1 card": { position: { until: 150, isPausable: true } },
    "timeout 2 card": { position: { until: 100, isPausable: true } },
    "timeout 3 card": { position: { until: 150 } },
    "retry 4 card": { position: { until: 300, count: 1, since: 90 } }
  } as const
  const event = { _tag: "resumed", pause: { from: 100, to: 1100 } } as const
  const resumed = applyEvent(".card", record, event)
  expect(Object.values(resumed).map(({ position }) => [position!.until, position!.since])).toEqual([
    [1150, undefined],
    [100, undefined],
    [150, undefined],
    [300, 890]
  ])
  expect(applyEvent(".card", resumed, event)).toEqual(resumed)
})

it("ending the delays moves only the attempts that are still to come", () => {
  const record = {
    "retry 1 card": { position: { until: 500, error: "Down" } },
    "retry 2 card": { position: { until: 50, error: "Down" } },
    "timeout 3 card": { position: { until: 900 } }
  }
  const ended = applyEvent(".card", record, { _tag: "delaysEnded", at: 100 })
  expect(Object.values(ended).map(({ position }) => position!.until)).toEqual([100, 50, 900])
})

describe("what is stored", () => {
  const facts = {
    hasUndoneWork: false,
    restartsOften: false,
    isGuardedChange: () => false,
    survivesJournal: () => false
  }
  const storedAfter = (event: RecordEvent) => {
    const record = {
      "timeout 1 card": { position: { until: 9 }, isProvisional: true },
      "work 0 card": { cause, isProvisional: true }
    }
    const entries = Object.entries(applyEvent(".card", record, event))
    return entries.flatMap(([name, entry]) => (isStored(name, entry, { ...facts, restartsOften: true }) ? name : []))
  }

  it("an interrupted attempt gets its timeout again, and waiting work does not", () => {
    expect(storedAfter({ _tag: "interrupted" })).toEqual(["work 0 card"])
    expect(storedAfter({ _tag: "idle" })).toEqual(["timeout 1 card", "work 0 card"])
  })

  it.each([
    ["work 0 card", { cause }, {}, false],
    ["work 0 card", { cause }, { survivesJournal: (): boolean => true }, true],
    ["work 0 card", { cause }, { hasUndoneWork: true }, true],
    ["work 1 card", { cause, handledAt: 1 }, {}, true],
    ["work 0 card", { cause }, { hasUndoneWork: true, isGuardedChange: (): boolean => true }, false],
    ["undo o/0", { cause }, {}, true],
    ["loser card", { cause: Cause.interrupt() }, { survivesJournal: (): boolean => true, restartsOften: true }, false],
    ["loser card", { cause: Cause.interrupt() }, { hasUndoneWork: true }, true]
  ])("the failure %s is stored if repeating its work would be worse (%#)", (name, entry, known, expected) => {
    expect(isStored(name, entry, { ...facts, ...known })).toBe(expected)
  })
})

it("a migration to another state drops the records of the old work, but not those of an undo", () => {
  const counts = ["", ".card", "undo o/0"].map(
    (at) => namesAfter({ "work 0 card": { cause } }, { _tag: "moved" }, at).length
  )
  expect(counts).toEqual([0, 0, 1])
})

it("an outer retry of a branch also counts the retries that an inner one has inherited", () => {
  const record = {
    "retry 2 card": { position: { until: 5, count: 2, innerCount: 3 } },
    "retry 3 card": { position: { until: 20, count: 1 } }
  }
  expect(applyEvent(".card", record, { _tag: "branchRetried", branch: "card", layer: 3 })).toEqual({
    "retry 3 card": { position: { until: 20, count: 1, innerCount: 5 } }
  })
})
