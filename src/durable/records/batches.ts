/**
 * The JSON format in which a run's event stream is stored. The events emitted by one function call form a "group",
 * which is later either kept or discarded. `worker/stream` writes the batches.
 */
import type { Batch, StreamEnd } from "../journal/Journal.ts"

/**
 * Either an event with its payload, or the decision to keep or discard a group of events. `part` is only set if a
 * branch's events are discarded while its result is kept for a `retry`. It is the number of the row that stores that
 * result.
 */
export type StoredEntry =
  | readonly [group: number, event: string, payload: unknown]
  | readonly [group: number, keeps: boolean, part?: number]

/** Links the group of events that a branch emitted to the number of the row that stores the branch's result. */
export type GroupLink = readonly [group: number, part: number]

/**
 * Tells the next process that executes the run which groups of events may still have to be kept or discarded. To avoid
 * rewriting a full list for every `forEach` item, only the oldest undecided group and this batch's new `GroupLink`s are
 * stored.
 */
export type OpenGroups = readonly [] | readonly [oldest: number, ...links: ReadonlyArray<GroupLink>]

/** Serializes an event's entry without the group number, which is assigned later. */
export const serializeEvent = (event: string, payload: string): string => `${JSON.stringify(event)},${payload}`

export const serializeGroupEnd = (keeps: boolean, part?: number): string =>
  part === undefined ? `${keeps}` : `${keeps},${part}`

export const writeBatch = (
  n: number,
  seq: number,
  entries: ReadonlyArray<readonly [group: number, text: string]>,
  open: OpenGroups
): Batch => ({
  n,
  next: n + entries.length,
  seq,
  open: JSON.stringify(open),
  entries: `[${entries.map(([group, text]) => `[${group},${text}]`)}]`
})

export const readBatchEntries = ({ entries }: Batch): ReadonlyArray<StoredEntry> => JSON.parse(entries)

export const readOpenGroups = (end: StreamEnd | undefined): OpenGroups =>
  end === undefined ? [] : JSON.parse(end.open)
