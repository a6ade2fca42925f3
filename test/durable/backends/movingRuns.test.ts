/** Runs keep moving while a list is read. It must have each run that matched throughout, and none that fails the filter. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as fc from "fast-check"
import { findKeys, type IndexRange, planSearches, type Tables } from "../../../src/durable/backends/list.ts"
import { forEachRun } from "../../../src/durable/journal/forEachPage.ts"
import type { RunFilter } from "../../../src/durable/journal/Journal.ts"
import { adaptShortcuts } from "../../../src/durable/journal/shortcuts.ts"
import { newRun } from "../journal/journal.ts"
import { sqliteJournal } from "../kinds.ts"

const tables: Tables = { schema: "main", ownedCondition: "owned", unownedCondition: "unowned" }

const places = [{ place: "A" }, { place: "B" }]

/** A run is in the index of owned runs, or in the range of its state. */
const locations = ["owned", "A", "B"] as const

/** Each run moves through its `path`, one step for each scan. Only the wanted runs match the rest of the filter. */
const movingRuns = fc.array(
  fc.record({ isWanted: fc.boolean(), path: fc.array(fc.constantFrom(...locations), { minLength: 1, maxLength: 4 }) }),
  { maxLength: 150, size: "max" }
)

it("a search whose scans have different snapshots finds the runs that move between its ranges", async () => {
  await fc.assert(
    fc.property(movingRuns, fc.integer({ min: 1, max: 4 }), fc.integer({ min: 1, max: 30 }), (runs, limit, rarity) => {
      const keys = Array.from(runs, (_, index) => runs.length - index)
      const isMatch = (key: number): boolean => runs[key - 1]!.isWanted && key % rarity === 0
      let time = 0
      const scanRange = ({ before, index, values }: IndexRange, maxRows: number) => {
        const location = index.isSorted ? values.at(-1) : "owned"
        const inRange = keys.filter((key) => runs[key - 1]!.path.at(time % runs[key - 1]!.path.length) === location)
        const unread = inRange.filter((key) => key < before)
        if (!index.isSorted && inRange.length >= maxRows) return { found: [], rest: before }
        const read = unread.slice(0, maxRows)
        return { found: read.filter(isMatch).slice(0, limit), rest: read.length === maxRows ? read.at(-1)! : null }
      }
      const scan = (ranges: ReadonlyArray<IndexRange>, maxRows: number) =>
        Effect.sync(() => {
          time++
          return ranges.map((range) => scanRange(range, maxRows))
        })
      const plans = planSearches(tables, { workflow: "Job", statuses: ["waiting"], places }, ["Job"], Infinity)
      const found = Effect.runSync(findKeys(plans, limit, scan, { hasSnapshotPerScan: true }))
      expect(found).toEqual(keys.filter(isMatch).slice(0, limit))
    })
  )
})

it.live.each([
  { what: "state", filter: { place: "A" }, change: { place: "B" } },
  { what: "tag", filter: { tags: { kind: "x" } }, change: { tags: { kind: "y" } } }
])("an older run replaces one whose $what has changed since the search", ({ change, filter }) =>
  Effect.gen(function* () {
    const journal = yield* Effect.flatten(sqliteJournal)
    for (const id of ["a", "b", "c", "d"]) yield* journal.create({ ...newRun(id), place: "A", tags: { kind: "x" } })
    const shortcuts = adaptShortcuts(
      journal.shortcuts,
      Effect.map((runs) =>
        runs.map((run) => (run.id === "d" ? { ...run, ...change, visit: { ...run.visit, ...change } } : run))
      )
    )
    const ids: Array<string> = []
    yield* forEachRun({ ...journal, shortcuts }, filter satisfies RunFilter, ({ id }) => ids.push(id), { limit: 2 })
    expect(ids).toEqual(["c", "b"])
  })
)
