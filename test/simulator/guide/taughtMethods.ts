/** Asks the compiler which builder and handler methods the guide's durable programs use. */
import { join } from "node:path"
import ts from "typescript59"
import { blocksIn, fileOf } from "../../support/blocks.ts"

const root = join(import.meta.dirname, "../../..")

const options: ts.CompilerOptions = {
  module: ts.ModuleKind.NodeNext,
  target: ts.ScriptTarget.ES2023,
  strict: true,
  types: [],
  paths: { sluice: [join(root, "src/index.ts")], "sluice/*": [join(root, "src/*/index.ts"), join(root, "src/*.ts")] }
}

/** Returns each code block that has or imports a durable definition, under a file name that does not exist. */
const durablePrograms = (): ReadonlyMap<string, string> => {
  const blocks = blocksIn(root).filter(({ info, source }) => info === "ts" && source.startsWith("docs/guide/"))
  const programs = blocks.map((block) => fileOf(block, blocks)).filter((text) => text.includes("Workflow.durable("))
  return new Map(programs.map((text, index) => [join(import.meta.dirname, `program${index}.ts`), text]))
}

/** Returns the module or interface that declares a member, if it is part of the API for writing workflows. */
const ownerOf = (checker: ts.TypeChecker, { expression, name }: ts.PropertyAccessExpression): string | undefined => {
  if (ts.isIdentifier(expression) && /^(Workflow|Join)$/.test(expression.text)) return expression.text
  const declaration = checker.getSymbolAtLocation(name)?.declarations?.[0]
  if (!declaration?.getSourceFile().fileName.includes("/src/core/builder/")) return undefined
  const owner = ts.findAncestor(
    declaration,
    (node) => ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node)
  )
  const ownerName = owner?.name.text.replace("HandlerConstructors", "Definition") ?? "unknown"
  // These three have several interfaces, such as `UndoableForEachNeedingJoin`.
  return /Activity|ForEach|Split/.exec(ownerName)?.[0] ?? ownerName
}

/** Returns names such as `Task.timeout` and `Branch.timeout`. */
export const taughtMethods = (): ReadonlySet<string> => {
  const programs = durablePrograms()
  const host = ts.createCompilerHost(options)
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone
  host.readFile = (file) => programs.get(file) ?? ts.sys.readFile(file)
  const program = ts.createProgram([...programs.keys()], options, host)
  const checker = program.getTypeChecker()
  const methods = new Set<string>()
  const visit = (node: ts.Node): void => {
    if (ts.isPropertyAccessExpression(node) && ts.isCallExpression(node.parent)) {
      const owner = ownerOf(checker, node)
      if (owner !== undefined) methods.add(`${owner}.${node.name.text}`)
    }
    node.forEachChild(visit)
  }
  for (const file of programs.keys()) visit(program.getSourceFile(file)!)
  return methods
}
