/**
 * Checks that the language servers find and rename every occurrence of a name that is declared as a record key,
 * starting from any occurrence. The definition is tested both as a source file and as a declaration file.
 */
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, assert, beforeAll, describe, it } from "@effect/vitest"
import { type Editor, openEditor, type Position } from "./editor.ts"
import { compile, compilerOptions, here, makeProject, newest } from "./project.ts"

const names = ["Charge", "Done", "Declined", "Invoice", "Posted", "Approval", "Withdrawal", "Progress"]

const sorted = (positions: ReadonlyArray<Position>): ReadonlyArray<string> =>
  positions.map(({ file, index }) => `${file}:${index}`).sort()

describe.each(newest)("TypeScript %s", (compiler) => {
  describe.each(["a source", "a declaration file"])("renaming in an editor (definition's location: %s)", (form) => {
    const definition = form === "a source" ? "definition.ts" : "definition.d.ts"
    const files = [definition, "handlers.ts", "workflow.ts"]
    let project: string
    let editor: Editor
    beforeAll(async () => {
      project = makeProject()
      cpSync(join(here, "renamed"), project, { recursive: true })
      if (form === "a declaration file") {
        const emitted = await compile(compiler, project, ["definition.ts"], {
          declaration: true,
          emitDeclarationOnly: true
        })
        assert.deepStrictEqual(emitted, [])
        rmSync(join(project, "definition.ts"))
      }
      const options = { compilerOptions: { ...compilerOptions, noEmit: true }, include: files }
      writeFileSync(join(project, "tsconfig.json"), JSON.stringify(options))
      editor = openEditor(compiler, project)
    })
    afterAll(() => {
      editor.close()
      rmSync(project, { recursive: true })
    })

    const read = (file: string) => readFileSync(join(project, file), "utf8")

    /**
     * Finds a name as a key or property, or as a string literal if `before` and `after` match quotes. Skips targets in a
     * declaration file, because nothing links them to their states.
     */
    const placesOf = (name: string, before = '[^\\w"]', after = '(?=\\W)(?!")'): ReadonlyArray<Position> =>
      files.flatMap((file) =>
        Array.from(read(file).matchAll(new RegExp(`(?<=${before})${name}${after}`, "g")))
          .filter(({ index }) => !(file.endsWith(".d.ts") && read(file).startsWith(": true", index + name.length)))
          .map(({ index }) => ({ file, index }))
      )

    it("the editor reports no errors in the unmodified sample project", async () => {
      for (const file of files) assert.deepStrictEqual(await editor.errors(file), [])
    })

    // Tests Find References and Rename on the names that a workflow definition declares.
    // The result is the same whichever occurrence the cursor is on.
    it.each(names)(
      "an editor finds and renames each key and property that uses a declared name (name: %s)",
      async (name) => {
        const declaration = `${definition}:${read(definition).indexOf(`${name}: {`)}`
        const places = placesOf(name)
        assert.isAtLeast(places.length, 2)
        for (const place of places) {
          assert.include(sorted(await editor.definition(place)), declaration)
          assert.deepStrictEqual(sorted(await editor.references(place)), sorted(places))
          assert.deepStrictEqual(sorted(await editor.rename(place)), sorted(places))
        }
      }
    )

    // A declaration file is regenerated from its source, so nobody renames inside it.
    if (form === "a declaration file") return
    // Renaming takes two passes: one for property keys, and one for string literals.
    it("the sample project still compiles after a state is renamed", async () => {
      const replace = (places: ReadonlyArray<Position>) => {
        for (const file of files) {
          const text = places
            .filter((place) => place.file === file)
            .sort((one, other) => other.index - one.index)
            .reduce(
              (text, { index }) => `${text.slice(0, index)}Take${text.slice(index + "Charge".length)}`,
              read(file)
            )
          editor.write(file, text)
        }
      }
      replace(await editor.rename(placesOf("Charge")[0]!))
      const texts = placesOf("Charge", '"', '(?=")')
      const renamed = await editor.rename(texts[0]!)
      assert.deepStrictEqual(sorted(renamed), sorted(texts))
      replace(renamed)
      for (const file of files) assert.deepStrictEqual(await editor.errors(file), [])
    })
  })
})
