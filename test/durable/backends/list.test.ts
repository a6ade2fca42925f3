/** A list costs what its best index does, and a little more, whatever the others would cost. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import fc from "fast-check"
import { findKeys, type IndexRange, planSearches, type Tables } from "../../../src/durable/backends/list.ts"
import type { RunFilter } from "../../../src/durable/journal/Journal.ts"

const tables: Tables = { schema: "main", ownedCondition: "held", unownedCondition: "left" }

const filter: RunFilter = { tags: { customer: "Ada" }, statuses: ["failed"] }

/** Runs that were started one after the other: which of them are Ada's, and which have failed. */
const runs = fc
  .array(fc.record({ isAdas: fc.boolean(), hasFailed: fc.boolean(), times: fc.nat(500) }), { maxLength: 20 })
  .map((rows) => rows.flatMap(({ times, ...run }) => Array.from({ length: times }, () => run)))

it("the newest runs are found among four times as many as the best index has before them", () => {
  fc.assert(
    fc.property(runs, fc.integer({ min: 1, max: 10 }), (runs, limit) => {
      const keys = Array.from(runs, (_, key) => key).reverse()
      const isWanted = (key: number) => runs[key]!.isAdas && runs[key]!.hasFailed
      const byTag = keys.filter((key) => runs[key]!.isAdas)
      const byStatus = keys.filter((key) => runs[key]!.hasFailed)
      let looked = 0
      const look = ({ before, index }: IndexRange, most: number) => {
        const all = (index.key === "run" ? byTag : byStatus).filter((key) => key < before)
        const share = all.slice(0, most)
        const found = share.filter(isWanted).slice(0, limit)
        looked += found.length === limit ? share.indexOf(found.at(-1)!) + 1 : share.length
        return { found, rest: all.length < most ? null : share.at(-1)! }
      }
      const ways = planSearches(tables, filter, ["Order"], Number.POSITIVE_INFINITY)
      const finding = findKeys(ways, limit, (parts, most) => Effect.sync(() => parts.map((part) => look(part, most))))
      const found = Effect.runSync(finding)
      expect(found).toEqual(keys.filter(isWanted).slice(0, limit))
      const last = found.length < limit ? 0 : found.at(-1)!
      const best = Math.min(...[byTag, byStatus].map((keys) => keys.filter((key) => key >= last).length))
      // The first share of an index has four pages. The best index may be read to the end of its last share, which doubles its part.
      expect(looked).toBeLessThanOrEqual(4 * best + 8 * limit)
    })
  )
})
