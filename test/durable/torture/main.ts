/**
 * `npm run torture -- --kills 1000` kills a worker 1,000 times, and prints what happened to its durable runs. With
 * `--from <commit>`, the worker from that commit starts each round, until it is first killed. With `--async`,
 * the handlers are async functions.
 */
import { parseArgs } from "node:util"
import { bundle, torture } from "./torture.ts"

const {
  async: isAsync,
  from,
  kills,
  parcels
} = parseArgs({
  options: {
    async: { type: "boolean", default: false },
    from: { type: "string" },
    kills: { type: "string", default: "1000" },
    parcels: { type: "string", default: "200" }
  }
}).values

const { program, remove } = await bundle()
const earlier = from === undefined ? undefined : await bundle(from)
const rows: Array<Readonly<Record<string, number>>> = []
let survived = 0
for await (const { faults, kills: killed, ...counts } of torture(program, Number(kills), Number(parcels), undefined, {
  earlier: earlier?.program,
  isAsync
})) {
  rows.push({ ...counts, ...killed, faults: faults.length })
  survived += Object.values(killed).reduce((sum, count) => sum + count, 0)
  console.log(`${counts.runs} runs have ended, with ${faults.length} faults; ${survived} of ${kills} kills so far`)
  for (const { kind, what } of faults) console.error(`${kind}: ${what}`)
}
remove()
earlier?.remove()
console.table(rows)
process.exitCode = rows.every(({ faults }) => faults === 0) ? 0 : 1
