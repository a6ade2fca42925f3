/**
 * `node .ci/results.ts FOLDER CODE` summarises Vitest's JSON report, given Vitest's exit code. It writes the first
 * failures and the slowest files to the folder, and prints the numbers of passes and failures.
 */
import { appendFileSync, readFileSync } from "node:fs"
import { join, relative } from "node:path"
import type { JsonTestResults } from "vitest/node"

const [folder = ".", code] = process.argv.slice(2)
const report: JsonTestResults = JSON.parse(readFileSync(join(folder, "tests.json"), "utf8"))
const files = report.testResults.map((file) => ({
  ...file,
  name: relative(".", file.name),
  seconds: (file.endTime - file.startTime) / 1000
}))

const failures = files.flatMap(({ assertionResults, name }) =>
  assertionResults
    .filter(({ status }) => status !== "passed")
    .map(
      ({ failureMessages, fullName }) =>
        `failed: ${name} > ${fullName}: ${failureMessages?.[0]?.split("\n")[0]?.slice(0, 200)}\n`
    )
)
appendFileSync(join(folder, "summary"), failures.slice(0, 10).join(""))

const slowest = files.toSorted((a, b) => b.seconds - a.seconds).slice(0, 10)
const lines = slowest.map(({ name, seconds }) => `${seconds.toFixed().padStart(5)} s  ${name}\n`)
appendFileSync(join(folder, "slowest"), `The slowest files:\n${lines.join("")}\n`)

// Tests that did not run, files that did not load and a crash of the runner count as failures.
const broken = files.filter(({ assertionResults, status }) => status === "failed" && assertionResults.length === 0)
const failed = report.numTotalTests - report.numPassedTests + broken.length
console.log(`${report.numPassedTests} ${failed === 0 && code !== "0" ? 1 : failed}`)
