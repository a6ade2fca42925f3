/**
 * Reads and writes trace.tsv, a snapshot with one line per test execution: its name, its injection point, a hash of its
 * idempotency keys, and a hash of its journal writes. Runs in flight have already sent keys to external services and
 * written to journals, so neither may change by accident.
 *
 * The file itself determines which executions are replayed, so extending the test matrix changes no existing line.
 */
import { hash } from "node:crypto"
import { readFileSync, writeFileSync } from "node:fs"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { inCalls } from "../calls.ts"
import { cellsIn, nameOf } from "../cells.ts"
import { playCell } from "../play.ts"
import { playStory } from "./playStory.ts"
import { type Recorded, Recording } from "./Recording.ts"
import { stories } from "./stories.ts"

export interface Line {
  readonly name: string
  /** The point at which the disturbance is injected, or an empty string for an undisturbed execution. */
  readonly moment: string
  readonly keys: string
  readonly writes: string
}

export type Named = Pick<Line, "name" | "moment">

const file = new URL("trace.tsv", import.meta.url)

export const readTrace = (): ReadonlyArray<Line> =>
  readFileSync(file, "utf8")
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => {
      const [name = "", moment = "", keys = "", writes = ""] = line.split("\t")
      return { name, moment, keys, writes }
    })

export const writeTrace = (lines: ReadonlyArray<Line>): void =>
  writeFileSync(
    file,
    lines.map(({ keys, moment, name, writes }) => `${[name, moment, keys, writes].join("\t")}\n`).join("")
  )

// Once a process has used `Durable.once`, it writes extra data with each transition. Use it up front, so that no
// recording depends on what ran earlier.
Durable.once(() => Effect.void)

export const traced = ["none", "memory", "calls"] as const

export const cells = new Map(traced.flatMap(cellsIn).map((cell) => [nameOf(cell), cell]))

export const record = async ({ moment, name }: Named): Promise<Recorded> => {
  const recording = new Recording()
  const story = stories[name]
  if (story !== undefined) return recording.of(await playStory(story, recording, moment || undefined))
  const cell = cells.get(name)
  if (cell === undefined) throw new Error(`The trace has the play '${name}', which is neither a cell nor a story`)
  const journal = cell.journal === "none" ? undefined : recording.journal()
  const { world } = await playCell(
    cell,
    journal && cell.journal === "calls" ? inCalls(journal) : journal,
    moment || undefined
  )
  return recording.of(world)
}

export const lineOf = async ({ moment, name }: Named): Promise<Line> => {
  const { keys, writes } = await record({ name, moment })
  return { name, moment, keys: hash("md5", keys).slice(0, 8), writes: hash("md5", writes).slice(0, 8) }
}
