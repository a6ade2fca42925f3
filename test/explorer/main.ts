/**
 * `npm run explore -- --minutes 10` explores random workflows for the given time, and prints the ones that violate an
 * invariant.
 */
import { parseArgs } from "node:util"
import { search } from "./search.ts"

const { minutes, processes, seed, surprises } = parseArgs({
  options: {
    minutes: { type: "string", default: "10" },
    processes: { type: "string", default: "2000" },
    seed: { type: "string", default: String(Math.floor(Math.random() * 2 ** 31)) },
    surprises: { type: "string", default: "5" }
  }
}).values

const end = Date.now() + Number(minutes) * 60_000
let count = 0
for (let n = Number(seed); Date.now() < end; n++) {
  for await (const fault of search(n, { shapes: 1, processes: Number(processes), surprises: Number(surprises) })) {
    console.error(fault)
    process.exitCode = 1
  }
  count++
}
console.log(`${count} random workflows, the first one by seed ${seed}`)
