/**
 * Checks that listing runs costs little more than scanning the most selective index, however large the other indexes
 * are.
 */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as fc from "fast-check"
import { findKeys, type IndexRange, planSearches, type Tables } from "../../../src/durable/backends/list.ts"
import type { RunFilter } from "../../../src/durable/journal/Journal.ts"

const tables: Tables = { schema: "main", ownedCondition: "held", unownedCondition: "left" }

const filter: RunFilter = { tags: { customer: "Ada" }, statuses: ["failed"] }

/** Runs in start order. Each may belong to the customer Ada, and may have failed. */
const runs = fc
  .array(fc.record({ isAdas: fc.boolean(), hasFailed: fc.boolean(), times: fc.nat(500) }), { maxLength: 20 })
  .map((rows) => rows.flatMap(({ times, ...run }) => Array.from({ length: times }, () => run)))

// There is one index for tags and one for statuses. A search may read about four times as many rows as the better one.
it("listing runs by both tag and status reads a limited number of rows", async () => {
  await fc.assert(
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
      // The first batch from an index is four times `limit`. The best index may be read to the end of its last batch,
      // which can double its cost.
      expect(looked).toBeLessThanOrEqual(4 * best + 8 * limit)
    })
  )
})
