import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, join } from "node:path"
import { afterAll, expect, inject, it } from "vitest"
import { execute } from "../support/children.ts"

const cwd = mkdtempSync(join(tmpdir(), "sluice-library-"))
afterAll(() => rmSync(cwd, { recursive: true }))

it("the commands of examples/workflow-library test and pack the library, and its service prints what the README shows", async () => {
  cpSync(join(import.meta.dirname, "../../examples/workflow-library"), cwd, { recursive: true })
  cpSync(inject("packed"), join(cwd, basename(inject("packed"))))
  const readme = readFileSync(join(cwd, "README.md"), "utf8")
  const [commands, output] = [...readme.matchAll(/^```\w+\n(.*?)^```/gms)].map(([, block]) => block!)
  const env = { ...process.env, npm_config_audit: "false", npm_config_fund: "false" }
  expect(await execute("bash", ["-ec", commands!], { cwd, env })).toContain(output)
})
