/** Lives of fixed seeds. `npm run simulate` plays new ones. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { describeFinding, Search } from "./Search.ts"
import { storages } from "./world/storages.ts"

const lives = 150

it(`finds no fault in ${lives} lives`, () =>
  Effect.runPromise(
    Effect.scoped(
      Effect.flatMap(storages, (storages) =>
        Effect.promise(async () => {
          const search = new Search(storages)
          for (let seed = 1; seed <= lives && search.findings.length < 3; seed++) await search.try(seed)
          expect(search.findings.map(describeFinding)).toEqual([])
          expect(new Set(search.journals)).toEqual(new Set(["none", "memory", "SQLite", "PostgreSQL"]))
          // An engine that blocks all runs, or pays nothing, breaks no law.
          expect(search.blocked.length).toBeLessThan(lives / 10)
          expect(search.payments).toBeGreaterThan(5 * lives)
        })
      )
    )
  ))
