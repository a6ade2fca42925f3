/** Chooses the test cases that `npm run laws` plays, and how many injection points each gets. */
import { Record } from "effect"
import { type Cell, cellsIn, isPossible, pairwise } from "./cells.ts"

export interface Batch {
  readonly name: string
  readonly journal: Cell["journal"]
  readonly cells: ReadonlyArray<Cell>
  /** The maximum number of injection points to try per test case. */
  readonly moments: number
}

/** Databases get fewer injection points, because they are many times slower than memory. */
const momentsIn: Record<Cell["journal"], number> = {
  none: Number.POSITIVE_INFINITY,
  memory: Number.POSITIVE_INFINITY,
  calls: 3,
  SQLite: 1,
  PostgreSQL: 1
}

/** The journals that also play the test cases outside the pairs, with this many injection points. */
const momentsOfOthers: Partial<typeof momentsIn> = { none: Number.POSITIVE_INFINITY, memory: 2 }

export const hasBacklog = ({ circumstance }: Cell): boolean => circumstance.startsWith("has a backlog")

export const fullPlan = (): ReadonlyArray<Batch> =>
  Record.collect(momentsIn, (journal, moments) => ({
    name: journal,
    journal,
    cells: cellsIn(journal).filter(isPossible),
    moments
  }))

/** Covers every pair of values in each journal. Only the cases that are quick to play go beyond that. */
export const defaultPlan = (seed: string): ReadonlyArray<Batch> =>
  fullPlan().flatMap((full) => {
    const { cells, journal } = full
    const chosen = new Set(pairwise(cells, seed))
    const pairs = { ...full, name: `${journal}, pairs`, cells: [...chosen] }
    const moments = momentsOfOthers[journal]
    if (moments === undefined) return [pairs]
    const others = cells.filter((cell) => !chosen.has(cell) && !hasBacklog(cell))
    return [pairs, { name: `${journal}, others`, journal, cells: others, moments }]
  })
