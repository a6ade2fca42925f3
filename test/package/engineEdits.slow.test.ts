/** SLUICE_HIDE_SOURCES finds a module of the engine by name. A rename must make it fail, and not leave it doing nothing. */
import { spawnSync } from "node:child_process"
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"

const execute = (program: string, env: Record<string, string>) =>
  spawnSync(process.execPath, ["--import", "./test/support/register.mjs", "--eval", program], {
    cwd: join(import.meta.dirname, "../.."),
    env: { ...process.env, ...env },
    encoding: "utf8"
  })

const reportsWhetherSourceIsRead = `
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
const Go = ({ to }) => to.Done()
let isRead = false
const { toString } = Function.prototype
Function.prototype.toString = function () {
  isRead ||= this === Go
  return toString.call(this)
}
class Short extends Workflow.define("Short").state("Go", Schema.Void, ["Done"]).exit("Done").start("Go") {}
await Effect.runPromise(Short.implement({ Go }).run())
console.log(isRead ? "read" : "hidden")`

it.each([
  ["true", "hidden"],
  ["false", "read"]
])("with SLUICE_HIDE_SOURCES=%s, a handler's source is %s", (value, outcome) => {
  expect(execute(reportsWhetherSourceIsRead, { SLUICE_HIDE_SOURCES: value }).stdout.trim()).toBe(outcome)
})

it("SLUICE_HIDE_SOURCES fails if the engine does not import the module that it replaces", () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  mkdirSync(join(folder, "src"))
  writeFileSync(join(folder, "src/index.ts"), "")
  writeFileSync(join(folder, "package.json"), JSON.stringify({ exports: { ".": { default: "./dist/index.js" } } }))
  expect(execute("0", { SLUICE_HIDE_SOURCES: "true", SLUICE_SOURCES: folder })).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("SLUICE_HIDE_SOURCES hides nothing")
  })
})
