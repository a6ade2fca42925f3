/** Groups child runs under their top-level run in the dashboard's list. */

import type { LoadedRun } from "../../durable/journal/Journal.ts"
import type { LabeledRun } from "./runLabels.ts"
import { possibleRootIds } from "./runNames.ts"

export interface ListEntry {
  readonly workflow: string
  readonly run: LabeledRun
  /** The stored run, without its data. */
  readonly loaded: LoadedRun
  /** The id prefix shared by all descendants of the top-level run, used to group them. */
  readonly origin: string
  /** Whether the run is collapsed under its top-level run instead of getting its own row. */
  readonly isFolded: boolean
  readonly hasBlockedChild?: boolean
}

/**
 * A top-level run (`head`) and its descendants. `head` is missing if that run is on an older page of the list, or
 * belongs to a workflow that the dashboard does not show.
 */
export interface Family {
  readonly head: ListEntry | undefined
  readonly children: ReadonlyArray<ListEntry>
  /** Whether the top-level run is on an older page of the list, where more of its children may appear. */
  readonly isContinued?: boolean
}

export const rootOrigin = ({ caller, id, origin = id }: LoadedRun): string =>
  caller === undefined ? origin : (possibleRootIds(id)[0] ?? id)

/**
 * Groups runs into at most `maxFamilies` families, newest first. A family is a top-level run and its descendants.
 * `taken` lists the runs that were included.
 */
export const groupIntoFamilies = (
  runs: ReadonlyArray<ListEntry>,
  maxFamilies: number
): { readonly families: ReadonlyArray<Family>; readonly taken: ReadonlyArray<ListEntry> } => {
  const families: Array<{ head: ListEntry | undefined; readonly children: Array<ListEntry> }> = []
  const taken: Array<ListEntry> = []
  for (const entry of runs) {
    const existing = families.find(
      ({ children, head }) => (head ?? children[0])?.origin === entry.origin && (entry.isFolded || head === undefined)
    )
    if (existing === undefined && families.length === maxFamilies) break
    const family = existing ?? { head: undefined, children: [] }
    if (existing === undefined) families.push(family)
    if (entry.isFolded) family.children.push(entry)
    else family.head = entry
    taken.push(entry)
  }
  const positionOf = ({ children, head }: Family) => taken.indexOf(head ?? children[0]!)
  return { families: families.toSorted((a, b) => positionOf(a) - positionOf(b)), taken }
}
