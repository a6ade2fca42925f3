import { spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { createInterface } from "node:readline"
import { expect, it, onTestFinished } from "vitest"

const reporters = [[join(import.meta.dirname, "ProgressReporter.ts"), { intervalMillis: 20 }]]

const project = {
  "vitest.config.mjs": `export default ${JSON.stringify({ test: { globals: true, maxWorkers: 2, reporters } })}`,
  "broken.test.mjs": `throw new Error("cannot load")`,
  "orders.test.mjs": `
    import { existsSync } from "node:fs"
    it("passes", () => {})
    it("fails", () => { throw new Error("wrong total") })
    describe("suite", () => {
      beforeAll(() => { throw new Error("no database") })
      it("never runs", () => {})
    })
    it("waits", () => vi.waitUntil(() => existsSync("continue"), 120_000), 0)`
}

it("progress and every kind of failure are printed to a pipe while the failing file is still running", async () => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "sluice-progress-")))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  for (const [name, content] of Object.entries(project)) writeFileSync(join(cwd, name), content)
  const vitest = join(import.meta.dirname, "../../node_modules/vitest/vitest.mjs")
  const child = spawn(process.execPath, [vitest, "run"], { cwd, stdio: ["ignore", "pipe", "inherit"] })
  const exited = once(child, "exit")

  const progress = "tests: 1/2 files, 4 tests, failures: 3, running orders.test.mjs"
  let output = ""
  for await (const line of createInterface(child.stdout)) {
    if (!output.includes(progress)) output += `${line}\n`
    if (line === progress) writeFileSync(join(cwd, "continue"), "")
  }

  expect(output).toContain(progress)
  expect(output).toContain("FAILED: orders.test.mjs > fails\n  wrong total")
  expect(output).toContain("FAILED: orders.test.mjs > suite\n  no database")
  expect(output).toContain("FAILED: broken.test.mjs\n  cannot load")
  expect(await exited).toEqual([1, null])
})
