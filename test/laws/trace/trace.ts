/**
 * Reads and writes trace.tsv, a snapshot with one line per test execution: its name, its injection point, a hash of its
 * idempotency keys, and a hash of its journal writes. Runs in flight have already sent keys to external services and
 * written to journals, so neither may change by accident.
 *
 * The file itself determines which executions are replayed, so extending the test matrix changes no existing line.
 *
 * quick.tsv has the same format. It lists the few executions that `npm run test:quick` replays, which include scenarios
 * of the simulator.
 */
import { hash } from "node:crypto"
import { readFileSync, writeFileSync } from "node:fs"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { inCalls } from "../calls.ts"
import { cellsIn, nameOf } from "../cells.ts"
import { judge } from "../laws.ts"
import { playCell } from "../play.ts"
import { playLife } from "./playLife.ts"
import { playStory } from "./playStory.ts"
import { type Judged, type Recorded, Recording } from "./Recording.ts"
import { stories } from "./stories.ts"

export interface Line {
  readonly name: string
  /** The point at which the disturbance is injected, or an empty string for an undisturbed execution. */
  readonly moment: string
  readonly keys: string
  readonly writes: string
}

export type Named = Pick<Line, "name" | "moment">

export const traceFiles = ["trace.tsv", "quick.tsv"] as const
type TraceFile = (typeof traceFiles)[number]

export const readTrace = (file: TraceFile = "trace.tsv"): ReadonlyArray<Line> =>
  readFileSync(new URL(file, import.meta.url), "utf8")
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => {
      const [name = "", moment = "", keys = "", writes = ""] = line.split("\t")
      return { name, moment, keys, writes }
    })

export const writeTrace = (file: TraceFile, lines: ReadonlyArray<Line>): void =>
  writeFileSync(
    new URL(file, import.meta.url),
    lines.map(({ keys, moment, name, writes }) => `${[name, moment, keys, writes].join("\t")}\n`).join("")
  )

// Once a process has used `Durable.once`, it writes extra data with each transition. Use it up front, so that no
// recording depends on what ran earlier.
Durable.once(() => Effect.void)

export const traced = ["none", "memory", "calls"] as const

export const cells = new Map(traced.flatMap(cellsIn).map((cell) => [nameOf(cell), cell]))

export const record = async ({ moment, name }: Named): Promise<Judged> => {
  if (name.startsWith("--life ")) return playLife(name)
  const recording = new Recording()
  const story = stories[name]
  if (story !== undefined)
    return { ...recording.of(await playStory(story, recording, moment || undefined)), breaches: [] }
  const cell = cells.get(name)
  if (cell === undefined) throw new Error(`The trace has the play '${name}', which is neither a cell nor a story`)
  const journal = cell.journal === "none" ? undefined : recording.journal()
  const played = await playCell(
    cell,
    journal && cell.journal === "calls" ? inCalls(journal) : journal,
    moment || undefined
  )
  return { ...recording.of(played.world), breaches: judge(played).map(({ law, what }) => `${law}: ${what}`) }
}

export const hashesOf = ({ keys, writes }: Recorded): Recorded => ({
  keys: hash("md5", keys).slice(0, 8),
  writes: hash("md5", writes).slice(0, 8)
})

export const lineOf = async ({ moment, name }: Named): Promise<Line> => ({
  name,
  moment,
  ...hashesOf(await record({ name, moment }))
})
