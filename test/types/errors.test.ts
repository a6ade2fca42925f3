/**
 * Checks the compiler's messages against the packed library, as users install it. Each program in `cases` must have an
 * error on every line that is marked `// expect:`, and nowhere else. The message must contain the quoted strings and be
 * at most five lines long. The programs in `right` must compile.
 *
 * Each mistake that docs/reference/compile-time-checks.md lists ends with a comment that names its cases. For example,
 * `<!-- missing-handler -->` refers to `cases/missing-handler.ts`.
 */
import { cpSync, readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { afterAll, assert, beforeAll, describe, expect, it } from "@effect/vitest"
import {
  compile,
  type Diagnostic,
  filesIn,
  here,
  makeProject,
  newest,
  problemsOf,
  snapshotFile,
  transcript
} from "./project.ts"

const cases = filesIn("cases").map((name) => `cases/${name}`)
const right = filesIn("right").map((name) => `right/${name}`)

it("every mistake that compile-time-checks.md lists has a case file", () => {
  const page = readFileSync(join(here, "../../docs/reference/compile-time-checks.md"), "utf8")
  // A mistake that names no case is reported with its text.
  const listed = page
    .split("\n")
    .filter((line) => line.startsWith("- "))
    .flatMap((line) => {
      const names = / <!-- ([a-z -]+) -->$/.exec(line)?.[1]?.split(" ")
      return names?.map((name) => `cases/${name}.ts`) ?? line
    })
  assert.isAbove(listed.length, 45)
  assert.deepStrictEqual(
    listed.filter((file) => !cases.includes(file)),
    []
  )
})

describe("Sluice installed from its npm tarball", () => {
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

    it.each(right)("a valid sample program compiles without errors (file: %s)", (file) => {
      assert.deepStrictEqual(problemsOf(file, diagnostics), [])
    })

    it.each(cases)(
      "a faulty sample program gets the expected errors on exactly the marked lines (file: %s)",
      (file) => {
        assert.deepStrictEqual(problemsOf(file, diagnostics), [])
      }
    )

    it.each(["never-rules", "target-never-taken", "undone-branch", "undeclared-failure"])(
      "a message of Sluice's own is printed once, on a single line (file: %s)",
      (name) => {
        const messages = diagnostics.filter(
          ({ file, text }) => file === `cases/${name}.ts` && /"\w+ \S+ /.test(text.join())
        )
        assert.isNotEmpty(messages)
        assert.deepStrictEqual(
          messages.filter(({ text }) => text.length > 1),
          []
        )
      }
    )

    it.each(["activity", "perform", "phase-one-error", "removed-compensate", "wrong-transition-in-every-form"])(
      "each mistake gets one error (file: %s)",
      (name) => {
        const lines = diagnostics.filter(({ file }) => file === `cases/${name}.ts`).map(({ line }) => line)
        assert.deepStrictEqual(lines, [...new Set(lines)])
      }
    )

    it("the compiler's error messages match the snapshot", async () => {
      await expect(transcript(cases, diagnostics)).toMatchFileSnapshot(snapshotFile("messages", compiler))
    })
  })
})
