/**
 * `npm run bench -- start` measures cold starts: the time from launching a process to its first durable run's result,
 * against DBOS. Both are measured unbundled, bundled, and bundled with Node's compile cache.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { isAbsolute, join } from "node:path"
import { build } from "rolldown"
import { startServer } from "../test/durable/server.ts"
import { execute } from "../test/support/children.ts"

const rounds = 7

const fiveSteps = (engine: string): string => `
  import { start } from "../../bench/promises/${engine}.ts"
  const { five } = await start(process.argv[3], async (count) => ({ count: count + 1, receipt: "r" }))
  if ((await five(crypto.randomUUID())) !== 5) throw new Error("The run has a wrong result")`

const programs = {
  "Node alone": "",
  "Zod, `effect/Effect` and `effect/Schema`": 'import "zod"; import "effect/Effect"; import "effect/Schema"',
  "a first durable run": `
    import { Workflow } from "sluice"
    import { layer } from "sluice/durable/sqlite"
    import { open } from "sluice/promise"
    import * as z from "zod"
    class Pay extends Workflow.durable("Pay", { timeout: "1 day" }).state("Pay", z.int(), ["Paid"]).exit("Paid").start("Pay") {}
    const journal = layer({ filename: process.argv[2] })
    const runs = await open(Pay.implement({ Pay: async ({ to }) => to.Paid() }), { journal, logger: false })
    await runs.wait(await runs.start(1))`
}

const report = `
  const { system, user } = process.cpuUsage()
  console.log((system + user) / 1e3, process.memoryUsage.rss() / 1e6, performance.now())
  process.exit()`

// The generated programs must be inside the package to resolve `sluice` and its dependencies.
const cache = join(import.meta.dirname, "../.cache")
mkdirSync(cache, { recursive: true })
const folder = mkdtempSync(join(cache, "start-"))

interface Case {
  readonly name: string
  readonly file: string
  readonly env: NodeJS.ProcessEnv
  readonly rows: Array<Array<number>>
}

const cases: Array<Case> = []

/** Compiles a program and adds it to the cases. Its dependencies are included only if `isBundled` is set. */
const add = async (name: string, program: string, { isBundled = false, isCached = false } = {}): Promise<void> => {
  const [input, file] = [join(folder, "input.js"), join(folder, `${cases.length}.js`)]
  writeFileSync(input, program + report)
  await build({
    ...{ input, platform: "node", tsconfig: false, logLevel: "silent" },
    external: (id) => !isBundled && !id.startsWith(".") && !isAbsolute(id),
    output: { file, minify: isBundled, codeSplitting: false }
  })
  const compileCache = isCached
    ? { NODE_COMPILE_CACHE: join(folder, "compiled"), NODE_DISABLE_COMPILE_CACHE: undefined }
    : { NODE_DISABLE_COMPILE_CACHE: "1" }
  cases.push({ name, file, env: { ...process.env, ...compileCache }, rows: [] })
}

const median = (values: ReadonlyArray<number>): number => values.toSorted((a, b) => a - b)[values.length >> 1]!

const server = await startServer()
try {
  for (const engine of ["DBOS", "Sluice"]) {
    const [name, program] = [`${engine} in PostgreSQL`, fiveSteps(engine.toLowerCase())]
    await add(name, program)
    await add(`${name}, bundled`, program, { isBundled: true })
    await add(`${name}, bundled and cached`, program, { isBundled: true, isCached: true })
  }
  for (const [name, program] of Object.entries(programs)) await add(name, program)
  // Round 0 creates the tables in the server and fills the compile cache, and does not count.
  for (let round = 0; round <= rounds; round++)
    for (const { env, file, rows } of cases) {
      const line = await execute(process.execPath, [file, join(folder, `${round}.db`), server.url], { env })
      if (round > 0) rows.push(line.trim().split("\n").at(-1)!.split(" ").map(Number))
    }
  for (const { name, rows } of cases) {
    const figure = (column: number) => Math.round(median(rows.map((row) => row[column]!)))
    const ratio = (column: number) =>
      median(rows.map((row, i) => row[column]! / cases[0]!.rows[i]![column]!)).toFixed(2)
    console.log(
      `${name}: ${figure(0)} ms of processor time (${ratio(0)} of DBOS), ${figure(2)} ms elapsed (${ratio(2)}), ${figure(1)} MB`
    )
  }
} finally {
  await server.end()
  rmSync(folder, { recursive: true })
}
