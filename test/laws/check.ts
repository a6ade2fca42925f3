/**
 * Checks test cases against the laws. Each case first runs undisturbed, to find the points ("moments") at which its
 * disturbance can be injected. It then runs once for each chosen point.
 */
import { Effect } from "effect"
import { type Cell, nameOf, shuffled } from "./cells.ts"
import { isDistinct } from "./circumstances.ts"
import { disturbances } from "./disturbances.ts"
import { journals, type NextJournal } from "./journals.ts"
import { type Breach, judge } from "./laws.ts"
import { type Play, playCell } from "./play.ts"

export interface Fault extends Breach {
  readonly cell: Cell
  readonly moment: string | undefined
}

export interface Options {
  /** The maximum number of injection points to try per test case. */
  readonly moments: number
  /** Determines which injection points are chosen. */
  readonly seed: string
  readonly onPlay?: (play: Play, moment: string | undefined) => void
  readonly onCell?: (result: Result) => void
}

export interface Result {
  plays: number
  /** The number of executions that never reached their injection point. */
  missed: number
  readonly faults: Array<Fault>
}

export const noResult = (): Result => ({ plays: 0, missed: 0, faults: [] })

export const addTo = (sum: Result, { faults, missed, plays }: Result): void => {
  sum.plays += plays
  sum.missed += missed
  sum.faults.push(...faults)
}

const playIn = (next: NextJournal, cell: Cell, moment?: string) =>
  Effect.flatMap(next, (journal) => Effect.promise(() => playCell(cell, journal, moment)))

const momentsCache = new Map<string, ReadonlyArray<string>>()

/**
 * Returns the points at which a test case's disturbance can be injected. They are the same for all journals, so the
 * in-memory journal is used to find them.
 */
const momentsOf = Effect.fnUntraced(function* (cell: Cell) {
  const journal = cell.journal === "none" ? "none" : "memory"
  const undisturbed: Cell = { ...cell, journal, disturbance: "none" }
  const name = nameOf(undisturbed)
  if (!momentsCache.has(name))
    momentsCache.set(name, [...(yield* playIn(yield* journals[journal], undisturbed)).world.moments])
  return momentsCache
    .get(name)!
    .filter((moment) => disturbances[cell.disturbance].at.test(moment) && isDistinct(moment))
})

/** Checks test cases that all use the given journal. */
export const check = (journal: Cell["journal"], cells: Iterable<Cell>, { moments, onCell, onPlay, seed }: Options) =>
  Effect.gen(function* () {
    const next = yield* journals[journal]
    const sum = noResult()
    for (const cell of cells) {
      const result = noResult()
      const chosen = shuffled(yield* momentsOf(cell), `${seed} ${nameOf(cell)}`).slice(0, moments)
      for (const moment of chosen.length === 0 ? [undefined] : chosen) {
        const played = yield* playIn(next, cell, moment)
        onPlay?.(played, moment)
        result.plays++
        if (moment !== undefined && played.world.facts.struck === undefined) result.missed++
        result.faults.push(...judge(played).map((breach) => ({ ...breach, cell, moment })))
      }
      onCell?.(result)
      addTo(sum, result)
    }
    return sum
  }).pipe(Effect.scoped, Effect.runPromise)

export const describeFault = ({ cell, law, moment, what }: Fault): string =>
  `${nameOf(cell)}${moment === undefined ? "" : `, ${moment}`}: law ${law}: ${what}`
