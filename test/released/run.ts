/** Runs the examples of a snapshot. */
import { existsSync, globSync, readdirSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { execute } from "../support/children.ts"

/** Examples that need the internet, that do not end by themselves, or whose output depends on the speed of the machine. */
const others = ["link-checker", "observability", "onboarding", "ad-exchange", "starter", "support-agent"]

/** Gives a project the packages of this repository that it lacks: examples and pages use many of them. */
export const linkPackages = (project: string): void => {
  const installed = join(import.meta.dirname, "../../node_modules")
  for (const name of readdirSync(installed).filter((name) => !name.startsWith("."))) {
    const link = join(project, "node_modules", name)
    if (!existsSync(link)) symlinkSync(join(installed, name), link, "dir")
  }
}

// One process runs all files, each when the one before has nothing left to do.
const runner = (files: ReadonlyArray<string>) => `
const files = ${JSON.stringify(files)}
process.on("beforeExit", () => {
  const file = files.shift()
  if (file === undefined) return
  console.log("== " + file)
  import("./" + file)
  // Keeps the process alive until the file is loaded.
  setImmediate(() => {})
})
`

/** What the examples in a folder print, without the lines of logs, which have a time, and without random ports. */
export const run = async (directory: string): Promise<string> => {
  const examples = globSync("examples/*/main.ts", {
    cwd: directory,
    exclude: others.map((name) => `examples/${name}/*`)
  })
  writeFileSync(join(directory, "run.mjs"), runner(examples.sort()))
  const output = await execute(process.execPath, ["run.mjs"], { cwd: directory })
  return output.replace(/^\[\d\d:\d\d.*\n/gm, "").replace(/^greeting port \d+$/gm, "greeting port N")
}
