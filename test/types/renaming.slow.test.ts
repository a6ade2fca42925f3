/**
 * Names that are keys of a record are found and renamed everywhere, from each of their places: asked of the language servers, with the
 * definition as a source and as a declaration file.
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
  describe.each(["a source", "a declaration file"])("with the definition as %s", (form) => {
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
     * Places of a name as a key or a property; with quotes around it, as a text. Targets in a declaration file are not among them: nothing
     * relates them to the states.
     */
    const placesOf = (name: string, before = '[^\\w"]', after = '(?=\\W)(?!")'): ReadonlyArray<Position> =>
      files.flatMap((file) =>
        Array.from(read(file).matchAll(new RegExp(`(?<=${before})${name}${after}`, "g")))
          .filter(({ index }) => !(file.endsWith(".d.ts") && read(file).startsWith(": true", index + name.length)))
          .map(({ index }) => ({ file, index }))
      )

    it("compiles", async () => {
      for (const file of files) assert.deepStrictEqual(await editor.errors(file), [])
    })

    it.each(names)("finds and renames %s", async (name) => {
      const declaration = `${definition}:${read(definition).indexOf(`${name}: {`)}`
      const places = placesOf(name)
      assert.isAtLeast(places.length, 2)
      for (const place of places) {
        assert.include(sorted(await editor.definition(place)), declaration)
        assert.deepStrictEqual(sorted(await editor.references(place)), sorted(places))
        assert.deepStrictEqual(sorted(await editor.rename(place)), sorted(places))
      }
    })

    // A declaration file is made anew from its source, and takes no part in this.
    if (form === "a declaration file") return
    it("leaves texts for a second renaming, and compiles then", async () => {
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
