/**
 * `npm run torture:cluster -- --minutes 10` disrupts processes that share a PostgreSQL server for ten minutes, and
 * prints what happened to their runs.
 *
 * - `--from <commit>` starts with processes from that commit, and stops them all before the new ones start.
 * - `--pooler` connects through PgBouncer.
 * - `--async` uses async functions as handlers.
 * - `--lease` is in milliseconds. The shorter it is, the more often a busy process loses its runs without a strike.
 * - `--drill` prints how soon throughput recovers, and fails if that takes more than two leases.
 */
import { parseArgs } from "node:util"
import { shortLease, tortureCluster } from "./cluster.ts"
import { drill } from "./drill.ts"
import { bundle } from "./torture.ts"

const { from, minutes, parcels, strikes, ...options } = parseArgs({
  options: {
    async: { type: "boolean", default: false },
    from: { type: "string" },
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
const earlier = from === undefined ? undefined : await bundle(from)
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
