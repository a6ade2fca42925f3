/** The public surface of the package, read from its sources with the compiler's API. */
import { readdirSync } from "node:fs"
import { dirname, join } from "node:path"
import ts from "typescript59"
import manifest from "../../package.json" with { type: "json" }

const root = join(import.meta.dirname, "../..")

const sourceOf = (declarations: string): string =>
  join(root, declarations.replace("dist", "src").replace(".d.ts", ".ts"))

/** Source of each entry point, by the name that users import. A key of `exports` overrides the pattern that matches it. */
const sources: ReadonlyMap<string, string> = new Map(
  Object.entries(manifest.exports).flatMap(([key, target]): ReadonlyArray<[string, string]> => {
    if (typeof target === "string" || !("types" in target)) return []
    const source = sourceOf(target.types)
    const stars = key.includes("*")
      ? readdirSync(dirname(source)).flatMap((file) => /^(.+)\.ts$/.exec(file)?.[1] ?? [])
      : [""]
    return stars
      .filter((star) => star === "" || !(key.replace("*", star) in manifest.exports))
      .map((star) => [key.replace(".", "sluice").replace("*", star), source.replace("*", star)])
  })
)

const options: ts.CompilerOptions = {
  module: ts.ModuleKind.NodeNext,
  target: ts.ScriptTarget.ES2023,
  strict: true,
  exactOptionalPropertyTypes: true,
  allowImportingTsExtensions: true,
  noEmit: true,
  types: [],
  paths: Object.fromEntries([...sources].map(([entry, source]) => [entry, [source]]))
}

const host = ts.createCompilerHost(options)
host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone
const program = ts.createProgram([...sources.values()], options, host)
const checker = program.getTypeChecker()

/** A name that an entry point exports. */
export interface PublicName {
  readonly entry: string
  /** The name after its namespaces, such as `Workflow.define`. */
  readonly name: string
  readonly symbol: ts.Symbol
  /** Whether the name has no value at run time, because of `export type` or `declare const`. */
  readonly isTypeOnly: boolean
}

const namesIn = (module: PublicName): ReadonlyArray<PublicName> => {
  const values = checker.getTypeOfSymbol(module.symbol)
  return checker.getExportsOfModule(module.symbol).flatMap((exported) => {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
    // An alias of something that is gone has no declaration.
    if (symbol.declarations === undefined) return []
    const name = module.name === "" ? exported.name : `${module.name}.${exported.name}`
    const isTypeOnly =
      module.isTypeOnly ||
      symbol.declarations.some(isDeclaredConstant) ||
      isExportedAsType(exported) ||
      values.getProperty(exported.name) === undefined
    const found = { entry: module.entry, name, symbol, isTypeOnly }
    return symbol.flags & ts.SymbolFlags.Module ? [found, ...namesIn(found)] : [found]
  })
}

const isDeclaredConstant = (node: ts.Declaration): boolean =>
  ts.isVariableDeclaration(node) && node.initializer === undefined

const isExportedAsType = (symbol: ts.Symbol | undefined): boolean =>
  symbol !== undefined &&
  (symbol.flags & ts.SymbolFlags.Alias) !== 0 &&
  (symbol.declarations!.some(ts.isTypeOnlyImportOrExportDeclaration) ||
    isExportedAsType(checker.getImmediateAliasedSymbol(symbol)))

/** Every public name, including the names inside namespaces. */
export const publicNames: ReadonlyArray<PublicName> = [...sources].flatMap(([entry, source]) =>
  namesIn({ entry, name: "", symbol: checker.getSymbolAtLocation(program.getSourceFile(source)!)!, isTypeOnly: false })
)

/** Returns the errors of a program that imports the package, each with its line. */
export const errorsOf = (text: string): ReadonlyArray<string> => {
  const path = join(root, "user.ts")
  const user = ts.createProgram([path], options, {
    ...host,
    getSourceFile: (file, version) =>
      file === path ? ts.createSourceFile(file, text, version) : program.getSourceFile(file)
  })
  const file = user.getSourceFile(path)!
  return [...user.getSyntacticDiagnostics(file), ...user.getSemanticDiagnostics(file)].map(({ messageText, start }) => {
    const { line } = file.getLineAndCharacterOfPosition(start ?? 0)
    return `${text.split("\n")[line]}: ${ts.flattenDiagnosticMessageText(messageText, "\n")}`
  })
}
