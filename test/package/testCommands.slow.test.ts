/**
 * Checks how the test files are divided among the test commands. `npm run test:quick` must need nothing but the npm
 * packages.
 */
import { existsSync, globSync, readFileSync } from "node:fs"
import { dirname, join, relative } from "node:path"
import { expect, it } from "vitest"
import { quick } from "../../vitest.config.ts"
import { execute } from "../support/children.ts"

const root = join(import.meta.dirname, "../..")

const starting =
  /^(node:(child_process|http|net)|@effect\/(platform-node|sql-pg)|pg|playwright-core|rolldown|typescript\d*)(\/|$)/

const importsOf = (file: string): ReadonlyArray<string> =>
  Array.from(readFileSync(file, "utf8").matchAll(/^import (?!type )[^"]*"([^"]+)"$/gm), ([, name]) => name!)

/**
 * Whether a file imports, directly or through a helper, a module that starts a server, a process, a browser or a
 * compiler.
 */
const startsSomething = (file: string): boolean => {
  const reached = new Set([file])
  for (const one of reached) {
    for (const name of importsOf(one)) {
      if (starting.test(name)) return true
      const path = join(dirname(one), name)
      if (name.startsWith(".") && !relative(root, path).startsWith("src") && existsSync(path)) reached.add(path)
    }
  }
  return false
}

it("no test file that `npm run test:quick` runs imports a module for starting a server, process, browser or compiler", () => {
  const files = globSync(quick, { cwd: root })
  expect(files.length).toBeGreaterThan(100)
  expect(files.filter((file) => startsSomething(join(root, file)))).toEqual([])
  expect(startsSomething(join(root, "test/durable/backends/postgres.system.test.ts"))).toBe(true)
})

const filesOf = async (command: string): Promise<Array<string>> => {
  const env = { ...process.env, SLUICE_TESTS: command, SLUICE_LONG: "" }
  const args = ["node_modules/vitest/vitest.mjs", "list", "--filesOnly"]
  return (await execute(process.execPath, args, { cwd: root, env })).match(/test\/\S+\.ts/g) ?? []
}

it("`npm test` and `npm run test:system` together run each test file once, and each `.shared` file twice", async () => {
  const exclude = ["**/*.long.test.ts", ...(process.platform === "linux" ? [] : ["**/*.linux.test.ts"])]
  const all = globSync("test/**/*.test.ts", { cwd: root, exclude })
  const shared = all.filter((file) => importsOf(join(root, file)).some((name) => name.endsWith("/shares.ts")))
  expect([...(await filesOf("local")), ...(await filesOf("system"))].sort()).toEqual([...all, ...shared].sort())
})

it("`npm run test:long` selects the files that have long cases or use older compilers, and no others", async () => {
  const files = (await execute(process.execPath, [".ci/long-files.ts"], { cwd: root })).split("\n")
  expect(files).toContain("test/environments/runtimes.long.test.ts")
  expect(files).toContain("test/operate/page/browser.system.test.ts")
  expect(files).toContain("test/types/errors.test.ts")
  expect(files).not.toContain("test/laws/laws.shared.test.ts")
})

it("only two helpers read the long tests' variables, because `test:long` selects files by their imports", () => {
  const readers = globSync("test/**/*.{ts,mjs}", { cwd: root }).filter((file) =>
    /env\.SLUICE_(LONG|COMPILERS)/.test(readFileSync(join(root, file), "utf8"))
  )
  expect(readers.sort()).toEqual(["test/support/long.ts", "test/types/project.ts"])
})
