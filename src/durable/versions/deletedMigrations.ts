/** A migrated run still has the steps of its old version. Without the migration, a refund would read their euros as cents. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { Journal, Step, Visit } from "../journal/Journal.ts"
import { type ConvertedNames, convertedNote, type StateAndStoreNames } from "../records/journalNotes.ts"
import { versionOf } from "./completedParts.ts"
import type { AnyMigration } from "./Migration.ts"

/** Whether a migration between two versions, in any order, has a function for one of some parts. */
export const isConverted = (
  converted: ConvertedNames,
  versions: readonly [number, number],
  parts: StateAndStoreNames
): boolean =>
  Object.entries(converted).some(
    ([from, { cells, states }]) =>
      Number(from) >= Math.min(...versions) &&
      Number(from) < Math.max(...versions) &&
      (states.some((name) => parts.states.includes(name)) || cells.some((name) => parts.cells.includes(name)))
  )

/** Stores what some migrations convert. */
export const noteConverted = Effect.fnUntraced(function* (
  journal: Journal,
  workflow: string,
  migrations: ReadonlyArray<AnyMigration>
): Effect.fn.Return<void, JournalUnavailable> {
  if (migrations.length === 0) return
  const note = convertedNote(journal, workflow)
  const before = yield* note.read
  const own: ConvertedNames = Object.fromEntries(
    migrations.map(({ cases, from }) => [
      from.version,
      { states: Object.keys(cases.states ?? {}), cells: Object.keys(cases.cells ?? {}) }
    ])
  )
  const all = { ...before, ...own }
  if (JSON.stringify(all) !== JSON.stringify(before)) yield* note.write(all)
})

/** Returns the error for a step whose payload only a deleted migration could convert. */
type Unconverted = (step: Step, visit: Visit | undefined) => Error | undefined

/** Returns the check for the steps of a workflow; `undefined` if no migration was deleted. */
export const unconvertedIn = Effect.fnUntraced(function* (
  journal: Journal,
  { name, version: present }: Graph,
  migrations: ReadonlyArray<AnyMigration>
): Effect.fn.Return<Unconverted | undefined, JournalUnavailable> {
  if (migrations.length === present - 1) return undefined
  const converted = yield* convertedNote(journal, name).read
  return (step, visit) => {
    const version = versionOf(step) ?? visit?.version ?? present
    if (step.kind === "run" || migrations.some(({ from }) => from.version === version)) return undefined
    const place = step.kind === "target" ? step.name : step.state
    return isConverted(converted, [version, present], { states: [place], cells: [] })
      ? new Error(
          `A step of state '${step.state}' has the payload of '${place}' in version ${version}, which has to be converted: restore the migration from that version`
        )
      : undefined
  }
})
