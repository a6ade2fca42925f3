/** Helps code that goes through many runs to hold little of their data. */
import { Number, Struct } from "effect"
import { isEnded } from "../../core/base/status.ts"
import type { LoadedRun } from "./Journal.ts"
import { runEntries } from "./runEntries.ts"

/** How many characters of stored data one operation aims to work on at a time. */
export const maxHeldLength = 8_000_000

/** How many whole runs a page may have if their size is uncertain, as it is if a codec has compressed them. */
export const runsPerPage = 26

export const dataLengthOf = ({ cells, input, notes = "", parts, reason = "", visit }: LoadedRun): number =>
  Number.sumAll(
    [
      input,
      visit.payload,
      notes,
      reason,
      ...Object.values(cells),
      ...parts.flatMap(({ name, value }) => [name, value])
    ].map(({ length }) => length)
  )

/** How many tasks may run at once, if each loads as many characters as one of `lengths`. */
export const concurrencyFor = (lengths: ReadonlyArray<number>): number =>
  Math.ceil(maxHeldLength / Math.max(1, ...lengths))

/** Drops a run's payloads, store, results and failure. What remains still shows what the run is waiting for. */
export const withoutData = (run: LoadedRun): LoadedRun => ({
  ...run,
  input: "null",
  visit: { ...run.visit, payload: "null" },
  cells: Struct.pick(run.cells, [runEntries.overdueFunction.name]),
  parts: run.parts.filter(({ kind }) => kind === "run"),
  reason: undefined,
  // The checkpoint of a run that has stopped may hold its failure.
  notes: run.status === "blocked" || isEnded(run.status) ? undefined : run.notes
})

/** Copies an excerpt, because V8 keeps a whole string alive for as long as any slice of it. */
export const detach = <Text extends string | undefined>(excerpt: Text): Text => excerpt && structuredClone(excerpt)
