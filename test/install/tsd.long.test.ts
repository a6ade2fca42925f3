/** Runs the guide's type tests with the command that it shows, the packed package and the starter's `tsconfig.json`. */
import { copyFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { nameOf } from "../support/blocks.ts"
import { execute } from "../support/children.ts"
import { programs, root } from "../support/guide.ts"
import { installed, makeProject } from "../types/project.ts"

it.each(programs.filter(({ page }) => page === "docs/guide/testing.md"))(
  "the testing guide's type test fails if an order can be shipped without passing through the `Approve` state (code style: $form)",
  async ({ blocks, files }) => {
    const cwd = makeProject()
    onTestFinished(() => rmSync(cwd, { recursive: true }))
    symlinkSync(installed("tsd"), join(cwd, "node_modules/tsd"), "dir")
    copyFileSync(join(root, "examples/starter/tsconfig.json"), join(cwd, "tsconfig.json"))

    const test = blocks.find((block) => nameOf(block) === "order.test-d.ts")!.code.join("\n")
    const skips = files
      .get("order.ts")!
      .replace('["Approve"]', '["Approve", "Shipped"]')
      .replace("return to.Approve", "return payload < 100 ? to.Shipped() : to.Approve")
    const all = new Map(files)
      .set("order.test-d.ts", test)
      .set("skips.ts", skips)
      .set("skips.test-d.ts", test.replace("./order.ts", "./skips.ts"))
    for (const [name, text] of all) writeFileSync(join(cwd, name), text)

    const command = blocks.flatMap(({ code }) => code).find((line) => line.startsWith("npx tsd"))!
    const line = command.replace("npx tsd", `"${process.execPath}" node_modules/tsd/dist/cli.js`)
    const output = await execute("sh", ["-c", `${line} 2>&1 || true`], { cwd })
    expect(output).toMatch(/skips\.test-d\.ts.*Expected an error, but found none.*\s1 error/s)
  }
)
