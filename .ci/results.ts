/**
 * `node .ci/results.ts FOLDER CODE` summarises Vitest's JSON report, given Vitest's exit code. It writes the first
 * failures, and the times of the slowest files and folders, to the folder, and prints the numbers of passes and failures.
 */
import { appendFileSync, readFileSync } from "node:fs"
import { dirname, join, relative, sep } from "node:path"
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

interface Timed {
  readonly name: string
  readonly seconds: number
}

const listSlowest = (heading: string, all: ReadonlyArray<Timed>, count: number): void => {
  const slowest = all.toSorted((a, b) => b.seconds - a.seconds).slice(0, count)
  const lines = slowest.map(({ name, seconds }) => `${seconds.toFixed().padStart(5)} s  ${name}\n`)
  appendFileSync(join(folder, "slowest"), `${heading}:\n${lines.join("")}\n`)
}

const secondsByFolder = new Map<string, number>()
for (const { name, seconds } of files) {
  const testFolder = dirname(name).split(sep).slice(0, 3).join("/")
  secondsByFolder.set(testFolder, (secondsByFolder.get(testFolder) ?? 0) + seconds)
}

const count = process.env.SLUICE_TESTS === "system" ? 40 : 10
const folders = [...secondsByFolder].map(([name, seconds]) => ({ name, seconds }))
listSlowest("The slowest folders, whose files run side by side", folders, count)
listSlowest("The slowest files", files, count)

// Tests that did not run, files that did not load and a crash of the runner count as failures.
const broken = files.filter(({ assertionResults, status }) => status === "failed" && assertionResults.length === 0)
const failed = report.numTotalTests - report.numPassedTests + broken.length
console.log(`${report.numPassedTests} ${failed === 0 && code !== "0" ? 1 : failed}`)
