/**
 * Compares timers and the store with another build, such as the last release: `npm run bench -- release FOLDER [WORDS]`.
 * The folder is a clone in which `npm run setup` and `npm run build` have run. With `WORDS`, only the rows whose names
 * contain them are measured.
 *
 * Both builds run in one process, each with its own copy of Effect, so that their rounds can alternate. The command fails
 * if this build is more than 5% slower.
 */
import { registerHooks } from "node:module"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { atMost } from "./budgets.ts"
import { compare } from "./harness.ts"
import * as signals from "./signals.ts"
import * as store from "./store.ts"

const [folder, words = ""] = process.argv.slice(2)
if (folder === undefined) throw new Error("Name the folder of the other build: `npm run bench -- release FOLDER`")

// Loads this build's benchmark a second time, but takes its imports from the other build.
const copyOf = (file: string) => import(`${import.meta.resolve(file)}?other`)
const parentURL = pathToFileURL(join(folder, "package.json")).href
registerHooks({
  resolve: (name, context, next) =>
    next(name, context.parentURL?.endsWith("?other") ? { ...context, parentURL } : context)
})
const ours = { ...signals, ...store }
const theirs: typeof ours = { ...(await copyOf("./signals.ts")), ...(await copyOf("./store.ts")) }

const rows = {
  "forked run with a store and a deadline": (build: typeof ours) => build.forkedRuns()[0],
  "signal with a reply, to a wait with a deadline": (build: typeof ours) => build.requestsTo("deadline")[0],
  "signal with a reply, to a wait": (build: typeof ours) => build.requestsTo("wait")[0],
  ...Object.fromEntries(
    Object.keys(store.storeCalls).map((name) => [name, (build: typeof ours) => build.storeCalls[name]!])
  )
}

// With the usual 15 rounds, the ratio of the same two builds varies by 15%, which is more than the budget.
const rounds = Number(process.env.BENCH_ROUNDS ?? 101)

const columns = (name: string, ...values: ReadonlyArray<string>) =>
  console.log(name.padEnd(50) + values.map((cell) => cell.padStart(9)).join(""))

columns("nanoseconds an operation", "this", "other", "ratio")
for (const [name, subjectIn] of Object.entries(rows)) {
  if (!name.includes(words)) continue
  const row = await compare(name, 1.05, subjectIn(ours), subjectIn(theirs), rounds)
  columns(name, row.ours.toFixed(0), row.theirs.toFixed(0), row.ratio.toFixed(2), `  ${atMost(row.budget, row.ratio)}`)
}
