/**
 * `npm run torture:cluster -- --minutes 10`: disturbs programs that share a server for so long, and prints what has come of their runs. With
 * `--beside 447b08d`, the programs of that commit begin, and are replaced one after the other. With `--pooler`, they work through PgBouncer.
 * With `--async`, the handlers are async functions.
 * On a busy machine, give a longer `--lease`, in milliseconds: the check excuses repeated work only after a strike.
 * With `--drill`, it prints how soon they are as fast as before, and fails if that takes more than two leases.
 */
import { parseArgs } from "node:util"
import { shortLease, tortureCluster } from "./cluster.ts"
import { drill } from "./drill.ts"
import { bundle } from "./torture.ts"

const { beside, minutes, parcels, strikes, ...options } = parseArgs({
  options: {
    async: { type: "boolean", default: false },
    beside: { type: "string" },
    drill: { type: "boolean", default: false },
    lease: { type: "string", default: String(shortLease) },
    minutes: { type: "string", default: "10" },
    parcels: { type: "string" },
    pooler: { type: "boolean", default: false },
    strikes: { type: "string", default: "10" }
  }
}).values

if (options.drill && options.async) throw new Error("A drill has no async handlers: leave out `--async` or `--drill`")

const { program, remove } = await bundle()
const earlier = beside === undefined ? undefined : await bundle(beside)
const rows: Array<Readonly<Record<string, number>>> = []
const reports = options.drill
  ? drill(program, Number(parcels ?? 3000))
  : tortureCluster(program, Number(minutes) * 60_000, Number(parcels ?? 400), Number(strikes), {
      earlier: earlier?.program,
      lease: Number(options.lease),
      isAsync: options.async,
      isPooled: options.pooler
    })
for await (const report of reports) {
  const { faults, strikes, ...counts } = report
  rows.push({ ...counts, ...strikes, faults: faults.length })
  console.log(`${counts.runs} runs have ended, with ${faults.length} faults`)
  for (const { kind, what } of faults) console.error(`${kind}: ${what}`)
}
remove()
earlier?.remove()
console.table(rows)
process.exitCode = rows.every(({ faults }) => faults === 0) ? 0 : 1
