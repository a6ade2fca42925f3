/**
 * Compares the type parameters of every exported type with those of a release. A snapshot's programs name only some of
 * the types, so they would miss a new required parameter on any other.
 */
import { globSync, readFileSync } from "node:fs"
import { basename, join } from "node:path"
import ts from "typescript59"

/** The parameters of each type, by entry point and name. */
export type TypeParameters = Readonly<Record<string, ReadonlyArray<Parameter>>>

/** References to the type's own parameters are written as `$0`, `$1` and so on, because renaming one breaks nothing. */
interface Parameter {
  readonly constraint?: string
  readonly default?: string
}

/** Reads the declaration files of the built package in `root`. */
export const readTypeParameters = (root: string): TypeParameters => {
  const entries = entryPoints(root)
  const program = ts.createProgram([...entries.values()], { module: ts.ModuleKind.NodeNext, types: [], noLib: true })
  const checker = program.getTypeChecker()
  const found: Record<string, ReadonlyArray<Parameter>> = {}
  const visit = (prefix: string, module: ts.Symbol): void => {
    for (const exported of checker.getExportsOfModule(module)) {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
      const type = symbol.declarations?.find(
        (node) => ts.isTypeAliasDeclaration(node) || ts.isInterfaceDeclaration(node) || ts.isClassDeclaration(node)
      )
      if (type !== undefined) found[prefix + exported.name] = describe(type.typeParameters ?? [])
      if (symbol.flags & ts.SymbolFlags.Module) visit(`${prefix}${exported.name}.`, symbol)
    }
  }
  for (const [entry, file] of entries) visit(`${entry} `, checker.getSymbolAtLocation(program.getSourceFile(file)!)!)
  return found
}

const entryPoints = (root: string): ReadonlyMap<string, string> => {
  const exports: Record<string, { readonly types?: string } | null> = JSON.parse(
    readFileSync(join(root, "package.json"), "utf8")
  ).exports
  return new Map(
    Object.entries(exports).flatMap(([key, target]) =>
      globSync(target?.types ?? [], { cwd: root })
        .sort()
        .flatMap((file) => {
          const entry = key.replace("*", basename(file, ".d.ts"))
          // A key of `exports` overrides the pattern that matches it.
          return entry !== key && entry in exports ? [] : [[entry.replace(".", "sluice"), join(root, file)] as const]
        })
    )
  )
}

const describe = (parameters: ReadonlyArray<ts.TypeParameterDeclaration>): ReadonlyArray<Parameter> => {
  const names = parameters.map(({ name }) => name.text)
  const print = (node: ts.Node): string =>
    node
      .getText()
      .replace(/\s+/g, " ")
      .replace(/\b\w*Types\./g, "")
      .replace(/\w+/g, (word) => (names.includes(word) ? `$${names.indexOf(word)}` : word))
  return parameters.map((parameter) => ({
    ...(parameter.constraint && { constraint: print(parameter.constraint) }),
    ...(parameter.default && { default: print(parameter.default) })
  }))
}

/** Lists the changes that could break a program. Constraints are compared as text, so a wider one is listed too. */
export const compareTypeParameters = (released: TypeParameters, current: TypeParameters): ReadonlyArray<string> =>
  Object.entries(released).flatMap(([name, before]) => {
    const after = current[name]
    if (after === undefined) return [`${name} is gone`]
    return Array.from({ length: Math.max(before.length, after.length) }).flatMap((_, index) => {
      const change = describeChange(before[index], after[index])
      return change === undefined ? [] : [`${name}: parameter ${index + 1} ${change}`]
    })
  })

const describeChange = (before: Parameter | undefined, after: Parameter | undefined): string | undefined => {
  if (after === undefined) return "is gone"
  if (before === undefined) return after.default === undefined ? "is new, and has no default" : undefined
  if (before.default !== undefined && after.default !== before.default) return `no longer defaults to ${before.default}`
  if (after.constraint !== undefined && after.constraint !== before.constraint) return `now extends ${after.constraint}`
  return undefined
}
