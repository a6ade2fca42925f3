/** Orders without Effect: the demonstration prints what its page says, and neither it nor "Without Effect" imports `effect`. */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { execute } from "../support/children.ts"

const root = join(import.meta.dirname, "../..")
const read = (path: string) => readFileSync(join(root, path), "utf8")

it("charges and refunds once, although the shop is killed during both", async () => {
  const args = ["--import", "./test/support/register.mjs", "examples/plain-orders/main.ts"]
  const output = await execute(process.execPath, args, { cwd: root })
  expect(read("examples/plain-orders/README.md")).toContain(`\`\`\`text\n${output}\`\`\``)
})

it("imports nothing of Effect", () => {
  const files = globSync("examples/plain-orders/*.ts", { cwd: root })
  expect(files).not.toEqual([])
  expect(files.filter((file) => /["']@?effect["'/]/.test(read(file)))).toEqual([])
})
