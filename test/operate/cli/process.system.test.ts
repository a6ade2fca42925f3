/**
 * Tests the `sluice` CLI as users run it: installed from the packed package, in a new process each time. Behaviour that
 * depends on Node is tested with both the machine's Node and a recent one. Everything else is tested in
 * `command.test.ts`.
 */
import { existsSync, rmSync } from "node:fs"
import { join } from "node:path"
import * as Diagram from "sluice/diagram"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { long } from "../../support/long.ts"
import { trip } from "../../support/travel-booking/trip.ts"
import { makePackedProject, packedCommand, run, runHere, withoutReader } from "./project.ts"

let project: string
beforeAll(() => {
  project = makePackedProject()
})
afterAll(() => rmSync(project, { recursive: true }))

/** Returns the absolute path of a file in the test project. */
const at = (path: string) => join(project, path)

/** The expected result of a command that prints only an error. `%` stands for the project's path. */
const failure = (message: string) => ({
  code: 1,
  stdout: "",
  stderr: `\nERROR\n  ${message.replaceAll("%", project)}\n`
})

/** Runs a shell command line with `pipefail`, so that a failure anywhere in a pipeline gives a non-zero exit code. */
const shell = (line: string) => run(project, "bash", ["--norc", "-c", `set -o pipefail; ${line}`])

describe.concurrent("the installed CLI", () => {
  it("`npx sluice --version` runs the installed CLI and prints its version", async () => {
    const env = { npm_config_update_notifier: "false", npm_config_cache: at("cache") }
    const { code, stderr, stdout } = await run(project, "npx", ["--no-install", "sluice", "--version"], env)
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" })
    expect(stdout).toMatch(/^sluice v\d+\.\d+\.\d+\n$/)
  })

  it("the bash completion script completes subcommands, flags, flag values and file names", async () => {
    const { code, stderr, stdout } = await run(project, "bash", ["--norc", "-c", completions])
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" })
    expect(stdout.split("\n")).toEqual([
      "diagram check publish runs",
      // Effect 4.2 also offers its own flags, such as `--help`.
      expect.stringMatching(/^--timeout --export --format --out( --help .*)?$/),
      "mermaid dot svg json",
      "two.mjs",
      ""
    ])
  })

  long.it(
    "`sluice check` matches a workflow to its definition even if they come from another copy of the package",
    async () => {
      expect(await runHere(project, ["check", "other/checkout.mjs"], await packedCommand(project))).toMatchObject({
        code: 0,
        stdout: expect.stringContaining("implemented by checkout")
      })
    }
  )

  long.it(
    "SVG output fails with an error that names the Graphviz package if that package is not installed",
    async () => {
      const args = ["diagram", "checkout.mjs", "--out", "missing.svg"]
      expect(await runHere(project, args, await packedCommand(project))).toEqual(
        failure(
          "SVG needs the package '@hpcc-js/wasm-graphviz', which could not be loaded: run `npm install @hpcc-js/wasm-graphviz`"
        )
      )
      expect(existsSync(at("missing.svg"))).toBe(false)
    }
  )

  long.it("the process exits with a timeout error if a module never finishes loading", async () => {
    const { code, stderr } = await run(project, "sluice", ["check", "never.mjs", "--timeout", "100 millis"])
    expect(code).toBe(1)
    expect(stderr).toContain(`'${at("never.mjs")}' did not load within 100ms`)
  })
})

/** A script that completes several partial command lines, as bash does when Tab is pressed. */
const completions = `
eval "$(sluice --completions bash)"
complete_line() {
  COMP_LINE="$*"; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); COMPREPLY=()
  _sluice sluice "\${@: -1}" "\${@: -2:1}"
  echo "\${COMPREPLY[*]}"
}
complete_line sluice ""
complete_line sluice diagram --
complete_line sluice diagram --format ""
complete_line sluice check tw
`

