/** Checks the command that starts the benchmarks, without running any of them. */
import { spawnSync } from "node:child_process"
import { existsSync, globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"

const root = join(import.meta.dirname, "../..")

it("`npm run bench` fails on an unknown name, and lists exactly the benchmarks that the manual mentions", () => {
  const { status, stderr } = spawnSync(process.execPath, ["bench/main.ts", "durabel"], { cwd: root, encoding: "utf8" })
  expect(status).toBe(1)
  expect(stderr).toContain("There is no benchmark 'durabel'")

  const listed = stderr.match(/(?<=^ {2})\w+/gm) ?? []
  const pages = globSync("docs/**/*.md", { cwd: root, exclude: ["docs/site", "docs/playground"] })
  const mentioned = pages.flatMap(
    (page) => readFileSync(join(root, page), "utf8").match(/(?<=run bench -- )[a-z]+/g) ?? []
  )
  expect(new Set(listed)).toEqual(new Set(mentioned))
  expect(listed.filter((name) => !existsSync(join(root, `bench/${name}.ts`)))).toEqual([])
})

it.each([
  ["atMost(2, 2), atLeast(2, 2)", 0, "at most 2 at least 2"],
  ["atMost(2, 2.01), atMost(2, 1)", 1, "at most 2: missed at most 2"],
  ["atLeast(2, 1.99)", 1, "at least 2: missed"],
  ["atMost(2, NaN)", 1, "at most 2: missed"]
])("a benchmark fails if any figure misses its budget (%s)", (calls, code, output) => {
  const program = `import { atLeast, atMost } from "./bench/budgets.ts"; console.log(${calls})`
  const args = ["--input-type=module", "--eval", program]
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: root, encoding: "utf8" })
  expect([status, stdout.trim()]).toEqual([code, output])
})

it("no benchmark prints a budget, or sets its exit code, by itself", () => {
  const files = globSync("bench/**/*.ts", { cwd: root }).filter((file) => !/[\\/](budgets|main)\.ts$/.test(file))
  const linesOfCode = files.flatMap((file) =>
    readFileSync(join(root, file), "utf8")
      .split("\n")
      .filter((line) => !/^\s*(\/\/|\/?\*)/.test(line))
  )
  expect(linesOfCode.filter((line) => /at (most|least)|exitCode|process\.exit\(\w/.test(line))).toEqual([])
})
