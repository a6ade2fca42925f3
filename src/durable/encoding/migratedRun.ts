/** Changes of a migration, which are written with the next transition of the run. Until then, the run has its old version. */
import { Record } from "effect"
import type { Graph } from "../../core/graph/Graph.ts"
import { isEncoded } from "../journal/encodedJournal.ts"
import type { Change, LoadedRun } from "../journal/Journal.ts"
import { isReservedCell, metadataCell, separateCell } from "../journal/names.ts"
import type { StoredResult } from "./onceResult.ts"
import { type SeparateStore, storeChange } from "./runStore.ts"

/** Changes of a migration to the input, the store and the inbox. */
export interface Migrated extends Pick<Change, "input" | "cells" | "taken"> {
  /** Version of the visit in the journal. */
  readonly version: number
  /** Store keys whose values a process with the old version of the run cannot read. */
  readonly separateKeys: ReadonlySet<string>
  /** Whether the migration has changed the payload or the input, from which work takes its items and the inputs of its calls. */
  readonly hasOtherPayload: boolean
  /** Converts a result of `once` that a process with the old version may have written. */
  readonly resultOf: (stored: StoredResult) => StoredResult
  /** State from which the migration has moved the run to another one, and whose work may have the keys of the visit. */
  readonly movedFrom: string | undefined
}

/** Returns a migration's change of the store. It has no unchanged reserved entry, which could replace one that is written meanwhile. */
export const migratedCells = (
  before: LoadedRun["cells"],
  now: LoadedRun["cells"],
  graph: Graph
): NonNullable<Change["cells"]> =>
  Record.filter(storeChange(before, now, graph.cells), (text, name) => !isReservedCell(name) || text !== before[name])

/**
 * Splits changes of the store for a write without a transition. Values that processes with the old version cannot read are stored
 * separately. Returns the changes to write now, and those for the next transition.
 */
export const besideOldStore = (
  migrated: Migrated,
  stored: NonNullable<Change["cells"]>,
  graph: Graph,
  seq: number
): { readonly now: Change["cells"]; readonly later: Migrated } => {
  const { separateKeys } = migrated
  const isInStore = (name: string) => name === metadataCell || Object.hasOwn(graph.cells, name)
  const cells = { ...migrated.cells, ...Record.filter(stored, (_, name) => isInStore(name)) }
  const later = { ...migrated, cells: { ...cells, [separateCell]: null } }
  const keys = [...separateKeys]
  if (!keys.some((name) => Object.hasOwn(stored, name))) return { now: stored, later }
  const own = Record.filter(cells, (value, name): value is string => value !== null && separateKeys.has(name))
  const separate: SeparateStore = { version: graph.version, seq, keys, cells: own }
  const shared = Record.filter(stored, (_, name) => !separateKeys.has(name))
  return { now: { ...shared, [separateCell]: JSON.stringify(separate) }, later }
}

/** Throws if a later version has its own value for a key of this one. The changes of one of the two would be lost. */
export const refuseIfAhead = ({ cells, visit }: LoadedRun, graph: Graph): void => {
  const text = cells[separateCell]
  if (text === undefined || isEncoded(text)) return
  const { keys, seq, version }: SeparateStore = JSON.parse(text)
  const key = keys.find((name) => Object.hasOwn(graph.cells, name))
  if (key !== undefined && seq === visit.seq && version > graph.version)
    throw new Error(
      `Version ${version} has converted store key '${key}', and changed the store since. Run a process with that version, which continues the run`
    )
}
