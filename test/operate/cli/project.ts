/**
 * Creates temporary projects in which tests run the CLI. Each has modules to load, and either Sluice's sources (to call
 * the CLI in the test process) or the packed package with its binary linked by npm.
 */
import { execFile } from "node:child_process"
import { cpSync, mkdirSync, mkdtempSync, realpathSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { delimiter, join } from "node:path"
import { fileURLToPath } from "node:url"
import { format } from "node:util"
import { Console, Effect, Layer, Path, Runtime } from "effect"
import { CliOutput } from "effect/cli"
import { sluice } from "../../../src/operate/cli/command.ts"
import * as platform from "../../../src/operate/cli/platform.ts"
import { executeSync, limited } from "../../support/children.ts"
import { installed, makeProject } from "../../types/project.ts"
import { modules } from "./modules.ts"

const repository = fileURLToPath(new URL("../../..", import.meta.url))

const writeModules = (project: string) => {
  mkdirSync(join(project, "other"))
  for (const [name, source] of Object.entries(modules)) writeFileSync(join(project, name), source)
  cpSync(join(repository, "test/support/travel-booking"), join(project, "travel-booking"), { recursive: true })
}

/**
 * Creates a project that imports Sluice's sources, and returns its path. Because of its directory's name, Node itself
 * loads the project's modules.
 */
export const makeSourceProject = (): string => {
  const project = realpathSync(mkdtempSync(join(tmpdir(), "sluice-command-")))
  const library = join(project, "node_modules", "sluice")
  mkdirSync(library, { recursive: true })
  symlinkSync(installed("effect"), join(project, "node_modules", "effect"), "dir")
  writeFileSync(
    join(library, "package.json"),
    JSON.stringify({ name: "sluice", type: "module", exports: "./index.js" })
  )
  writeFileSync(join(library, "index.js"), `export * from "${new URL("../../../src/index.ts", import.meta.url)}"`)
  writeFileSync(join(project, "package.json"), JSON.stringify({ name: "shop", private: true, type: "module" }))
  writeModules(project)
  return project
}

/**
 * Creates a project with the packed package installed, and returns its path. Its folder `other` holds a second project
 * with a separate copy of the package.
 */
export const makePackedProject = (): string => {
  const project = makeProject()
  writeModules(project)
  executeSync("npm", ["rebuild", "--ignore-scripts", "sluice"], { cwd: project, stdio: "pipe" })
  const [own, other] = [join(project, "node_modules"), join(project, "other", "node_modules")]
  cpSync(own, other, { recursive: true, verbatimSymlinks: true })
  return project
}

/** The exit code and output of a finished process. */
export interface Ended {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

/** Runs a program in a project as a shell would. */
export const run = (
  cwd: string,
  program: string,
  args: ReadonlyArray<string>,
  env: Readonly<Record<string, string>> = {}
): Promise<Ended> =>
  new Promise((resolve) => {
    const PATH = [join(cwd, "node_modules", ".bin"), process.env.PATH].join(delimiter)
    const { NODE_COMPILE_CACHE } = process.env
    const options = { ...limited, cwd, env: { PATH, NO_COLOR: "1", NODE_COMPILE_CACHE, ...env }, maxBuffer: 10_000_000 }
    const child = execFile(program, args, options, (_, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr })
    )
  })

/**
 * Returns a shell command line that runs `command` with its stdout connected to a pipe whose reader has already closed
 * it.
 */
export const withoutReader = (command: string): string =>
  `pipe=$(mktemp -u) && mkfifo $pipe && exec 3<>$pipe 4>$pipe 3>&- && rm $pipe && ${command} >&4`

/**
 * Imports the CLI from a project's packed package so that it can run in the test process, because spawning a process
 * per command is slow.
 */
export const packedCommand = async (project: string): Promise<typeof sluice> =>
  (await import(join(project, "node_modules/sluice/dist/operate/cli/command.js"))).sluice

/**
 * Runs the CLI in the test process as if it had been started in `cwd`. By default, it uses the CLI from the sources.
 */
export const runHere = async (cwd: string, args: ReadonlyArray<string>, command = sluice): Promise<Ended> => {
  const written = { stdout: "", stderr: "" }
  const writeTo =
    (stream: keyof typeof written) =>
    (...values: ReadonlyArray<unknown>) => {
      written[stream] += `${format(...values)}\n`
    }
  const paths = Layer.effect(
    Path.Path,
    Effect.map(Path.Path, (path) => ({ ...path, resolve: (...segments) => path.resolve(cwd, ...segments) }))
  )
  const plain = CliOutput.layer(CliOutput.defaultFormatter({ colors: false }))
  const exit = await command(args).pipe(
    Effect.provide(Layer.mergeAll(platform.layer, plain, Layer.provide(paths, Path.layer))),
    Effect.provideService(Console.Console, { ...console, log: writeTo("stdout"), error: writeTo("stderr") }),
    Effect.runPromiseExit
  )
  const code = await new Promise<number>((resolve) => Runtime.defaultTeardown(exit, resolve))
  return { code, ...written }
}
