/** Many code blocks are only compiled, so this reads their source to find chains that would get advice at startup. */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import ts from "typescript59"
import { expect, it } from "vitest"
import { mayNarrowErrors } from "../../src/core/graph/retryAdvice.ts"
import { blocksIn } from "../support/blocks.ts"

const root = join(import.meta.dirname, "../..")

/** The methods of a chain, such as `.task.on.retry`. */
const methodsOf = (node: ts.Node): string =>
  ts.isCallExpression(node) && ts.isPropertyAccessExpression(node.expression)
    ? `${methodsOf(node.expression.expression)}.${node.expression.name.text}`
    : ""

/** Options that are not written in place count as narrowing, to be on the safe side. */
const mayNarrow = (options: ts.Node) =>
  !ts.isObjectLiteralExpression(options) ||
  mayNarrowErrors(Object.fromEntries(options.properties.map(({ name }) => [name?.getText(), true])))

const hasLateRetry = (node: ts.Node): boolean =>
  (ts.isCallExpression(node) &&
    /(\.on|(?<!\.wait)\.after)(\.timeout|\.guard|\.retry)*\.retry$/.test(methodsOf(node)) &&
    node.arguments.some(mayNarrow)) ||
  ts.forEachChild(node, hasLateRetry) === true

const getsAdvice = (code: string) => hasLateRetry(ts.createSourceFile("a.ts", code, ts.ScriptTarget.Latest, true))

it("no page or example chains an endless retry after `.on` or `.after`", () => {
  expect(getsAdvice("const talk = X.task(read).after(5, ping).timeout(9).retry({ delay: 1 })")).toBe(true)
  const blocks = blocksIn(root).filter(({ code, info }) => info.startsWith("ts") && getsAdvice(code.join("\n")))
  const files = globSync(["{examples,docs}/**/*.ts"], { cwd: root, exclude: ["**/node_modules", "**/dist"] })
  expect(blocks.map(({ line, source }) => `${source}:${line}`)).toEqual([])
  expect(files.filter((file) => getsAdvice(readFileSync(join(root, file), "utf8")))).toEqual([])
})
