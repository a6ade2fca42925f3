/**
 * Checks the compiler's messages against the packed library, as users install it. Each program in `cases` must have an
 * error on every line that is marked `// expect:`, and nowhere else. The message must contain the quoted strings and be
 * at most five lines long. The programs in `right` must compile.
 *
 * The prefix of a case's file name links it to a row of the table in docs/reference/compiler-errors.md. For example,
 * the row that ends with `<!-- m03 -->` is tested by the files `cases/m03-*.ts`.
 */
import { cpSync, readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { afterAll, assert, beforeAll, describe, expect, it } from "@effect/vitest"
import { compile, type Diagnostic, filesIn, here, makeProject, newest, problemsOf, transcript } from "./project.ts"

const cases = filesIn("cases").map((name) => `cases/${name}`)
const right = filesIn("right").map((name) => `right/${name}`)

it("every mistake that compiler-errors.md lists has a case file", () => {
  const page = readFileSync(join(here, "../../docs/reference/compiler-errors.md"), "utf8")
  const [table = ""] = page.slice(page.indexOf("| mistake |")).split("\n\n")
  // A row ends with a comment that names its cases. A row without one is reported with its text.
  const rows = table
    .split("\n")
    .slice(2)
    .map((row) => row.replace(/^.* <!-- (m\d\d) --> \|$/, "cases/$1-"))
  assert.isAbove(rows.length, 45)
  assert.deepStrictEqual(
    rows.filter((row) => !cases.some((file) => file.startsWith(row))),
    []
  )
})

describe("with the packed library", () => {
  let project: string
  beforeAll(() => {
    project = makeProject()
    for (const directory of ["cases", "right"])
      cpSync(join(here, directory), join(project, directory), { recursive: true })
  })
  afterAll(() => rmSync(project, { recursive: true }))

  describe.each(newest)("TypeScript %s", (compiler) => {
    let diagnostics: ReadonlyArray<Diagnostic>
    beforeAll(async () => {
      diagnostics = await compile(compiler, project, ["cases", "right"])
    })

    it.each(right)("the correct program %s compiles without errors", (file) => {
      assert.deepStrictEqual(problemsOf(file, diagnostics), [])
    })

    it.each(cases)("compiling %s reports the expected errors on the marked lines only", (file) => {
      assert.deepStrictEqual(problemsOf(file, diagnostics), [])
    })

    it("the messages for all cases match the snapshot", async () => {
      await expect(transcript(cases, diagnostics)).toMatchFileSnapshot(`messages.typescript-${compiler}.txt`)
    })
  })
})
