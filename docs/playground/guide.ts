/**
 * Turns the guide's programs into single files for the editor. A code block that begins with `// name.ts` is a file of
 * its page's program, and the files in a "With Effect" fold replace those of the same name.
 */
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { type Example, importableModules } from "./site/protocol.ts"

export interface GuideProgram extends Example {
  readonly page: string
  /** The file that imports the others. */
  readonly entry: string
  /** Absent if the page has only one version of its program. */
  readonly variant: "async" | "effect" | undefined
}

/** These pages have no `main.ts`, or one that waits for the CLI. So the playground runs the workflow in `order.ts` itself. */
const endings: Readonly<Record<string, string>> = {
  start: `export const workflow = order
export const input = "lamp"
export const buttons = {
  Approve: (id: string) => Order.signal(id, "Approval", { by: "Ada" })
}`,
  rules: "export const workflow = order\nexport const input = 4000"
}

const browserTimer = `// This stands in for the function in "node:timers/promises".
const setTimeout = <A>(millis: number, value: A, options: { signal: AbortSignal }) =>
  new Promise<A>((resolve, reject) => {
    self.setTimeout(resolve, millis, value)
    options.signal.addEventListener("abort", () => reject(options.signal.reason))
  })
`

const forBrowser = (code: string): string =>
  code
    .replace('SqliteJournal from "sluice/durable/sqlite"', 'MemoryJournal from "sluice/durable/memory"')
    .replace(/SqliteJournal\.layer\(.*?\)/, "MemoryJournal.layer")
    .replace('import { setTimeout } from "node:timers/promises"', browserTimer.trimEnd())

const importPattern = /^import (.+) from "(.+)"\n/gm

/** Of several files with the same name, the last one counts. */
const filesIn = (markdown: string): ReadonlyMap<string, string> =>
  new Map(
    Array.from(markdown.matchAll(/^```ts\n(\/\/ (\S+\.ts)\n.*?)^```$/gms), ([, code, name]) => [
      name!,
      forBrowser(code!)
    ])
  )

/** Joins a file and those that it imports. Returns `undefined` if they need something that the playground lacks. */
const joinFiles = (files: ReadonlyMap<string, string>, entry: string): string | undefined => {
  const bodies = new Set<string>()
  const clausesByModule = new Map<string, ReadonlyArray<string>>()
  const add = (code: string): void => {
    for (const [, clause, module] of code.matchAll(importPattern)) {
      const file = files.get(module!.replace("./", ""))
      if (file !== undefined) add(file)
      else clausesByModule.set(module!, [...(clausesByModule.get(module!) ?? []), clause!])
    }
    bodies.add(code.replace(importPattern, "").replace(/^(.*\n)\n/, "$1"))
  }
  if (!files.has(entry)) return undefined
  add(files.get(entry)!)

  const body = [...bodies].join("\n")
  const isImportable = (module: string): boolean => importableModules.some((name) => name === module)
  if (![...clausesByModule.keys()].every(isImportable) || /\bprocess\.\w/.test(body)) return undefined
  const imports = Array.from(clausesByModule, ([module, clauses]) => {
    const names = new Set(clauses.flatMap((clause) => clause.slice(2, -2).split(", ")).sort())
    return `import ${clauses[0]!.startsWith("*") ? clauses[0] : `{ ${[...names].join(", ")} }`} from "${module}"\n`
  })
  return `${imports.join("")}\n${body}`
}

export const readGuidePrograms = (): ReadonlyArray<GuideProgram> => {
  const folder = join(import.meta.dirname, "../guide")
  return readdirSync(folder)
    .filter((file) => file.endsWith(".md"))
    .flatMap((file) => {
      const name = file.replace(".md", "")
      const markdown = readFileSync(join(folder, file), "utf8")
      const entry = name in endings ? "order.ts" : "main.ts"
      const programIn = (text: string, variant: GuideProgram["variant"]): ReadonlyArray<GuideProgram> => {
        const code = joinFiles(filesIn(text), entry)
        if (code === undefined) return []
        const fragment = `#guide=${name}${variant === "effect" ? "-effect" : ""}`
        const source = name in endings ? `${code}\n${endings[name]}\n` : code
        const title = /^# (.+)/.exec(markdown)![1] + (variant === "effect" ? " (Effect)" : "")
        return [{ entry, fragment, page: `docs/guide/${name}`, source, title, variant }]
      }
      const withoutFolds = markdown.replace(/^<details>.*?^<\/details>/gms, "")
      return withoutFolds === markdown
        ? programIn(markdown, undefined)
        : [...programIn(withoutFolds, "async"), ...programIn(markdown, "effect")]
    })
}
