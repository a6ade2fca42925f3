/** Rules that every options object in the public API follows. */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import ts from "typescript59"
import { expect, it } from "vitest"
import { dying, rejecting, throwing } from "../core/optionCases.ts"
import { optionsObjects } from "./optionsObjects.ts"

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

// As with Effect's options, user code can then pass on an optional value without checking it first.
it("every optional property of an options type accepts an explicit `undefined`", () => {
  // HTTP data is excluded because it is sent as JSON, which has no `undefined`.
  const files = globSync("**/*.ts", { cwd: root, exclude: ["operate/http/HttpData.ts"] })
  expect(files.length).toBeGreaterThan(200)
  // This one match is harmless, because the constraint of `Failures` includes `undefined`.
  expect(files.flatMap(narrowOptionsIn)).toEqual(["core/types/JoinRule.ts: readonly failures?: Failures"])
})

const withoutCase = {
  "It takes data or a context, not options": [
    "Builder.phase",
    "Builder.start",
    "Builder.store",
    "CompleteActivity.with",
    "Workflow.now",
    "Workflow.outline.isIn",
    "Workflow.outline.isTransition",
    "Workflow.signal store",
    "HandlerConstructors.wait",
    "Task.on",
    "SplitNeedingJoin.join",
    "UndoableForEachNeedingJoin.join",
    "durable.list after",
    "durable/cloudflare.layer",
    "promise.open.list after",
    "testing.items",
    "testing.layer",
    "testing.world.enter",
    "testing.world.environment.ask"
  ],
  "It is a pattern, so an unknown key fails the assertion": [
    "testing.assertReport blocked",
    "testing.assertReport compensations",
    "testing.assertReport events"
  ],
  "Its case is in `unknownOptions.test.ts`, because its module needs a mock": ["durable/cloudflare.make"]
}

it("every options object has a case in `optionCases.ts`, which checks that it rejects unknown keys", () => {
  const found = optionsObjects()
  const exempt = Object.values(withoutCase).flat()
  const listed = new Set([...Object.keys({ ...throwing, ...dying, ...rejecting }), ...exempt])
  expect(found.filter((name) => !listed.has(name))).toEqual([])
  expect(exempt.filter((name) => !found.includes(name))).toEqual([])
})
