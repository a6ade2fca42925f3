/**
 * Options accept `undefined`, as Effect's options do, so that user code can pass on an optional value without checking
 * it first.
 */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import ts from "typescript59"
import { expect, it } from "vitest"

const root = join(import.meta.dirname, "../../src")

const entryPoint = /^core\/\w+\.ts$|index\.ts$/

/**
 * Finds the optional members whose types exclude `undefined`, in options interfaces and in the parameters of entry
 * points.
 */
const narrowOptionsIn = (path: string): ReadonlyArray<string> => {
  const file = ts.createSourceFile(path, readFileSync(join(root, path), "utf8"), ts.ScriptTarget.ES2023, true)
  const found: Array<string> = []
  const visit = (node: ts.Node, isOption: boolean): void => {
    const inside =
      (ts.isParameter(node) && entryPoint.test(path)) ||
      (ts.isInterfaceDeclaration(node) ? /(Options|Filter|Expected)$/.test(node.name.text) : isOption)
    if (inside && ts.isPropertySignature(node) && node.questionToken !== undefined) {
      const type = node.type!.getText()
      if (!/\bundefined\b|^(unknown|never)$/.test(type)) found.push(`${path}: ${node.getText()}`)
    }
    ts.forEachChild(node, (child) => visit(child, inside))
  }
  visit(file, false)
  return found
}

it("every optional property of an options type accepts an explicit `undefined`", () => {
  // HTTP data is excluded because it is sent as JSON, which has no `undefined`.
  const files = globSync("**/*.ts", { cwd: root, exclude: ["operate/http/HttpData.ts"] })
  expect(files.length).toBeGreaterThan(200)
  // This one match is harmless, because the constraint of `Failures` includes `undefined`.
  expect(files.flatMap(narrowOptionsIn)).toEqual(["core/types/JoinRule.ts: readonly failures?: Failures"])
})
