/** Turns the code of a section of `docs/recipes.md` into a program that a test can run. */
import { readFileSync } from "node:fs"
import { stripTypeScriptTypes } from "node:module"
import { blocksOf } from "../support/blocks.ts"

// biome-ignore lint/suspicious/noExplicitAny: the compiler cannot see a program that is evaluated from a string
export type Untyped = any

export const recipesPage = readFileSync(new URL("../../docs/recipes.md", import.meta.url), "utf8")

/** Returns the lines of the code block below a heading. `edit` may change the section's text first. */
export const recipeLines = (heading: string, edit = (section: string) => section): ReadonlyArray<string> =>
  blocksOf(heading, edit(recipesPage.split(`\n## ${heading}\n`)[1]!))[0]!.code

/**
 * Evaluates a recipe, and returns its classes and constants. `declared` has the values of its `declare` statements, and
 * may also shadow an import. `edit` makes a change that the recipe's text suggests.
 */
export const evaluateRecipe = async (
  heading: string,
  declared: object,
  edit?: (section: string) => string
): Promise<Untyped> => {
  const code = recipeLines(heading, edit)
  const isImport = (line: string) => line.startsWith("import ")
  const imports = code
    .filter(isImport)
    .map((line) => line.replace(/"(.+)"$/, (_, name) => `"${import.meta.resolve(name)}"`))
  const names = code.flatMap((line) => /^(?:const|class) (\w+)/.exec(line)?.[1] ?? [])
  const body = code.filter((line) => !isImport(line) && !line.startsWith("declare "))
  const header = `export default async ({ ${Object.keys(declared)} }) => {`
  const source = [...imports, header, ...body, `return { ${names} } }`].join("\n")
  const module = await import(`data:text/javascript,${encodeURIComponent(stripTypeScriptTypes(source))}`)
  return module.default(declared)
}
