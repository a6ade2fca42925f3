/**
 * Measures how much work a workflow of 10 to 800 states is for each supported TypeScript compiler.
 *
 * `npm run bench -- types` prints a table and writes the instantiation counts to `type-cost.json`. The counts are
 * deterministic, so that file's diff shows what a change to the types costs. Times depend on the machine, and are only
 * printed. The command fails if `.never` rules exceed their budget.
 */
import { spawnSync } from "node:child_process"
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { atMost } from "./budgets.ts"
import { machineSource, type Variant } from "./machines.ts"

const root = join(import.meta.dirname, "..")
const sizes = [1, 10, 50, 100, 200, 400, 800]
/** The workflow sizes to measure for each variant, in states. The smallest size serves as a baseline. */
const variants: Readonly<Record<Variant, ReadonlyArray<number>>> = {
  plain: sizes,
  record: [1, 100, 400],
  blocking: [1, 100, 400],
  rules: [10, 100, 400],
  shared: [100],
  phases: [100],
  effects: sizes,
  versions: [1, 100],
  durable: [1, 100]
}
const compilers = { "5.9": "typescript59", "6.0": "typescript60", "7.1": "typescript" }

/** Creates a temporary project that, like a user's, sees only the built declaration files. */
const makeProject = (): string => {
  const project = mkdtempSync(join(tmpdir(), "sluice-types-"))
  mkdirSync(join(project, "node_modules"))
  for (const name of ["effect", "ts-pattern", "type-fest"]) {
    symlinkSync(join(root, "node_modules", name), join(project, "node_modules", name))
  }
  symlinkSync(root, join(project, "node_modules/sluice"))
  const compilerOptions = {
    target: "es2023",
    module: "nodenext",
    strict: true,
    exactOptionalPropertyTypes: true,
    skipLibCheck: true,
    noEmit: true,
    types: []
  }
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions, files: ["machine.ts"] }))
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }))
  return project
}

interface Cost {
  readonly instantiations: number
  readonly seconds: number
}

const measure = (project: string, compiler: string): Cost => {
  const tsc = join(root, "node_modules", compiler, "bin/tsc")
  const { stdout } = spawnSync(process.execPath, [tsc, "-p", project, "--extendedDiagnostics", "--pretty", "false"], {
    encoding: "utf8"
  })
  const figure = (name: string) => Number(new RegExp(`${name}:\\s+([\\d.]+)`).exec(stdout)?.[1])
  if (/error TS/.test(stdout) || !stdout.includes("Instantiations")) throw new Error(stdout.slice(0, 2000))
  return { instantiations: figure("Instantiations"), seconds: figure("Check time") }
}

const project = makeProject()
const counts: Record<string, Record<string, Record<number, number>>> = {}
for (const [variant, stateCounts] of Object.entries(variants) as ReadonlyArray<[Variant, ReadonlyArray<number>]>) {
  for (const [version, compiler] of Object.entries(compilers)) {
    for (const states of stateCounts) {
      writeFileSync(join(project, "machine.ts"), machineSource(states, variant))
      const { instantiations, seconds } = measure(project, compiler)
      counts[variant] ??= {}
      counts[variant][version] ??= {}
      counts[variant][version][states] = instantiations
      console.log(
        `${variant.padEnd(8)} TypeScript ${version} ${String(states).padStart(4)} states ${String(instantiations).padStart(9)} instantiations ${seconds.toFixed(2)} s`
      )
    }
  }
}
rmSync(project, { recursive: true })
writeFileSync(join(import.meta.dirname, "type-cost.json"), `${JSON.stringify(counts, null, 2)}\n`)

/** Instantiations of `plain` with 100 states in release 0.3.0, the last one without `.never`. */
const beforeRules = { "5.9": 78_630, "6.0": 78_630, "7.1": 78_679 }

const checkBudget = (subject: string, count: number, baseline: number, maxPercent: number): void => {
  const percent = (count / baseline - 1) * 100
  console.log(`${subject}: ${percent.toFixed(2)} % more instantiations, ${atMost(maxPercent, percent)}`)
}

for (const [version, baseline] of Object.entries(beforeRules)) {
  const countOf = (variant: Variant) => counts[variant]![version]![100]!
  checkBudget(`TypeScript ${version}, 100 states, no rules against 0.3.0`, countOf("plain"), baseline, 15)
  checkBudget(`TypeScript ${version}, 100 states, five rules against none`, countOf("rules"), countOf("plain"), 45)
}
