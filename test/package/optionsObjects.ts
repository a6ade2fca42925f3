/** Asks the compiler which public functions take an object with fixed keys, so that no test can miss one. */
import { join } from "node:path"
import ts from "typescript59"
import { entries } from "../../.ci/entries.ts"

const root = join(import.meta.dirname, "../..")

/** An options object may be an argument, or nested in one, as `retry` is in the options of `.undo`. */
const maxNesting = 1

/** These keys belong to the types that carry the compiler's messages. */
const messageKeys = /^(problem|unresolved|needed|write|branch|other|apply|bind|call|error|taken|~standard)$/

/** Sluice makes the values of these types, or they are implemented rather than configured. */
const notOptions =
  /^(Graph|HasGraph|Table|Place|State|Exit|Phase|Journal|Migration|Job|Report|CrashReport|Coverage|World|Codec|TextStorage|\w+Context|Standard\w*|All|Any|AtLeast|AllSettled|FewFailed|Unstarted|\w*Event|In\w+|RunInfo)$/

/** These options hold objects that the application already has, or that Sluice has made. */
const foreignOptions =
  /^(transaction|logger|codec|world|run|reply|payload|migrations|workflows|state|caller|clock|timeout)$/

/** Returns names such as `durable.start` for a function, `Task.undo` for a method, and `Task.undo retry`. */
export const optionsObjects = (): ReadonlyArray<string> => {
  const files = Object.entries(entries).filter(([name]) => name !== "sluice/types")
  const program = ts.createProgram(
    files.map(([, file]) => join(root, file)),
    { strict: true, module: ts.ModuleKind.NodeNext, target: ts.ScriptTarget.ES2023, types: [] }
  )
  const checker = program.getTypeChecker()
  const isOurs = (node: ts.Node | undefined) =>
    node !== undefined && !node.getSourceFile().fileName.includes("node_modules")

  /** The object types that a value of `type` may have or contain, whatever its type parameters turn out to be. */
  const objectsIn = (type: ts.Type, seen = new Set<ts.Type>()): ReadonlyArray<ts.Type> => {
    if (seen.has(type) || seen.size > 200) return []
    seen.add(type)
    const within = (types: ReadonlyArray<ts.Type | undefined>) =>
      types.flatMap((inner) => (inner === undefined ? [] : objectsIn(inner, seen)))
    if (type.isUnionOrIntersection()) return within(type.types)
    // Each cast is safe because the type's flags have just been checked.
    if (type.flags & ts.TypeFlags.Conditional) {
      const { falseType, trueType } = (type as ts.ConditionalType).root.node
      return within([...[trueType, falseType].map(checker.getTypeFromTypeNode), ...(type.aliasTypeArguments ?? [])])
    }
    if (type.flags & ts.TypeFlags.Substitution) return within([(type as ts.SubstitutionType).baseType])
    if (type.flags & ts.TypeFlags.IndexedAccess) return within([(type as ts.IndexedAccessType).objectType])
    if (type.flags & ts.TypeFlags.TypeParameter) return within([type.getConstraint()])
    if (checker.isArrayType(type) || checker.isTupleType(type))
      return within(checker.getTypeArguments(type as ts.TypeReference))
    if (!(type.flags & ts.TypeFlags.Object)) return []
    return [type, ...within(checker.getIndexInfosOfType(type).map((index) => index.type))]
  }
  const ownerOf = (member: ts.Symbol): string | undefined => {
    const parent = member.declarations?.[0]?.parent
    return parent !== undefined && ts.isInterfaceDeclaration(parent) ? parent.name.text : undefined
  }
  const membersOf = (type: ts.Type) =>
    objectsIn(type)
      .flatMap((object) => object.getProperties())
      .filter(
        (member) =>
          isOurs(member.declarations?.[0]) && !member.name.startsWith("__@") && !notOptions.test(ownerOf(member) ?? "")
      )

  const found = new Set<string>()
  const visitArgument = (name: string, type: ts.Type, nesting: number) => {
    const keys = membersOf(type).filter((key) => !messageKeys.test(key.name))
    if (keys.length === 0 || keys.some((key) => key.name === "graph")) return
    found.add(name)
    if (nesting < maxNesting)
      for (const key of keys.filter((key) => !foreignOptions.test(key.name)))
        visitArgument(`${name} ${key.name}`, checker.getTypeOfSymbol(key), nesting + 1)
  }

  const [seenSignatures, seenMembers] = [new Set<ts.Node | undefined>(), new Set<ts.Node | undefined>()]
  const isNew = (seen: Set<ts.Node | undefined>, node: ts.Node | undefined) =>
    isOurs(node) && !seen.has(node) && Boolean(seen.add(node))
  const visitValue = (name: string, type: ts.Type) => {
    for (const signature of objectsIn(type).flatMap((object) => object.getCallSignatures())) {
      if (!isNew(seenSignatures, signature.declaration)) continue
      for (const parameter of signature.parameters) visitArgument(name, checker.getTypeOfSymbol(parameter), 0)
      const result = signature.getReturnType()
      visitValue(name, checker.getAwaitedType(result) ?? result)
    }
    for (const member of membersOf(type))
      if (isNew(seenMembers, member.declarations?.[0]))
        visitValue(`${ownerOf(member) ?? name}.${member.name}`, checker.getTypeOfSymbol(member))
  }
  const visitModule = (name: string, module: ts.Symbol) => {
    for (const exported of checker.getExportsOfModule(module)) {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
      if (exported.name === "Types") continue
      if (symbol.flags & ts.SymbolFlags.ValueModule) visitModule(exported.name, symbol)
      else if (symbol.flags & (ts.SymbolFlags.Variable | ts.SymbolFlags.Function))
        visitValue(`${name}.${exported.name}`, checker.getTypeOfSymbol(symbol))
    }
  }
  for (const [name, file] of files)
    visitModule(name.replace("sluice/", ""), checker.getSymbolAtLocation(program.getSourceFile(join(root, file))!)!)
  return [...found].sort()
}
