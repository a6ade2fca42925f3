/**
 * `npm run laws`: checks all cells, and prints the counts. `--only` is a regular expression for the names of cells. `--moments` is the
 * largest number of moments for each cell. `--show` prints the record of each play whose moment has this text.
 */
import { parseArgs } from "node:util"
import { Array, Record } from "effect"
import { cellsIn, isPossible, nameOf, whyImpossible } from "./cells.ts"
import { check, describeFault, type Fault, type Options } from "./check.ts"
import { journals } from "./journals.ts"
import { kindOf, laws } from "./laws.ts"
import { kinds } from "./places.ts"

const { moments, only, seed, show } = parseArgs({
  options: {
    moments: { type: "string" },
    only: { type: "string", default: "" },
    seed: { type: "string", default: "1" },
    show: { type: "string" }
  }
}).values

/** A play in a database takes many times as long as one in memory. */
const usualMoments = { none: Number.POSITIVE_INFINITY, memory: Number.POSITIVE_INFINITY, SQLite: 1, PostgreSQL: 1 }

const onPlay: Options["onPlay"] = ({ end, world: { calls, facts, ledger, sent } }, moment = "") => {
  if (show !== undefined && moment.includes(show))
    console.dir({ moment, facts, sent, calls, ledger, end }, { depth: 4, breakLength: 200 })
}

const countCells = (faults: ReadonlyArray<Fault>) => new Set(faults.map(({ cell }) => cell)).size
const selected = (journal: keyof typeof journals) => cellsIn(journal).filter((cell) => nameOf(cell).match(only))

const rows: Record<string, object> = {}
const all: Array<Fault> = []
for (const journal of Record.keys(journals)) {
  const cells = selected(journal).filter(isPossible)
  if (cells.length === 0) continue
  const began = performance.now()
  const options = { moments: Number(moments ?? usualMoments[journal]), seed, onPlay }
  const { faults, missed, plays } = await check(journal, cells, options)
  for (const fault of faults) all.push(fault)
  rows[journal] = {
    ...{
      cells: cells.length,
      impossible: selected(journal).length - cells.length,
      faulty: countCells(faults),
      plays,
      missed
    },
    ...Record.map(laws, (_, name) => countCells(faults.filter(({ law }) => law === name))),
    seconds: Math.round((performance.now() - began) / 1000)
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
