import { cpSync, renameSync, rmSync } from "node:fs"
import { join } from "node:path"
import { assert, it } from "@effect/vitest"
import { compile, makeProject, newest } from "./project.ts"

it.for(newest)(
  "generic helpers compile with TypeScript %s, and so do their declarations",
  async (compiler, { onTestFinished }) => {
    const project = makeProject()
    onTestFinished(() => rmSync(project, { recursive: true }))
    cpSync(join(import.meta.dirname, "genericHelpers.ts"), join(project, "helpers.ts"))
    assert.deepStrictEqual(
      await compile(compiler, project, ["helpers.ts"], { declaration: true, emitDeclarationOnly: true }),
      []
    )
    // `skipLibCheck` would hide the errors in a declaration file.
    renameSync(join(project, "helpers.d.ts"), join(project, "helpers.ts"))
    assert.deepStrictEqual(await compile(compiler, project, ["helpers.ts"]), [])
  }
)
