/** Asks the compiler which public functions and methods take a user's function, so that the matrix cannot miss one. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import ts from "typescript59"

/** A function may be an argument, an option, or an entry of an option such as `stubs`. */
const maxDepth = 2

/**
 * Returns names such as `Task.catch` for a method, and `testing.stub` for a function of `sluice/testing`. `library` is
 * the folder of the installed package.
 */
export const publicCallbacks = (library: string): ReadonlyArray<string> => {
  const { exports } = JSON.parse(readFileSync(join(library, "package.json"), "utf8"))
  const entries = Object.entries<{ types: string }>(exports)
    .filter(([path]) => /^\.[a-z/-]*$/.test(path))
    .map(([path, { types }]) => ({ name: path.slice(2), file: join(library, types) }))
  const program = ts.createProgram(
    entries.map(({ file }) => file),
    { strict: true, module: ts.ModuleKind.NodeNext, target: ts.ScriptTarget.ES2023, types: [] }
  )
  const checker = program.getTypeChecker()
  const isOurs = (node: ts.Node) => node.getSourceFile().fileName.startsWith(join(library, "dist"))
  const resolve = (symbol: ts.Symbol) =>
    symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol

  // Reads the declaration, because the checker hides a function inside a conditional type until the call.
  const hasFunction = (node: ts.Node | undefined, depth: number, seen: Set<ts.Node>): boolean => {
    if (node === undefined || depth > maxDepth || seen.has(node) || !isOurs(node)) return false
    seen.add(node)
    const within = (child: ts.Node | undefined) => hasFunction(child, depth, seen)
    if (ts.isFunctionTypeNode(node)) return true
    if (ts.isTypeAliasDeclaration(node) && madeBySluice.test(node.name.text)) return false
    if (ts.isConditionalTypeNode(node)) return within(node.trueType) || within(node.falseType)
    if (ts.isTypeParameterDeclaration(node)) return within(node.constraint)
    if (ts.isTypeAliasDeclaration(node) || ts.isMappedTypeNode(node)) return within(node.type)
    if (ts.isPropertySignature(node)) return ts.isIdentifier(node.name) && hasFunction(node.type, depth + 1, seen)
    if (ts.isMethodSignature(node) || ts.isClassDeclaration(node) || ts.isTypeQueryNode(node)) return false
    if (ts.isInterfaceDeclaration(node))
      return !madeBySluice.test(node.name.text) && [...node.members, ...(node.heritageClauses ?? [])].some(within)
    if (!ts.isIdentifier(node)) return ts.forEachChild(node, within) === true
    const symbol = checker.getSymbolAtLocation(node)
    return symbol !== undefined && (resolve(symbol).declarations ?? []).some(within)
  }

  const found = new Set<string>()
  const visited = new Set<ts.Node | undefined>()
  const membersOf = (type: ts.Type): ReadonlyArray<ts.Type> =>
    type.isUnionOrIntersection() ? type.types.flatMap(membersOf) : [type]

  const visit = (name: string, symbol: ts.Symbol) => {
    const declaration = symbol.declarations?.[0]
    if (declaration === undefined || !isOurs(declaration) || visited.has(declaration)) return
    visited.add(declaration)
    // The members of `Journal` are internal.
    if (symbol.name === "Journal") return
    if (symbol.flags & ts.SymbolFlags.Module) return visitModule(name, symbol)
    if (symbol.flags & ts.SymbolFlags.Interface) visitMembers(name, checker.getDeclaredTypeOfSymbol(symbol))
    if (!(symbol.flags & ts.SymbolFlags.Value)) return
    const declared = checker.getTypeOfSymbol(symbol)
    const type = checker.getBaseConstraintOfType(declared) ?? declared
    for (const signature of membersOf(type).flatMap((member) => member.getCallSignatures())) {
      if (signature.getDeclaration()?.parameters.some(({ type }) => hasFunction(type, 0, new Set()))) found.add(name)
      visitMembers(name, signature.getReturnType())
    }
    visitMembers(name, type)
  }
  const visitMembers = (owner: string, type: ts.Type) => {
    for (const member of membersOf(type).flatMap((part) => part.getProperties())) {
      const parent = member.declarations?.[0]?.parent
      if (member.name.startsWith("__@")) continue
      visit(`${parent && ts.isInterfaceDeclaration(parent) ? parent.name.text : owner}.${member.name}`, member)
    }
  }
  const visitModule = (name: string, module: ts.Symbol) => {
    for (const symbol of checker.getExportsOfModule(module))
      visit(name === "" ? symbol.name : `${name}.${symbol.name}`, resolve(symbol))
  }
  // The main entry and `sluice/types` come last, because they repeat names of the other entries.
  for (const { file, name } of entries.toSorted((one, other) => rank(one.name) - rank(other.name)))
    visitModule(name, checker.getSymbolAtLocation(program.getSourceFile(file)!)!)
  return [...found].sort()
}

const rank = (entry: string) => ["", "types"].indexOf(entry)

/** These types have functions inside, but a user does not write them. */
const madeBySluice =
  /^(Workflow|AnyDefinition|Graph|InMemory|Standard\w*|RunHandle\w*|Report|Result|RunEvent|EventOf|TransitionOf|OnePlace|OneSignal|Coverage)$/
