/** Collects the files that the compiler in the browser needs to check a program. */
import { join } from "node:path"
import ts from "typescript60"
import { compilerOptions, libFolder, mainFile } from "./site/compilerOptions.ts"

const root = join(import.meta.dirname, "../..")
const sluiceFolder = "/node_modules/sluice/"

/** The browser sees a project that has Sluice installed. On disk, that package is the repository itself. */
const pathOnDisk = (path: string): string => join(root, path.replace(sluiceFolder, "/"))

/** Hides the repository's packages inside of Sluice's folder. Otherwise, TypeScript would load a second copy of Effect from there. */
const fileExists = (path: string): boolean =>
  path.lastIndexOf("/node_modules/") === 0 && ts.sys.fileExists(pathOnDisk(path))

/** Whether a file belongs to the part of Sluice that a program in the playground can see. */
const hasHovers = (path: string): boolean =>
  path.startsWith(sluiceFolder) &&
  !/\/(encoding|engine|journal|observe|operate|postgres|records|scheduler|sqlite|testing|worker\/\w+)\//.test(path)

/** A hover shows only a comment's first paragraph. Completions need `@deprecated`, to leave out the methods that belong before `.start`. */
const withShortComments = (text: string): string =>
  text.replace(/\/\*\*.*?\*\//gs, (comment) =>
    comment.includes("@deprecated") ? comment : comment.replace(/\n *\*\n.*/s, " */")
  )

/** Returns every file that TypeScript reads for a program with these imports, keyed by its path in the browser. */
export const collectDeclarations = (imports: ReadonlyArray<string>): Record<string, string> => {
  const files: Record<string, string> = {}
  const printer = ts.createPrinter({ removeComments: true })

  const readFile = (path: string): string | undefined => {
    if (path === mainFile) return imports.map((name) => `import "${name}"`).join("\n")
    const text = ts.sys.readFile(pathOnDisk(path))
    if (text !== undefined) files[path] = text
    return text
  }

  ts.createProgram([mainFile], compilerOptions, {
    readFile,
    fileExists,
    getSourceFile: (path, options) => {
      const text = readFile(path)
      if (text === undefined) return undefined
      const file = ts.createSourceFile(path, text, options)
      // Comments make up most of Effect's declarations. To keep the download small, only those for hovers are kept.
      if (path in files)
        files[path] = (hasHovers(path) ? withShortComments(text) : printer.printFile(file)).replace(/^ +/gm, "")
      return file
    },
    getDefaultLibFileName: () => `${libFolder}/lib.d.ts`,
    getCurrentDirectory: () => "/",
    getCanonicalFileName: (path) => path,
    useCaseSensitiveFileNames: () => true,
    getNewLine: () => "\n",
    writeFile: () => {}
  })
  return files
}
