/** Runs the README's commands in an empty folder, next to a clone with the line-ending settings of Git for Windows. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync
} from "node:fs"
import { tmpdir } from "node:os"
import { delimiter, dirname, join } from "node:path"
import { afterAll, beforeAll, expect, it } from "vitest"
import { execute } from "../support/children.ts"
import { programs, root } from "../support/guide.ts"
import { type Command, commandsIn, transcriptOf, type } from "../support/terminal.ts"

const { blocks, files } = programs.find(({ page }) => page === "README.md")!
const [inClone, inProject] = blocks.filter(({ info }) => info === "sh").map(({ code }) => code.join("\n"))

// The tests' own variables, such as those that `npm run` sets, must not help the commands.
const env = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_(package|lifecycle)_|^npm_config_local_prefix$/.test(name))
  ),
  PATH: [dirname(process.execPath), process.env.PATH].join(delimiter),
  // npx would print its warnings about the machine's configuration into the transcript.
  npm_config_loglevel: "error"
}

let folder: string
let clone: string

beforeAll(async () => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), "sluice-readme-")))
  clone = join(folder, "sluice")
  // A temporary repository also has the changes that are not committed yet.
  const origin = join(folder, "origin")
  const listed = await execute("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], { cwd: root })
  for (const file of listed.split("\0"))
    if (file !== "" && existsSync(join(root, file))) cpSync(join(root, file), join(origin, file))
  const git = (...args: ReadonlyArray<string>) => execute("git", args, { cwd: origin })
  await git("init", "--quiet")
  await git("add", "--all")
  await git("-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "--quiet", "--message", "All")
  await git("clone", "--quiet", "--config", "core.autocrlf=true", origin, clone)
  // Downloading the tools again would take long.
  symlinkSync(join(root, "node_modules"), join(clone, "node_modules"), "dir")
})
afterAll(() => rmSync(folder, { recursive: true }))

it("the README's programs print the documented output in a freshly installed project", async () => {
  const project = join(folder, "shop")
  mkdirSync(project)
  await execute("sh", ["-ec", inProject!], { cwd: project, env })
  for (const [name, text] of files) writeFileSync(join(project, name), text)
  const commands = commandsIn(blocks)
  const results: Array<Command> = []
  for (const command of commands) results.push(await type(command, command.line, project, env))
  expect(transcriptOf(results)).toBe(transcriptOf(commands))
})

it("the README's `npm run ad-exchange` command works in a Git clone made with `core.autocrlf` enabled", async () => {
  const line = inClone!.split("\n").find((line) => line.startsWith("npm run ad-exchange"))!
  expect(await execute("sh", ["-ec", line], { cwd: clone, env })).toMatch(/Filled|NoFill/)
  for (const file of [".ci/test", "src/index.ts"]) expect(readFileSync(join(clone, file), "utf8")).not.toContain("\r")
})
