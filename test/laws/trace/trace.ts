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
import { type Cell, cellsIn, isPossible, nameOf, pairwise, shuffled } from "../cells.ts"
import { check } from "../check.ts"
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

const traced = ["none", "memory", "calls"] as const

const cells = new Map(traced.flatMap(cellsIn).map((cell) => [nameOf(cell), cell]))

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

/** Returns new executions to record, for the scenarios and matrix values that trace.tsv does not cover yet. */
export const missingPlays = async (lines: ReadonlyArray<Named>): Promise<ReadonlyArray<Named>> => {
  const plays: Array<Named> = []
  for (const journal of traced) {
    const played = lines.flatMap(({ name }) => cells.get(name) ?? []).filter((cell) => cell.journal === journal)
    const values = new Set(played.flatMap((cell) => Object.values(cell)))
    const isNew = (cell: Cell) => Object.values(cell).some((value) => !values.has(value))
    const possible = cellsIn(journal).filter(isPossible)
    const sample =
      journal === "calls" ? shuffled(possible, "1").slice(0, played.length === 0 ? 60 : 0) : pairwise(possible, "1")
    for (const cell of sample.filter(isNew))
      await check(journal, [cell], {
        ...{ moments: 2, seed: "1" },
        onPlay: (_, moment = "") => plays.push({ name: nameOf(cell), moment })
      })
  }
  for (const [name, story] of Object.entries(stories)) {
    if (lines.some((line) => line.name === name)) continue
    const { moments } = await playStory(story, new Recording())
    for (const moment of ["", ...moments]) if (!moment.startsWith("before write")) plays.push({ name, moment })
  }
  return plays
}
