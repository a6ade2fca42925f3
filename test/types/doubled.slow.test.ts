/** Checks that each kind of mistake in `matrix/doubled.ts` is explained, whether a program makes it once or twice. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, it } from "@effect/vitest"
import { kinds, preamble } from "./matrix/doubled.ts"
import { compile, type Diagnostic, faultsOf, makeProject, newest } from "./project.ts"

const programs = Object.entries(kinds)
  .flatMap(([kind, { says, write }]) =>
    [["A"], ["A", "B"]].map((names) => ({ kind, times: names.length, source: write(names), texts: names.map(says) }))
  )
  .map((program, index) => ({ ...program, file: `programs/${index}.ts` }))

let project: string
beforeAll(() => {
  project = makeProject()
  mkdirSync(join(project, "programs"))
  for (const { file, source } of programs) writeFileSync(join(project, file), preamble + source)
})
afterAll(() => rmSync(project, { recursive: true }))

describe.each(newest)("TypeScript %s", (compiler) => {
  let diagnostics: ReadonlyArray<Diagnostic>
  beforeAll(async () => {
    diagnostics = await compile(compiler, project, ["programs"])
  })

  it.each(programs)("the error explains the mistake (kind: $kind, times: $times)", ({ file, texts }) => {
    const found = diagnostics.filter((diagnostic) => diagnostic.file === file)
    const messages = found.flatMap(({ text }) => text).join("\n")
    // The compiler stops at an argument's first faulty property, so it may explain only one of the mistakes.
    expect(
      texts.some((text) => messages.includes(text)),
      messages
    ).toBe(true)
    expect(found.flatMap(faultsOf)).toEqual([])
  })
})
