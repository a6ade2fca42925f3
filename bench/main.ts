/**
 * Runs one benchmark: `npm run bench -- NAME [ARGUMENTS]`. Without a name, it runs `speed`. The header of each benchmark's
 * file describes its arguments.
 */
import { spawnSync } from "node:child_process"
import { join } from "node:path"

const benchmarks: Readonly<Record<string, string>> = {
  speed: "in-memory steps, joins, requests and machines",
  release: "timers and the store, beside another build",
  survey: "every feature, in every journal, through every interface",
  durable: "durable runs, beside hand-written code and other engines",
  cluster: "processes that share PostgreSQL",
  growth: "costs as data accumulates",
  tenants: "tenants that share a rate limit",
  schedules: "large numbers of schedules",
  streams: "the latency of event streams",
  http: "the HTTP API",
  dashboard: "the dashboard with many runs and children",
  objects: "rows and calls in a Durable Object",
  start: "cold starts",
  size: "the size of a bundle",
  types: "the time of a type check",
  playground: "the playground in Chromium"
}

const [name = "speed", ...args] = process.argv.slice(2)

if (Object.hasOwn(benchmarks, name)) {
  // `objects` uses the tests' helpers, which need the tests' loader.
  const flags = name === "objects" ? ["--import", import.meta.resolve("../test/support/register.mjs")] : []
  const file = join(import.meta.dirname, `${name}.ts`)
  process.exitCode = spawnSync(process.execPath, [...flags, file, ...args], { stdio: "inherit" }).status ?? 1
} else {
  console.error(`There is no benchmark '${name}'. Run \`npm run bench -- NAME\` with one of these names:\n`)
  for (const [known, subject] of Object.entries(benchmarks)) console.error(`  ${known.padEnd(12)}${subject}`)
  process.exitCode = 1
}
