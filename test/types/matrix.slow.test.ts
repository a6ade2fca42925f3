/**
 * Writes each mistake in each position and in each way, as the tables in `matrix` list them. Whether the compiler finds a
 * mistake depends on the order in which it infers types, so one example of a mistake says little about the next.
 */
import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, it } from "@effect/vitest"
import { Array } from "effect"
import { type Cell, cells, imports } from "./matrix/cells.ts"
import { type Causes, whyMistakesCompile, whyTwinsAreRejected } from "./matrix/openCells.ts"
import { type Position, positions, withoutPosition } from "./matrix/positions.ts"
import { publicCallbacks } from "./matrix/publicCallbacks.ts"
import { compile, type Diagnostic, here, makeProject, newest } from "./project.ts"

const programs = [...new Set(cells.flatMap(({ twin, wrong }) => [wrong, twin]))]

/** Each folder is compiled separately, because the older compilers would run out of memory. */
const folders = Array.chunksOf(programs, 5000).map((chunk, index) => ({
  name: `cells${index}`,
  files: Array.chunksOf(chunk, 100)
}))

const nameOf = ({ mistake, position, way }: Cell) => `${position} / ${mistake} / ${way}`

const unexplained = (faulty: ReadonlyArray<Cell>, causes: Causes) =>
  faulty.filter((cell) => !Object.values(causes).some((explains) => explains(cell)))

const listByCause = (verdict: string, faulty: ReadonlyArray<Cell>, causes: Causes) =>
  Object.entries(causes).flatMap(([cause, explains]) => [
    `# ${verdict}: ${cause}`,
    ...faulty.filter(explains).map(nameOf),
    ""
  ])

let project: string
beforeAll(() => {
  project = makeProject()
  for (const file of ["fixture.ts", "compatible.ts"]) cpSync(join(here, "matrix", file), join(project, file))
  for (const { files, name } of folders) {
    mkdirSync(join(project, name))
    cpSync(join(project, "fixture.ts"), join(project, name, "fixture.ts"))
    for (const [index, lines] of files.entries())
      writeFileSync(join(project, name, `${index}.ts`), [imports, ...lines].join("\n"))
  }
})
afterAll(() => rmSync(project, { recursive: true }))

it("every public method that takes a user's function has a position, or a reason to have none", () => {
  const covered = Object.values<Position>(positions).flatMap(({ covers = [] }) => covers)
  const listed = [...covered, ...Object.values(withoutPosition).flat()]
  expect(listed.sort()).toEqual(publicCallbacks(join(project, "node_modules/sluice")))
})

describe.each(newest)("TypeScript %s", (compiler) => {
  const errors = new Map<string, Diagnostic>()
  beforeAll(async () => {
    for (const { files, name } of folders)
      for (const diagnostic of await compile(compiler, project, [name])) {
        const program = files[Number.parseInt(diagnostic.file.slice(name.length + 1), 10)]?.[diagnostic.line - 2]
        if (program === undefined) throw new Error(`An error outside the cells: ${JSON.stringify(diagnostic)}`)
        errors.set(program, diagnostic)
      }
  }, 1_800_000)
  const open = () => cells.filter(({ wrong }) => !errors.has(wrong))
  const rejected = () => cells.filter(({ twin }) => errors.has(twin))

  it("no mistake compiles, except for a listed cause", () => {
    expect(unexplained(open(), whyMistakesCompile).map((cell) => [nameOf(cell), cell.wrong])).toEqual([])
  })

  it("every correct twin compiles, except for a listed cause", () => {
    const faulty = unexplained(rejected(), whyTwinsAreRejected)
    expect(faulty.map((cell) => [nameOf(cell), cell.twin, errors.get(cell.twin)?.text])).toEqual([])
  })

  it("no cell has opened or closed", async () => {
    const lines = [
      ...listByCause("Compiles", open(), whyMistakesCompile),
      ...listByCause("Rejected", rejected(), whyTwinsAreRejected)
    ]
    await expect(lines.join("\n")).toMatchFileSnapshot("matrix/open-cells.txt")
  })

  it.each([true, false])(
    "programs with true or harmless types compile (exactOptionalPropertyTypes: %s)",
    async (exactOptionalPropertyTypes) => {
      expect(await compile(compiler, project, ["compatible.ts"], { noEmit: true, exactOptionalPropertyTypes })).toEqual(
        []
      )
    }
  )
})
