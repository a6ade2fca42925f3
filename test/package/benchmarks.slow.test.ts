/** Checks the command that starts the benchmarks, without running any of them. */
import { spawnSync } from "node:child_process"
import { existsSync, globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"

const root = join(import.meta.dirname, "../..")

it("`npm run bench` fails on an unknown name, and lists exactly the benchmarks that the manual mentions", () => {
  const { status, stderr } = spawnSync(process.execPath, ["bench/main.ts", "durabel"], { cwd: root, encoding: "utf8" })
  expect(status).toBe(1)
  expect(stderr).toContain("There is no benchmark 'durabel'")

  const listed = stderr.match(/(?<=^ {2})\w+/gm) ?? []
  const pages = globSync("docs/**/*.md", { cwd: root, exclude: ["docs/site", "docs/playground"] })
  const mentioned = pages.flatMap(
    (page) => readFileSync(join(root, page), "utf8").match(/(?<=run bench -- )[a-z]+/g) ?? []
  )
  expect(new Set(listed)).toEqual(new Set(mentioned))
  expect(listed.filter((name) => !existsSync(join(root, `bench/${name}.ts`)))).toEqual([])
})
