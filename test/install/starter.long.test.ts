/**
 * Follows the first page of the guide exactly, in an empty folder. The only difference is that the existing archive is
 * used instead of packing a new one.
 */
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { delimiter, dirname, join } from "node:path"
import { afterAll, expect, inject, it } from "vitest"
import { execute } from "../support/children.ts"
import { programs } from "../support/guide.ts"
import { type Command, commandsIn, transcriptOf, type } from "../support/terminal.ts"

const { blocks } = programs.find(({ page }) => page === "docs/guide/start.md")!

const folder = realpathSync(mkdtempSync(join(tmpdir(), "sluice-starter-")))
afterAll(() => rmSync(folder, { recursive: true }))

/** The `PATH` has the Node that runs the tests, but none of the repository's other tools. */
const others = process.env.PATH!.split(delimiter).filter((directory) => !directory.includes("node_modules"))
const PATH = [dirname(process.execPath), ...others].join(delimiter)
const env = { ...process.env, PATH, NO_COLOR: "1", npm_config_loglevel: "error" }
const shell = (script: string, cwd: string) => execute("sh", ["-ec", script], { cwd, env })

it("the starter project installs, runs and type-checks as the guide describes", async () => {
  const [install, check] = blocks.filter(({ info }) => info === "sh").map(({ code }) => code.join("\n"))
  await shell(install!.replace("$(npm pack --silent ../sluice)", inject("packed")), folder)
  const shop = join(folder, "shop")

  const commands = commandsIn(blocks)
  const results: Array<Command> = []
  for (const command of commands) results.push(await type(command, command.line, shop, env))
  expect(transcriptOf(results)).toBe(transcriptOf(commands))

  expect(await shell(check!, shop)).toMatch(/Tests +1 passed/)
  // The declarations need neither the types of Node nor `skipLibCheck`.
  await shell("npx tsc --ignoreConfig --strict --noEmit --allowImportingTsExtensions --module nodenext main.ts", shop)

  const order = join(shop, "order.ts")
  writeFileSync(order, readFileSync(order, "utf8").replace("to.Approve(payload)", 'to.Shipped("lamp")'))
  expect(await shell("npx tsc || true", shop)).toContain("Property 'Shipped' does not exist")
})