describe.concurrent("loading a module", () => {
  const sluice = (...args: ReadonlyArray<string>) => run(project, "sluice", args)

  it("`sluice check` finds a definition that a CommonJS module exports", async () => {
    const { code, stdout } = await sluice("check", "common.cjs")
    expect(code).toBe(0)
    expect(stdout.match(/^\S.*$/gm)).toEqual(["default (definition 'Old'): 1 state, 1 exit, 1 edge"])
  })

  long.it(
    "the CLI writes its whole output to a slow pipe, then exits although the loaded module keeps a timer running",
    async () => {
      const { code, stdout } = await shell("sluice diagram large.mjs --format json | (sleep 1; cat)")
      expect(code).toBe(0)
      expect(JSON.parse(stdout).places).toHaveLength(2_001)
    }
  )

  long.it("the CLI exits with code 0 if `head` closes the pipe after the first line", async () => {
    expect(await shell("sluice diagram large.mjs --format json | head -n 1")).toEqual({
      code: 0,
      stdout: "{\n",
      stderr: ""
    })
  })

  long.it.each([
    [
      "trap.mjs",
      `WorkflowDefinitionError: Workflow 'Trap' has these problems:
    - state 'Check' has the target 'Typo', which is not declared
    - no exit can be reached from state 'Retry'
  at file://%/trap.mjs:9:4`
    ],
    [
      "no-name.mjs",
      "SyntaxError: The requested module './two.mjs' does not provide an export named 'Nobody'\n  at file://%/no-name.mjs:1"
    ]
  ])("the error gives the reason and the source location if a module fails to load: %s", async (file, issue) => {
    expect(await sluice("check", file)).toEqual(failure(`'%/${file}' could not be loaded:\n  ${issue}`))
  })

  long.it("the CLI exits with code 1 if a module calls `process.exit(0)` while loading", async () => {
    expect(await sluice("check", "ends.mjs")).toEqual({
      code: 1,
      stdout: "",
      stderr: `'${at("ends.mjs")}' ended the process while it was loaded\n`
    })
  })
})

long.describe("a pipe without a reader", () => {
  it.each(["check two.mjs", "--help"])(
    "the CLI exits with code 0 and no error if stdout is a closed pipe (arguments: %s)",
    async (args) => {
      expect(await shell(withoutReader(`sluice ${args}`))).toEqual({ code: 0, stdout: "", stderr: "" })
    }
  )
})

long.describe.skipIf(!existsSync("/dev/full"))("a full disk", () => {
  const full = "could not be written: ENOSPC: no space left on device, write\n"

  it.each(["diagram checkout.mjs", "--help"])(
    "the CLI exits with code 1 and reports ENOSPC if stdout goes to a full disk (arguments: %s)",
    async (args) => {
      expect(await shell(`sluice ${args} > /dev/full`)).toEqual({
        code: 1,
        stdout: "",
        stderr: `The standard output ${full}`
      })
    }
  )

  it("the CLI exits with code 1 and reports ENOSPC if the `--out` file cannot be written", async () => {
    const { code, stderr } = await shell("sluice diagram checkout.mjs --format json --out /dev/full")
    expect({ code, stderr }).toEqual({ code: 1, stderr: `\nERROR\n  '/dev/full' ${full}` })
  })
})

describe.concurrent("loading TypeScript modules", () => {
  const strip = { NODE_OPTIONS: "--no-strip-types" }

  it("the CLI loads a TypeScript module on a Node that can strip types", async () => {
    expect(await run(project, "sluice", ["diagram", "travel-booking/trip.ts"])).toEqual({
      code: 0,
      stdout: Diagram.mermaid(trip),
      stderr: ""
    })
  })

  long.it("the CLI advises upgrading or compiling first on a Node that cannot strip types", async () => {
    expect(await run(project, "sluice", ["check", "travel-booking/trip.ts"], strip)).toEqual(
      failure(`'%/travel-booking/trip.ts' could not be loaded:
  TypeError: Unknown file extension ".ts" for %/travel-booking/trip.ts
  Node ${process.version} does not run TypeScript: use Node 26 with type stripping on, or compile the module first`)
    )
  })
})
