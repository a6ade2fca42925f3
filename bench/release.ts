/**
 * Compares timers in memory with another build, such as the last release: `npm run bench -- release FOLDER`. The folder
 * is a clone in which `npm run setup` and `npm run build` have run.
 *
 * Both builds run in one process, each with its own copy of Effect, so that their rounds can alternate. The command fails
 * if this build is more than 5% slower.
 */
import { registerHooks } from "node:module"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { atMost } from "./budgets.ts"
import { compare } from "./harness.ts"
import * as ours from "./signals.ts"

const [folder] = process.argv.slice(2)
if (folder === undefined) throw new Error("Name the folder of the other build: `npm run bench -- release FOLDER`")

// Loads this build's benchmark a second time, but takes its imports from the other build.
const copy = `${import.meta.resolve("./signals.ts")}?other`
const parentURL = pathToFileURL(join(folder, "package.json")).href
registerHooks({
  resolve: (name, context, next) => next(name, context.parentURL === copy ? { ...context, parentURL } : context)
})
const theirs: typeof ours = await import(copy)

const rows = {
  "forked run with a store and a deadline": (build: typeof ours) => build.forkedRuns()[0],
  "signal with a reply, to a wait with a deadline": (build: typeof ours) => build.requestsTo("deadline")[0],
  "signal with a reply, to a wait": (build: typeof ours) => build.requestsTo("wait")[0]
}

// With the usual 15 rounds, the ratio of the same two builds varies by 15%, which is more than the budget.
const rounds = 101

const columns = (name: string, ...values: ReadonlyArray<string>) =>
  console.log(name.padEnd(50) + values.map((cell) => cell.padStart(9)).join(""))

columns("nanoseconds an operation", "this", "other", "ratio")
for (const [name, subjectIn] of Object.entries(rows)) {
  const row = await compare(name, 1.05, subjectIn(ours), subjectIn(theirs), rounds)
  columns(name, row.ours.toFixed(0), row.theirs.toFixed(0), row.ratio.toFixed(2), `  ${atMost(row.budget, row.ratio)}`)
}
