/** Runs the simulator on fixed seeds. `npm run simulate` tries new ones. */
import { Array } from "effect"
import { expect, it } from "vitest"
import { shuffled } from "../laws/cells.ts"
import { hasSystem, shareOneIn } from "../support/shares.ts"
import { generate } from "./life/generate.ts"
import { describeFinding, Search } from "./Search.ts"
import { withStorages } from "./world/storages.ts"

const shareOf = shareOneIn(10)

// The journal type depends on the seed's remainder, so shuffle first. Otherwise a share with every tenth seed would
// miss some journals.
const seeds = shareOf(shuffled(Array.range(1, 150), "lives"), (seed) => generate(seed, {}).database !== undefined)
const lives = seeds.length

it(`the engine violates no invariant under random crashes, deploys and operator actions (number of scenarios: ${lives})`, () =>
  withStorages(async (storages) => {
    const search = new Search(storages)
    // Shrinking is slow, so stop after three findings.
    for (const seed of seeds) if (search.findings.length < 3) await search.try(seed)
    expect(search.findings.map(describeFinding)).toEqual([])
    expect(new Set(search.journals)).toEqual(
      new Set(["none", "memory", ...(hasSystem ? ["SQLite", "PostgreSQL"] : [])])
    )
    // An engine that blocked every run or paid nothing would violate no invariant, so rule that out too.
    expect(search.completed).toBeGreaterThan(lives / 5)
    // A scenario pays five times on average, and the median is three.
    expect(search.payments).toBeGreaterThan(2 * lives)
  }))
