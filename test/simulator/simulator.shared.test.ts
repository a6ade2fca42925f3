/** Lives of fixed seeds. `npm run simulate` plays new ones. */
import { Array } from "effect"
import { expect, it } from "vitest"
import { shuffled } from "../laws/cells.ts"
import { hasSystem, shareOf } from "../support/shares.ts"
import { generate } from "./life/generate.ts"
import { describeFinding, Search } from "./Search.ts"
import { withStorages } from "./world/storages.ts"

// A seed chooses its journal by a remainder, so every fifth one would have the same journal.
const seeds = shareOf(shuffled(Array.range(1, 150), "lives"), (seed) => generate(seed, {}).database !== undefined)
const lives = seeds.length

it(`finds no fault in ${lives} lives`, () =>
  withStorages(async (storages) => {
    const search = new Search(storages)
    // To shrink takes long, so a broken engine ends the search early.
    for (const seed of seeds) if (search.findings.length < 3) await search.try(seed)
    expect(search.findings.map(describeFinding)).toEqual([])
    expect(new Set(search.journals)).toEqual(
      new Set(["none", "memory", ...(hasSystem ? ["SQLite", "PostgreSQL"] : [])])
    )
    // An engine that blocks all runs, or pays nothing, breaks no law.
    expect(search.blocked.length).toBeLessThan(lives / 10)
    expect(search.payments).toBeGreaterThan(5 * lives)
  }))
