/** Options take `undefined`, as those of Effect do, so that a program can hand on what it may not have. */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import ts from "typescript59"
import { expect, it } from "vitest"

const root = join(import.meta.dirname, "../../src")

const entryPoint = /^core\/\w+\.ts$|index\.ts$/

/** Optional members of interfaces of options, and of the parameters of entry points, whose types leave `undefined` out. */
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

it("every option takes undefined", () => {
  // What is sent over HTTP is JSON, which has no `undefined`.
  const files = globSync("**/*.ts", { cwd: root, exclude: ["operate/http/HttpData.ts"] })
  expect(files.length).toBeGreaterThan(200)
  // Its type parameter has `undefined` in its constraint.
  expect(files.flatMap(narrowOptionsIn)).toEqual(["core/types/JoinRule.ts: readonly failures?: Failures"])
})
