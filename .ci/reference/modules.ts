/** Distributes the package's exports over the pages of the reference. */
import ts from "typescript59"
import { entries } from "../entries.ts"
import { introOf } from "./comments.ts"
import { commonCalls, compilerOnlyTypes, leadingPages, leadWith, namespaces, typePages } from "./outline.ts"
import { checker, declarationOf, resolve, sourceFileOf } from "./program.ts"

export interface Export {
  readonly name: string
  readonly symbol: ts.Symbol
  readonly declaration: ts.Declaration
  /** The export's character offset in its file. */
  readonly position: number
}

export interface Module {
  /** The namespace or import specifier. Several pages share `sluice/types`. */
  readonly name: string
  readonly title: string
  readonly file: string
  /** The file that the page documents, unless it has only some of that file's exports. */
  readonly source?: ts.SourceFile
  readonly usage: string
  readonly intro: string
  readonly exports: ReadonlyArray<Export>
}

const exportsOf = (source: ts.Node): ReadonlyArray<Export> =>
  checker.getExportsOfModule(checker.getSymbolAtLocation(source)!).map((symbol) => ({
    name: symbol.name,
    symbol: resolve(symbol),
    declaration: declarationOf(resolve(symbol))!,
    position: symbol.declarations?.[0]?.pos ?? 0
  }))

/** Returns the modules that an entry point exports, such as `Workflow`. `Types` only repeats `sluice/types`. */
const namespacesIn = (source: ts.SourceFile): ReadonlyArray<Export> =>
  exportsOf(source).filter(({ declaration, name }) => ts.isSourceFile(declaration) && name !== "Types")

/** Puts functions first, then error classes, then types. In each group, the common calls lead. */
const inReadingOrder = (file: string, exports: ReadonlyArray<Export>): ReadonlyArray<Export> => {
  const common = commonCalls.filter((calls) => calls.file === file).flatMap(({ names, owner }) => owner ?? names)
  const groupOf = ({ symbol: { flags } }: Export): number =>
    flags & ts.SymbolFlags.Class ? 1 : flags & ts.SymbolFlags.Value ? 0 : 2
  return leadWith(exports, common, ({ name }) => name).toSorted((one, other) => groupOf(one) - groupOf(other))
}

const typeModules = (source: ts.SourceFile): ReadonlyArray<Module> => {
  const end = source.text.indexOf("// Types that only declaration files need.")
  const types = exportsOf(source).filter(({ name, position }) => position < end && !compilerOnlyTypes.has(name))
  const pageOf = ({ declaration }: Export) =>
    typePages.find(({ files }) => files.test(declaration.getSourceFile().fileName))
  return typePages.toReversed().map((page) => {
    const file = `types-${page.topic}.md`
    const exports = inReadingOrder(
      file,
      types.filter((type) => pageOf(type) === page)
    )
    const usage = `import type { ${exports[0]!.name} } from "sluice/types"`
    return { name: "sluice/types", title: page.title, file, usage, intro: page.intro, exports }
  })
}

const moduleOf = (name: string, source: ts.SourceFile, usage: string): Module => {
  const file = `${name.replace("sluice/", "").replaceAll("/", "-")}.md`
  return {
    name,
    title: name,
    file,
    source,
    usage,
    intro: introOf(source),
    exports: inReadingOrder(file, exportsOf(source))
  }
}

/** Each namespace of the root entry point gets a page. Its other exports are the error classes. */
const rootModules = (source: ts.SourceFile): ReadonlyArray<Module> => {
  const errors = sourceFileOf("src/core/base/Errors.ts")
  const isFromOtherFile = ({ declaration }: Export): number => Number(declaration.getSourceFile() !== errors)
  const exports = exportsOf(source)
    .filter(({ declaration }) => !ts.isSourceFile(declaration))
    .toSorted((one, other) => isFromOtherFile(one) - isFromOtherFile(other))
  return [
    ...namespacesIn(source).map(({ declaration, name }) =>
      moduleOf(name, declaration.getSourceFile(), `import { ${name} } from "sluice"`)
    ),
    { ...moduleOf("Errors", errors, `import { ${exports[0]!.name} } from "sluice"`), exports }
  ]
}

export const readModules = (): ReadonlyArray<Module> => {
  const modules = Object.entries(entries).flatMap(([specifier, path]) => {
    const source = sourceFileOf(path)
    if (specifier === "sluice") return rootModules(source)
    if (specifier === "sluice/types") return typeModules(source)
    const firstValue = exportsOf(source).find(({ symbol }) => symbol.flags & ts.SymbolFlags.Value)!
    const imported = specifier in namespaces ? `* as ${namespaces[specifier]}` : `{ ${firstValue.name} }`
    return moduleOf(specifier, source, `import ${imported} from "${specifier}"`)
  })
  return leadWith(modules, leadingPages, ({ file }) => file)
}
