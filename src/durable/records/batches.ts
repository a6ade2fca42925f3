/** The texts in a batch of a stream. The engine's side is in `worker/stream`. */
import type { Batch, StreamEnd } from "../journal/Journal.ts"

/** Entry of a group: an event with its payload, or whether the group is kept. A discarded one names its part if that stays for a `retry`. */
export type StoredEntry =
  | readonly [group: number, event: string, payload: unknown]
  | readonly [group: number, keeps: boolean, part?: number]

/** Group of a branch, and the number of the part with the value of that branch. */
export type Link = readonly [group: number, part: number]

/**
 * What the next owner needs to find the groups without an end, and those whose parts stay: the oldest of them, and the links that this batch
 * adds. A list of all would be written again for each item of a forEach.
 */
export type Open = readonly [] | readonly [oldest: number, ...links: ReadonlyArray<Link>]

/** Returns an entry for an event without its group, which has no number yet. */
export const eventText = (event: string, payload: string): string => `${JSON.stringify(event)},${payload}`

export const endText = (keeps: boolean, part?: number): string => (part === undefined ? `${keeps}` : `${keeps},${part}`)

export const writeBatch = (
  n: number,
  seq: number,
  entries: ReadonlyArray<readonly [group: number, text: string]>,
  open: Open
): Batch => ({
  n,
  next: n + entries.length,
  seq,
  open: JSON.stringify(open),
  entries: `[${entries.map(([group, text]) => `[${group},${text}]`)}]`
})

export const entriesIn = ({ entries }: Batch): ReadonlyArray<StoredEntry> => JSON.parse(entries)

export const openIn = (end: StreamEnd | undefined): Open => (end === undefined ? [] : JSON.parse(end.open))
