/** Each folder of the worker has a folder of tests with its name, or else a row in the table of `test/README.md`. */
import { globSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"

const root = join(import.meta.dirname, "../..")

const page = readFileSync(join(root, "test/README.md"), "utf8")
const section = page.split("## Where a folder's tests are")[1]!.split("\n#")[0]!
const rows = Array.from(section.matchAll(/^\| `(.+)` \| `(.+)` \|$/gm), ([, folder, filters]) => ({
  folder: folder!,
  filters: filters!.split(" ")
}))

it("the table has a row for the worker's top-level files, and for exactly the folders that have no folder of tests", () => {
  const entries = readdirSync(join(root, "src/durable/worker"), { withFileTypes: true })
  const folders = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name)
  const hasNoTests = (folder: string) => globSync(`test/durable/worker/${folder}/*.test.ts`, { cwd: root }).length === 0
  expect(rows.map(({ folder }) => folder)).toEqual(["*.ts", ...folders.filter(hasNoTests).sort()])
})

// Vitest silently ignores a filter that matches nothing, as long as another one matches.
it("each filter in the table selects exactly one test file", () => {
  const files = globSync("test/**/*.test.ts", { cwd: root, exclude: ["**/node_modules"] })
  const matchesOf = (filter: string) => files.filter((file) => file.toLowerCase().includes(filter.toLowerCase()))
  expect(rows.flatMap(({ filters }) => filters).filter((filter) => matchesOf(filter).length !== 1)).toEqual([])
})
