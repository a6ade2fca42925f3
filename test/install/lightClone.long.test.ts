/** Someone who only builds Sluice, or installs it from Git, must not have to download the tools of its tests. */
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import ts from "typescript60"
import { expect, it, onTestFinished } from "vitest"
import { execute } from "../support/children.ts"
import { root } from "../support/guide.ts"

const read = (path: string) => readFileSync(join(root, path), "utf8")
const manifest = JSON.parse(read("package.json"))
const declared = Object.keys({ ...manifest.dependencies, ...manifest.devDependencies })

// The variables that `npm run` sets would point npm to this repository.
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => name !== "npm_config_local_prefix"))

const makeClone = () => {
  const clone = mkdtempSync(join(tmpdir(), "sluice-light-"))
  onTestFinished(() => rmSync(clone, { recursive: true }))
  for (const file of [".npmrc", "package.json", "package-lock.json", "test/tools/package.json", ".ci/packages.mjs"])
    cpSync(join(root, file), join(clone, file))
  return clone
}

it("`npm install` in a clone, as npm runs it for a Git URL, installs none of the tests' tools", async () => {
  const clone = makeClone()
  const options = ["--include=dev", "--include=peer", "--include=optional", "--ignore-scripts", "--loglevel=error"]
  await execute("npm", ["install", ...options, "--no-audit", "--no-fund", "--prefer-offline"], { cwd: clone, env })

  const installed = globSync(["[a-z]*", "@*/*"], { cwd: join(clone, "node_modules") })
  expect(installed).toEqual(expect.arrayContaining(declared))
  expect(installed.filter((name) => ["@biomejs/biome", "mermaid", "vitest", "workerd"].includes(name))).toEqual([])
  expect(installed.length).toBeLessThan(50)
})

it("`tsc` stays the newest compiler if the tests' tools are installed later", async () => {
  const clone = makeClone()
  // Downloading all the tools would take long.
  const tools = JSON.parse(read("test/tools/package.json"))
  const devDependencies = { typescript59: tools.devDependencies.typescript59 }
  writeFileSync(join(clone, "test/tools/package.json"), JSON.stringify({ ...tools, devDependencies }))
  const inClone = (command: string, ...args: Array<string>) => execute(command, args, { cwd: clone, env })
  const tsc = join(clone, "node_modules/.bin/tsc")

  await inClone("node", ".ci/packages.mjs")
  const newest = await inClone(tsc, "--version")
  await inClone("node", ".ci/packages.mjs", "--tools")
  expect(await inClone("node", "node_modules/typescript59/bin/tsc", "--version")).not.toBe(newest)
  expect(await inClone(tsc, "--version")).toBe(newest)
})

it("the build and the ad exchange import none of the tests' tools", () => {
  const tools = Object.keys(JSON.parse(read("test/tools/package.json")).devDependencies)
  const files = globSync(["{src,examples/ad-exchange}/**/*.ts", ".ci/*.mjs"], { cwd: root })
  const imports = files.flatMap((file) => ts.preProcessFile(read(file)).importedFiles.map(({ fileName }) => fileName))
  expect(imports).toContain("rolldown")
  expect(imports.filter((path) => tools.some((name) => `${path}/`.startsWith(`${name}/`)))).toEqual([])
})
