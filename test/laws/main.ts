/**
 * `npm run laws` checks the laws in laws.ts on the whole test matrix, and prints a summary.
 *
 *     --only      a regular expression that selects test cases by name
 *     --moments   the maximum number of injection points to try per test case
 *     --show      prints the record of each execution whose injection point contains this text
 *     --threads   how many test cases run in parallel
 */
import { availableParallelism } from "node:os"
import { parseArgs } from "node:util"
import { Array, Record } from "effect"
import { type Cell, cellsIn, isPossible, nameOf, shuffled, whyImpossible } from "./cells.ts"
import { addTo, describeFault, type Fault, noResult } from "./check.ts"
import { journals } from "./journals.ts"
import { kindOf, laws } from "./laws.ts"
import { kinds } from "./places.ts"
import { checkInThreads } from "./threads.ts"

const { moments, only, seed, show, threads } = parseArgs({
  options: {
    moments: { type: "string" },
    only: { type: "string", default: "" },
    seed: { type: "string", default: "1" },
    show: { type: "string" },
    threads: { type: "string", default: String(availableParallelism()) }
  }
}).values

/**
 * The default number of injection points per test case. Databases get fewer, because they are many times slower than
 * memory.
 */
const defaultMoments = {
  none: Number.POSITIVE_INFINITY,
  memory: Number.POSITIVE_INFINITY,
  calls: 3,
  SQLite: 1,
  PostgreSQL: 1
}

const reportIntervalSeconds = 15

const countCells = (faults: ReadonlyArray<Fault>) => new Set(faults.map(({ cell }) => nameOf(cell))).size
const selected = (journal: keyof typeof journals) => cellsIn(journal).filter((cell) => nameOf(cell).match(only))

/** Checks test cases, and prints progress and violations along the way. */
const checkWithProgress = async (journal: Cell["journal"], cells: ReadonlyArray<Cell>) => {
  const began = performance.now()
  const seconds = () => Math.round((performance.now() - began) / 1000)
  const sum = noResult()
  let done = 0
  const report = () =>
    console.log(
      `${journal}: ${done} of ${cells.length} cells, ${sum.plays} plays, ${sum.faults.length} faults, ${seconds()} s`
    )
  const timer = setInterval(report, reportIntervalSeconds * 1000)
  // Shuffle the test cases, so that the progress so far predicts the remaining time.
  const job = { journal, cells: shuffled(cells, seed), moments: Number(moments ?? defaultMoments[journal]), seed, show }
  await checkInThreads(job, Number(threads), (result) => {
    done++
    addTo(sum, result)
    for (const [first, ...others] of Object.values(Array.groupBy(result.faults, kindOf)))
      console.log(
        `FAULT ${describeFault(first)}${others.length > 0 ? ` (and at ${others.length} further moments)` : ""}`
      )
  })
  clearInterval(timer)
  report()
  return { ...sum, seconds: seconds() }
}

const rows: Record<string, object> = {}
const all: Array<Fault> = []
for (const journal of Record.keys(journals)) {
  const cells = selected(journal).filter(isPossible)
  if (cells.length === 0) continue
  const { faults, missed, plays, seconds } = await checkWithProgress(journal, cells)
  for (const fault of faults) all.push(fault)
  rows[journal] = {
    ...{
      cells: cells.length,
      impossible: selected(journal).length - cells.length,
      faulty: countCells(faults),
      plays,
      missed,
      faults: faults.length
    },
    ...Record.map(laws, (_, name) => countCells(faults.filter(({ law }) => law === name))),
    seconds
  }
}

for (const [kind, faults] of Object.entries(Array.groupBy(all, kindOf)).sort()) {
  console.log(`\n${kind}: ${countCells(faults)} cells`)
  for (const axis of ["journal", "place", "circumstance", "disturbance"] as const) {
    const groups = Object.entries(Array.groupBy(faults, ({ cell }) => cell[axis]))
    console.log(`  ${axis}: ${groups.map(([value, some]) => `${value} ${countCells(some)}`).join(", ")}`)
  }
  console.log(`  first: ${describeFault(faults[0])}`)
}

console.log("\nImpossible:")
const reasons = Record.keys(journals).flatMap((journal) =>
  selected(journal).flatMap((cell) => whyImpossible(cell) ?? [])
)
for (const [reason, { length }] of Object.entries(Array.groupBy(reasons, String)))
  console.log(`  ${length} cells: ${reason}`)
for (const row of Object.values(kinds)) if ("reason" in row) console.log(`  no place: ${row.reason}`)
console.table(rows)
process.exitCode = all.length === 0 ? 0 : 1
