/** Records in a parent's metadata which ended children an operator's retry with `repeat` has asked to replace. */
import { replacedChildPrefix, usageEntry } from "../../core/engine/names/storedNames.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import type { Entries } from "../journal/runEntries.ts"
import { editMetadata } from "./metadata.ts"

interface ExecutingRun {
  readonly seq: number
  readonly cells: { readonly metadata: ReadonlyMap<string, number> }
}

/** Returns the store entries that let a run call new children in the place of `children`. */
export const allowReplacing = ({ cells, visit }: LoadedRun, children: ReadonlyArray<LoadedRun>): Entries | undefined =>
  children.length === 0
    ? undefined
    : editMetadata(cells, (metadata) => {
        for (const { id } of children) metadata.set(usageEntry(visit.seq, replacedChildPrefix + id), 1)
      })

export const isReplaced = ({ cells, seq }: ExecutingRun, childId: string): boolean =>
  cells.metadata.has(usageEntry(seq, replacedChildPrefix + childId))
