/**
 * The JSON format in which a run's event stream is stored. The events emitted by one function call form a "group".
 * Later, the group is either kept (its events are final) or discarded. `worker/stream` writes the batches.
 */

import { parseStored } from "../journal/encodedText.ts"
import type { Batch, StreamEnd } from "../journal/Journal.ts"

/**
 * Either an event with its payload, or the decision to keep or discard a group of events. If a branch's events are
 * discarded but a `retry` can still reuse its result, `part` is the number of the row that stores the result.
 */
export type StoredEntry =
  readonly [group: number, event: string, payload: unknown] | readonly [group: number, keeps: boolean, part?: number]

/** Links the group of events that a branch emitted to the number of the row that stores the branch's result. */
export type GroupLink = readonly [group: number, part: number]

/**
 * A group of events is "open" until it is kept or discarded. The run's next process must find the open groups. Listing
 * them all would mean a rewrite for every `forEach` item. So we store only the oldest open group and this batch's new
 * `GroupLink`s.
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

export const readBatchEntries = ({ entries }: Batch): ReadonlyArray<StoredEntry> => parseStored(entries)

export const readOpenGroups = (end: StreamEnd | undefined): OpenGroups =>
  end === undefined ? [] : JSON.parse(end.open)
