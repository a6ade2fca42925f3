/** Checks that the plain-orders example prints what its README shows, and that it does not import `effect`. */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { execute } from "../support/children.ts"

const root = join(import.meta.dirname, "../..")
const read = (path: string) => readFileSync(join(root, path), "utf8")

it("the plain-orders example prints the output that its README shows", async () => {
  const args = ["--import", "./test/support/register.mjs", "examples/plain-orders/main.ts"]
  const output = await execute(process.execPath, args, { cwd: root })
  expect(read("examples/plain-orders/README.md")).toContain(`\`\`\`text\n${output}\`\`\``)
})

it("no file of the plain-orders example imports Effect", () => {
  const files = globSync("examples/plain-orders/*.ts", { cwd: root })
  expect(files).not.toEqual([])
  expect(files.filter((file) => /["']@?effect["'/]/.test(read(file)))).toEqual([])
})
