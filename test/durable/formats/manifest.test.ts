import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { manifest } from "./manifest.ts"

const cwd = import.meta.dirname

it("the manifest lists every saved journal once", () => {
  const names = globSync("*.db", { cwd: join(cwd, "journals") }).map((file) => file.replace(/\.db$/, ""))
  expect(manifest.map(({ name }) => name).sort()).toEqual(names.sort())
})

it("a test loops over the journals of each folder in the manifest", () => {
  const tests = globSync("*.test.ts", { cwd }).map((file) => readFileSync(join(cwd, file), "utf8"))
  const isTested = (folder: string) => tests.some((test) => test.includes(`From("${folder}"`))
  expect(manifest.filter(({ folder }) => folder !== undefined && !isTested(folder))).toEqual([])
})
