/** Lives of fixed seeds. `npm run simulate` plays new ones. */
import { expect, it } from "vitest"
import { describeFinding, Search } from "./Search.ts"
import { withStorages } from "./world/storages.ts"

const lives = 150

it(`finds no fault in ${lives} lives`, () =>
  withStorages(async (storages) => {
    const search = new Search(storages)
    // To shrink takes long, so a broken engine ends the search early.
    for (let seed = 1; seed <= lives && search.findings.length < 3; seed++) await search.try(seed)
    expect(search.findings.map(describeFinding)).toEqual([])
    expect(new Set(search.journals)).toEqual(new Set(["none", "memory", "SQLite", "PostgreSQL"]))
    // An engine that blocks all runs, or pays nothing, breaks no law.
    expect(search.blocked.length).toBeLessThan(lives / 10)
    expect(search.payments).toBeGreaterThan(5 * lives)
  }))
