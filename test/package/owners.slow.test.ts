/** Whoever opens a class of the worker must be able to see how its fields change. */
import { globSync } from "node:fs"
import { join, relative } from "node:path"
import ts from "typescript59"
import { expect, it } from "vitest"

const root = join(import.meta.dirname, "../../src")
const pathOf = (node: ts.Node) => relative(root, node.getSourceFile().fileName)

const assignedBy = (node: ts.Node): ts.Node | undefined => {
  const { FirstAssignment, LastAssignment, MinusMinusToken, PlusPlusToken } = ts.SyntaxKind
  if (ts.isBinaryExpression(node))
    return node.operatorToken.kind >= FirstAssignment && node.operatorToken.kind <= LastAssignment
      ? node.left
      : undefined
  const isUnary = ts.isPrefixUnaryExpression(node) || ts.isPostfixUnaryExpression(node)
  return isUnary && (node.operator === PlusPlusToken || node.operator === MinusMinusToken) ? node.operand : undefined
}

it("at most one other file assigns to a field that the worker declares", () => {
  const paths = globSync("durable/**/*.ts", { cwd: root }).map((path) => join(root, path))
  const program = ts.createProgram(paths, {
    strict: true,
    types: [],
    target: ts.ScriptTarget.ES2023,
    module: ts.ModuleKind.NodeNext
  })
  const checker = program.getTypeChecker()
  const writers = new Map<string, Set<string>>()
  const visit = (node: ts.Node): void => {
    const target = assignedBy(node)
    const isField = target !== undefined && ts.isPropertyAccessExpression(target)
    const field = isField ? checker.getSymbolAtLocation(target)?.valueDeclaration : undefined
    if (isField && field && pathOf(field).startsWith("durable/worker/") && pathOf(field) !== pathOf(node)) {
      const name = `${target.name.text} in ${pathOf(field)}`
      writers.set(name, (writers.get(name) ?? new Set()).add(pathOf(node)))
    }
    ts.forEachChild(node, visit)
  }
  for (const path of paths) visit(program.getSourceFile(path)!)
  expect(writers.size).toBeGreaterThan(0)
  expect([...writers].filter(([, files]) => files.size > 1)).toEqual([])
})
