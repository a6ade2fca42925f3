/**
 * Compiles the programs of `errors.test.ts` without `exactOptionalPropertyTypes`, which most projects leave off. A check
 * that only works with that option would otherwise seem to protect everyone.
 */
import { cpSync, rmSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { compile, filesIn, here, linesOf, makeProject, marksOf, newest } from "./project.ts"

/** The mistakes that compile without the option. "What types cannot see" must state each kind. */
const needingTheOption = [
  'undefined-initial-value.ts: Workflow.define("Cart").store({ limit: Schema.Int }, { limit: settings.limit })',
  'undefined-initial-value.ts: Workflow.define("Cart").store({ limit: Schema.Int }, { limit: undefined })',
  "wrong-payload.ts: if (payload.total > 6) return to.Ship({ id: payload.id, parcels: 1, note: undefined })"
]

it.each(newest)("only the listed mistakes need `exactOptionalPropertyTypes` (TypeScript %s)", async (compiler) => {
  const project = makeProject()
  onTestFinished(() => rmSync(project, { recursive: true }))
  const folders = ["cases", "right"]
  for (const folder of folders) cpSync(join(here, folder), join(project, folder), { recursive: true })

  const diagnostics = await compile(compiler, project, folders, { noEmit: true, exactOptionalPropertyTypes: false })

  const accepted = filesIn("cases").flatMap((name) => {
    const file = `cases/${name}`
    return [...marksOf(file).keys()]
      .filter((line) => !diagnostics.some((diagnostic) => diagnostic.file === file && diagnostic.line === line))
      .map(
        (line) =>
          `${name}: ${linesOf(file)
            [line - 1]?.replace(/\/\/ expect:.*/, "")
            .trim()}`
      )
  })
  expect.soft(accepted).toEqual(needingTheOption)
  expect(diagnostics.filter(({ file, line }) => !marksOf(file).has(line))).toEqual([])
})
