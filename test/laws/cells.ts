/**
 * The test matrix. Each `Cell` is one test case: a combination of journal, place, circumstance, disturbance and
 * ending. This file lists the combinations, rules out impossible ones, and samples the rest.
 */
import { hash } from "node:crypto"
import { Record } from "effect"
import { type Circumstance, circumstances } from "./circumstances.ts"
import { type Disturbance, disturbances } from "./disturbances.ts"
import type { journals } from "./journals.ts"
import { kinds, type Place, places } from "./places.ts"

export interface Cell {
  readonly place: keyof typeof places
  readonly circumstance: keyof typeof circumstances
  readonly disturbance: keyof typeof disturbances
  readonly ending: "exit" | "rollback"
  /** With a journal, the workflows use `Workflow.durable`, and otherwise `Workflow.define`. */
  readonly journal: keyof typeof journals
}

const placesOfKinds = new Set(Object.values(kinds).flatMap((row) => ("reason" in row ? [] : row)))

export const cellsIn = (journal: Cell["journal"]): ReadonlyArray<Cell> =>
  [...placesOfKinds].flatMap((place) =>
    Record.keys(circumstances).flatMap((circumstance) =>
      Record.keys(disturbances).flatMap((disturbance) =>
        (["exit", "rollback"] as const).map((ending) => ({ journal, place, circumstance, disturbance, ending }))
      )
    )
  )

export const nameOf = (cell: Cell): string => Object.values(cell).join(" / ")

/** Returns why a combination is impossible, or `undefined` if it is possible. */
export const whyImpossible = (cell: Cell): string | undefined => {
  const { isWait }: Place = places[cell.place]
  const { isQueued }: Circumstance = circumstances[cell.circumstance]
  const { needsJournal, needsReplica }: Disturbance = disturbances[cell.disturbance]
  if (cell.journal === "none" && needsJournal)
    return "only a durable run is paused, is retried, or outlives its process"
  if (cell.journal === "calls" && needsReplica) return "the row of the journal in memory plays the failover"
  if (cell.journal === "SQLite" && needsReplica) return "a file has no replica"
  if (cell.journal === "PostgreSQL" && needsReplica)
    return "a real replica cannot follow in virtual time: postgres-failover.test.ts promotes real ones"
  if (cell.journal === "none" && isQueued) return "only durable runs have queues"
  if (isWait && cell.circumstance === "works") return "a wait has no work beside its functions"
  if (!isWait && cell.circumstance === "has a backlog for a wait and .on")
    return "only a wait has functions for signals beside those of `.on`"
  return undefined
}

export const isPossible = (cell: Cell): boolean => whyImpossible(cell) === undefined

/** Returns the items in an order that depends only on the seed. */
export const shuffled = <A>(items: ReadonlyArray<A>, seed: string): ReadonlyArray<A> =>
  items
    .map((item, n) => ({ item, rank: hash("md5", `${seed} ${n}`) }))
    .sort((one, other) => (one.rank < other.rank ? -1 : 1))
    .map(({ item }) => item)

/**
 * Returns what a test case covers: its place, and each pair of its values. To keep samples small, all Promise-based
 * places count as one value in the pairs.
 */
export const pairsOf = (cell: Cell): ReadonlyArray<string> => {
  const { abort }: Place = places[cell.place]
  const values = Object.entries(abort === undefined ? cell : { ...cell, place: "Promise" })
  const pairs = values.flatMap((one, n) => values.slice(n + 1).map((other) => `${one} ${other}`))
  return [cell.place, ...pairs]
}

/** Returns a small subset of the test cases that still covers every pair of values. */
export const pairwise = (cells: ReadonlyArray<Cell>, seed: string): ReadonlyArray<Cell> => {
  const all = shuffled(cells, seed).map((cell) => ({ cell, pairs: pairsOf(cell) }))
  const met = new Set<string>()
  const chosen: Array<Cell> = []
  for (let wanted = all[0]!.pairs.length; wanted > 0; wanted--)
    for (const { cell, pairs } of all) {
      if (pairs.filter((pair) => !met.has(pair)).length < wanted) continue
      for (const pair of pairs) met.add(pair)
      chosen.push(cell)
    }
  return chosen
}
