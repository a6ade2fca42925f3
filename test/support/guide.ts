/**
 * The programs of the README and the guide. The blocks that begin with `// name.ts` are the files of a page, and its `console` blocks say
 * what they print. The files in folds make a second program: they replace the files of the same name.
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
  /** Whether the program has the files in folds. */
  readonly folded: boolean
  readonly files: ReadonlyMap<string, string>
  /** All blocks of the page. */
  readonly blocks: ReadonlyArray<Block>
}

const programsOf = (page: string): ReadonlyArray<Program> => {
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

export const programs = globSync(["README.md", "docs/guide/*.md", "docs/cheat-sheet.md"], { cwd: root })
  .sort()
  .flatMap(programsOf)

/** Writes the files of a program to a new temporary folder, which has the packages of the repository. */
export const paste = ({ files }: Program): string => {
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

/** The pages that show a run, with its input. The others show a definition, or have a picture that is written in Mermaid. */
const runs: Readonly<Record<string, unknown>> = {
  "retries.md": 4000,
  "parallel.md": "lamp",
  "sagas.md": "piano"
}

/** The block with the picture that a program draws. Only Effect sleeps in virtual time, so only that form draws a timeline. */
export const pictureIn = ({ blocks, form }: Program): Block | undefined =>
  blocks.find(({ code, info }) =>
    info === "mermaid" ? code[0] === "---" : info === "text timeline" && form === "Effect"
  )

/** Draws the picture of a program that was pasted into a folder. */
export const draw = async ({ page }: Program, folder: string): Promise<string> => {
  const { makeOrder, order = makeOrder(), shipment }: Exports = await load(folder, "order.ts")
  const input = runs[basename(page)]
  if (input === undefined)
    return Diagram.mermaid(order, { direction: "right", callees: shipment && [shipment] }).trimEnd()
  const { events } = await Effect.runPromise(Testing.run(order, input as never, { id: "o-1" }))
  return Timeline.text(events, { width: 96 }).trimEnd()
}
