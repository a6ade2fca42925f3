/** The compiler's view of the package's entry points. */
import { join, relative, sep } from "node:path"
import ts from "typescript59"
import { entries } from "../entries.ts"

export const root: string = join(import.meta.dirname, "../..")

const program = ts.createProgram(
  Object.values(entries).map((file) => join(root, file)),
  {
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2023,
    strict: true,
    allowImportingTsExtensions: true,
    noEmit: true,
    types: []
  }
)

export const checker: ts.TypeChecker = program.getTypeChecker()

export const sourceFileOf = (path: string): ts.SourceFile => program.getSourceFile(join(root, path))!

/** Returns the path in the repository of the file that contains `node`. */
export const pathOf = (node: ts.Node): string => relative(root, node.getSourceFile().fileName).replaceAll(sep, "/")

export const resolve = (symbol: ts.Symbol): ts.Symbol =>
  symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol

export const isOurs = (node: ts.Node): boolean =>
  !program.isSourceFileFromExternalLibrary(node.getSourceFile()) && !node.getSourceFile().isDeclarationFile

/** If a service and its interface share a name, this returns the service, because users rarely need the interface. */
export const declarationOf = (symbol: ts.Symbol): ts.Declaration | undefined =>
  symbol.valueDeclaration ?? symbol.declarations?.[0]

/** If `node` refers to a type of this package, or is `typeof` one of its values, returns that declaration. */
export const targetOf = (node: ts.Node): ts.Declaration | undefined => {
  const name =
    (ts.isTypeReferenceNode(node) && node.typeName) ||
    (ts.isExpressionWithTypeArguments(node) && node.expression) ||
    (ts.isTypeQueryNode(node) && node.exprName)
  const symbol = name ? checker.getSymbolAtLocation(name) : undefined
  const target = symbol && declarationOf(resolve(symbol))
  return target !== undefined && isOurs(target) && !ts.isTypeParameterDeclaration(target) ? target : undefined
}

export const nameOf = (declaration: ts.Declaration): string => ts.getNameOfDeclaration(declaration)?.getText() ?? ""
