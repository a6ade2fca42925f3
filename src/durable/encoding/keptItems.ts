/**
 * Completed branches and items in a journal. An item is stored with its input, as the next process may receive another list of items.
 */

import type { StoredItem } from "../../core/engine/keys/itemNames.ts"
import type { CompletedBranch } from "../../core/engine/model.ts"
import type { Part } from "../journal/Journal.ts"

export const isDone = ({ kind }: Part): boolean => kind === "branch" || kind === "item"

/** Encoded value of a branch or an item. */
export const textOf = ({ kind, value }: Part): string => (kind === "item" ? readItem(value).value! : value)

/** Item in the journal. `item` is its input, if JSON can restore it exactly. `value` is the text of its result. */
export interface KeptItem {
  readonly index: number
  readonly item?: unknown
  /** Identity of an item that is named by its content. Releases up to e4a4cf55 neither write nor read it. */
  readonly identity?: string | undefined
  readonly value?: string
}

export const writeItem = ({ label: { index = 0, item }, named }: CompletedBranch, value?: string): string =>
  JSON.stringify({
    index,
    ...(isPlain(item) ? { item } : {}),
    identity: named?.identity,
    ...(value === undefined ? {} : { value })
  } satisfies KeptItem)

export const readItem = (text: string): KeptItem => JSON.parse(text)

/** Returns the items among the parts of a visit, completed or unfinished. */
export const storedItems = (parts: ReadonlyArray<Part>): ReadonlyArray<StoredItem> =>
  parts.flatMap(({ kind, name, value }) =>
    kind === "item" || (kind === "unfinished" && value.startsWith("{")) ? { ...readItem(value), name } : []
  )

/** Whether JSON can restore a value exactly. */
export const isPlain = (value: unknown): boolean => {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0)
  if (value === null || typeof value === "string" || typeof value === "boolean") return true
  if (Array.isArray(value)) return value.every(isPlain)
  const isRecord = typeof value === "object" && Object.getPrototypeOf(value) === Object.prototype
  return isRecord && Object.values(value).every(isPlain)
}
