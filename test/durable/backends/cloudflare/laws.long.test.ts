/**
 * Runs the scenarios of `test/laws` inside a Durable Object in workerd. Each scenario is played once, rather than at
 * every possible moment. `SLUICE_CASES` limits the number of scenarios.
 */
import { join } from "node:path"
import { Array } from "effect"
import { afterAll, describe, expect, it } from "vitest"
import { cellsIn, isPossible, shuffled } from "../../../laws/cells.ts"
import { numberOf, seeds } from "../../../support/seeds.ts"
import { startWorkerd } from "../../../support/workerd.ts"
import type { Job, Report } from "./lawsWorker.ts"

const seed = String(seeds[0])
const cells = shuffled(cellsIn("SQLite").filter(isPossible), seed).slice(0, numberOf("SLUICE_CASES"))

const workerd = await startWorkerd({
  entry: join(import.meta.dirname, "lawsWorker.ts"),
  objects: { TABLES: "Table" },
  nodejsCompat: true,
  replace: { [join(import.meta.dirname, "../../../laws/journals.ts")]: join(import.meta.dirname, "lawsJournals.ts") }
})
afterAll(workerd.stop)

describe(`engine invariants in a Durable Object (${cells.length} scenarios, seed ${seed})`, () => {
  // The rules that define correct behaviour are in `test/laws`.
  it.each(Array.chunksOf(cells, 100).map((cells) => ({ cells })))(
    "generated workflows behave correctly when executed in a Durable Object (batch number: %$)",
    async ({ cells }) => {
      const body = JSON.stringify({ cells, moments: 1, seed } satisfies Job)
      const response = await workerd.fetch("/", { method: "POST", body })
      expect(response.status, workerd.logs()).toBe(200)
      const { faults, missed, plays, runs }: Report = await response.json()
      expect(faults).toEqual([])
      expect(plays).toBe(cells.length)
      expect(missed).toBeLessThan(0.1 * plays + 1)
      expect(runs).toBeGreaterThanOrEqual(plays)
    }
  )
})
