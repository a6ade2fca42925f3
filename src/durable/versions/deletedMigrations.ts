/**
 * Detects undo steps that need a migration which has been deleted from the code. A migrated run keeps its completed
 * steps in their old version, so without the migration a refund could read euros as cents.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { Journal, Step, Visit } from "../journal/Journal.ts"
import { type ConvertedNames, convertedNote, type StateAndStoreNames } from "../records/journalNotes.ts"
import { stepVersionOf } from "./completedParts.ts"
import type { AnyMigration } from "./Migration.ts"

/**
 * Whether any migration between the two versions, given in either order, converts one of these states or store keys.
 */
export const isConverted = (
  converted: ConvertedNames,
  versions: readonly [number, number],
  names: StateAndStoreNames
): boolean =>
  Object.entries(converted).some(
    ([from, { cells, states }]) =>
      Number(from) >= Math.min(...versions) &&
      Number(from) < Math.max(...versions) &&
      (states.some((name) => names.states.includes(name)) || cells.some((name) => names.cells.includes(name)))
  )

/**
 * Records the names of the states and store keys that these migrations convert. We still need those names after the
 * migrations are deleted from the code.
 */
export const recordConvertedNames = Effect.fnUntraced(function* (
  journal: Journal,
  workflow: string,
  migrations: ReadonlyArray<AnyMigration>
): Effect.fn.Return<void, JournalUnavailable> {
  if (migrations.length === 0) return
  const note = convertedNote(journal, workflow)
  const before = yield* note.read
  const current: ConvertedNames = Object.fromEntries(
    migrations.map(({ cases, from, to }) => [
      from.version,
      // A `store` function may convert any key.
      { states: Object.keys(cases.states ?? {}), cells: Object.keys(cases.store ? { ...from.cells, ...to.cells } : {}) }
    ])
  )
  const all = { ...before, ...current }
  if (JSON.stringify(all) !== JSON.stringify(before)) yield* note.write(all)
})

/** Returns an error if only a deleted migration could convert the step's payload. */
type MissingMigrationCheck = (step: Step, visit: Visit | undefined) => Error | undefined

/** Builds a `MissingMigrationCheck` for one workflow, or returns `undefined` if no migration has been deleted. */
export const loadMissingMigrationCheck = Effect.fnUntraced(function* (
  journal: Journal,
  { name, version: currentVersion }: Graph,
  migrations: ReadonlyArray<AnyMigration>
): Effect.fn.Return<MissingMigrationCheck | undefined, JournalUnavailable> {
  if (migrations.length === currentVersion - 1) return undefined
  const converted = yield* convertedNote(journal, name).read
  return (step, visit) => {
    const version = stepVersionOf(step) ?? visit?.version ?? currentVersion
    if (step.kind === "run" || migrations.some(({ from }) => from.version === version)) return undefined
    const place = step.kind === "target" ? step.name : step.state
    return isConverted(converted, [version, currentVersion], { states: [place], cells: [] })
      ? new Error(
          `A step of state '${step.state}' stored the payload of '${place}' in version ${version}, and that payload must be converted: restore the migration from that version`
        )
      : undefined
  }
})
