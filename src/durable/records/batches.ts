/**
 * The JSON format in which a run's event stream is stored. The events emitted by one function call form a "group",
 * which is later either kept or discarded. `worker/stream` writes the batches.
 */
import type { Batch, StreamEnd } from "../journal/Journal.ts"

/**
 * Either an event with its payload, or the decision to keep or discard a group of events. A discard includes a part
 * number if that branch result remains stored for a `retry`.
 */
export type StoredEntry =
  | readonly [group: number, event: string, payload: unknown]
  | readonly [group: number, keeps: boolean, part?: number]

/** Links a branch's group of events to the part row that stores the branch's result. */
export type GroupLink = readonly [group: number, part: number]

/**
 * Lets the run's next owner find the event groups that are still undecided or linked to a stored branch. It holds only
 * the oldest such group and this batch's new links, because a full list would be rewritten for every `forEach` item.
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
