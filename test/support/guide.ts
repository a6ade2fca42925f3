/**
 * Extracts the programs from the README and the guide. A code block that begins with `// name.ts` is a file of its
 * page's program, and the `console` blocks show the expected output. Files inside `<details>` form a second variant of
 * the program, in which they replace the files of the same name.
 */
import { globSync, mkdtempSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, join } from "node:path"
import { pathToFileURL } from "node:url"
import { Effect } from "effect"
import type { Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import * as Testing from "sluice/testing"
import * as Timeline from "sluice/timeline"
import { type Block, blocksOf, nameOf } from "./blocks.ts"

export const root = join(import.meta.dirname, "../..")

export interface Program {
  readonly page: string
  readonly form: "Effect" | "async functions"
  /** Whether this is the variant that uses the files inside `<details>`. */
  readonly folded: boolean
  readonly files: ReadonlyMap<string, string>
  /** All blocks of the page. */
  readonly blocks: ReadonlyArray<Block>
}

export const programsOf = (page: string): ReadonlyArray<Program> => {
  const blocks = blocksOf(page, readFileSync(join(root, page), "utf8"))
  const named = blocks.filter((block) => block.info === "ts" && nameOf(block) !== undefined)
  const shown = named.filter(({ folded }) => !folded)
  const folded = named.filter(({ folded }) => folded)
  return (folded.length === 0 ? [shown] : [shown, [...shown, ...folded]]).map((parts) => {
    const files = new Map(parts.map((block) => [nameOf(block)!, `${block.code.slice(1).join("\n")}\n`]))
    const hasEffect = [...files.values()].some((text) => text.includes(' from "effect"'))
    return { page, form: hasEffect ? "Effect" : "async functions", folded: parts !== shown, files, blocks }
  })
}

export const programs = globSync(
  ["README.md", "docs/guide/*.md", "docs/cheat-sheet.md", "docs/production/requests.md"],
  { cwd: root }
)
  .sort()
  .flatMap(programsOf)

/** Writes a program's files to a new temporary folder, which links to the repository's `node_modules`. */
export const paste = ({ files }: Pick<Program, "files">): string => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "sluice-guide-")))
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"), "dir")
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }))
  for (const [name, text] of files) writeFileSync(join(folder, name), text)
  return folder
}

export const load = (folder: string, file: string) => import(pathToFileURL(join(folder, file)).href)

type AnyWorkflow = Workflow.Workflow<Workflow.AnyDefinition, unknown, never>

/** What the `order.ts` of a page exports: the workflow or a function that makes it, and its child workflow if it has one. */
interface Exports {
  readonly order?: AnyWorkflow
  readonly makeOrder: () => AnyWorkflow
  readonly shipment?: AnyWorkflow
}

/**
 * The input for each page that shows the timeline of a run. The other pages show a diagram of the definition, or
 * hand-written Mermaid.
 */
const runs: Readonly<Record<string, unknown>> = {
  "retries.md": 4000,
  "parallel.md": "lamp",
  "sagas.md": "piano"
}

/**
 * Returns the block with the diagram or timeline that is generated from a program. Only the Effect variant gets a
 * timeline, because only it sleeps in virtual time.
 */
export const diagramIn = ({ blocks, form }: Program): Block | undefined =>
  blocks.find(({ code, info }) =>
    info === "mermaid" ? code[0] === "---" : info === "text timeline" && form === "Effect"
  )

/** Generates the diagram or timeline of a program whose files are in `folder`. */
export const draw = async ({ page }: Program, folder: string): Promise<string> => {
  const { makeOrder, order = makeOrder(), shipment }: Exports = await load(folder, "order.ts")
  const input = runs[basename(page)]
  if (input === undefined)
    return Diagram.mermaid(order, { direction: "right", callees: shipment && [shipment] }).trimEnd()
  const { events } = await Effect.runPromise(Testing.run(order, input as never, { id: "o-1" }))
  return Timeline.text(events, { width: 96 }).trimEnd()
}
