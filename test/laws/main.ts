/**
 * `npm run laws` checks the laws in laws.ts on the test cases that plan.ts chooses, and prints a summary.
 *
 *     --full      plays the whole test matrix
 *     --seed      determines which test cases and injection points are chosen
 *     --only      a regular expression that selects test cases by name
 *     --moments   the maximum number of injection points to try per test case
 *     --show      prints the record of each execution whose injection point contains this text
 *     --threads   how many test cases run in parallel
 */
import { availableParallelism } from "node:os"
import { parseArgs } from "node:util"
import { Array, Record } from "effect"
import { type Cell, cellsIn, nameOf, shuffled, whyImpossible } from "./cells.ts"
import { addTo, describeFault, type Fault, noResult } from "./check.ts"
import { journals } from "./journals.ts"
import { kindOf, laws } from "./laws.ts"
import { kinds } from "./places.ts"
import { type Batch, defaultPlan, fullPlan } from "./plan.ts"
import { checkInThreads } from "./threads.ts"

const { full, moments, only, seed, show, threads } = parseArgs({
  options: {
    full: { type: "boolean" },
    moments: { type: "string" },
    only: { type: "string", default: "" },
    seed: { type: "string", default: "1" },
    show: { type: "string" },
    threads: { type: "string", default: String(availableParallelism()) }
  }
}).values

const reportIntervalSeconds = 15

const countCells = (faults: ReadonlyArray<Fault>) => new Set(faults.map(({ cell }) => nameOf(cell))).size
const selected = (cells: ReadonlyArray<Cell>) => cells.filter((cell) => nameOf(cell).match(only))

/** Checks test cases, and prints progress and violations along the way. */
const checkWithProgress = async (batch: Batch) => {
  const { cells, journal, name } = batch
  const began = performance.now()
  const seconds = () => Math.round((performance.now() - began) / 1000)
  const sum = noResult()
  let done = 0
  const report = () =>
    console.log(
      `${name}: ${done} of ${cells.length} cells, ${sum.plays} plays, ${sum.faults.length} faults, ${seconds()} s`
    )
  const timer = setInterval(report, reportIntervalSeconds * 1000)
  // Shuffle the test cases, so that the progress so far predicts the remaining time.
  const job = { journal, cells: shuffled(cells, seed), moments: Number(moments ?? batch.moments), seed, show }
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

const batches = (full ? fullPlan() : defaultPlan(seed))
  .map((batch) => ({ ...batch, cells: selected(batch.cells) }))
  .filter(({ cells }) => cells.length > 0)
if (batches.length === 0) {
  console.error(`No test case matches '${only}'.${full ? "" : " Add --full to search the whole matrix."}`)
  process.exit(2)
}

const rows: Record<string, object> = {}
const all: Array<Fault> = []
for (const batch of batches) {
  const { faults, missed, plays, seconds } = await checkWithProgress(batch)
  for (const fault of faults) all.push(fault)
  rows[batch.name] = {
    ...{
      cells: batch.cells.length,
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
  selected(cellsIn(journal)).flatMap((cell) => whyImpossible(cell) ?? [])
)
for (const [reason, { length }] of Object.entries(Array.groupBy(reasons, String)))
  console.log(`  ${length} cells: ${reason}`)
for (const row of Object.values(kinds)) if ("reason" in row) console.log(`  no place: ${row.reason}`)
console.table(rows)
process.exitCode = all.length === 0 ? 0 : 1
