/** From the start of a process to the result of its first durable run, in a new file. `npm run bench:start` prints it. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { executeSync } from "../test/support/children.ts"

const rounds = 7

const programs = {
  "Node alone": "",
  "Zod, `effect/Effect` and `effect/Schema`": 'import "zod"; import "effect/Effect"; import "effect/Schema"',
  "a first durable run": `
    import { Rejected, Workflow } from "sluice"
    import { layer } from "sluice/durable/sqlite"
    import { open } from "sluice/promise"
    import { z } from "zod"
    class Pay extends Workflow.define("Pay").state("Pay", z.int(), ["Paid"]).exit("Paid").failure(Rejected).start("Pay") {}
    const journal = layer({ filename: process.argv[1] })
    const runs = await open(Pay.implement({ Pay: async ({ to }) => to.Paid() }), { journal, logger: false })
    await runs.wait(await runs.start(1))`
}

const report = `
  const { system, user } = process.cpuUsage()
  console.log((system + user) / 1e3, process.memoryUsage.rss() / 1e6)
  process.exit()`

const folder = mkdtempSync(join(tmpdir(), "sluice-start-"))
try {
  for (const [name, program] of Object.entries(programs)) {
    const all = Array.from({ length: rounds }, (_, round) =>
      executeSync(process.execPath, ["--input-type=module", "-e", program + report, join(folder, `${round}.db`)])
    )
    const median = (column: number) =>
      all.map((line) => Math.round(Number(line.split(" ")[column]))).sort((a, b) => a - b)[rounds >> 1]
    console.log(`${name}: ${median(0)} ms of processor time, ${median(1)} MB`)
  }
} finally {
  rmSync(folder, { recursive: true })
}
