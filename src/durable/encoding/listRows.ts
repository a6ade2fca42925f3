/**
 * The rows of kind `list`, which hold the items of a step's `forEach` until the run leaves that step.
 *
 * An array is stored in one row, and a Stream in one row per item. Rows are never rewritten: if a later row has an item
 * with the same name, it replaces that item's value.
 */
import { parseStored } from "../journal/encodedText.ts"
import type { Change, LoadedRun, Part } from "../journal/Journal.ts"
import { partNumbers } from "../records/parts.ts"
import type { StoredValue, ValueData } from "./storedValues.ts"

/** What an item's paths start from, as in `["input", "lines", 2]`. */
export interface ItemRoots {
  readonly payload: unknown
  readonly input: unknown
}

/** Decodes each root only if a path leads into it. */
export const lazyRoots = (payload: () => unknown, input: () => unknown): ItemRoots => {
  const values = new Map<() => unknown, unknown>()
  const once = (read: () => unknown) => (values.has(read) ? values : values.set(read, read())).get(read)
  return {
    get payload() {
      return once(payload)
    },
    get input() {
      return once(input)
    }
  }
}

export interface ListEntry {
  /** The name in the item's idempotency keys. It is unique, so it may have a suffix such as `~2`. */
  readonly name: string
  /** What the `name` function returned, if there was one. */
  readonly givenName: string | undefined
  /** The `index` that the item's functions receive. */
  readonly index: number
  readonly value: StoredValue
}

export interface ListRow {
  /** Their values must come from one call of `ValueWriter.writeAll`. */
  readonly entries: ReadonlyArray<ListEntry>
  /** Set once the source has ended. No item is added afterwards. */
  readonly isComplete?: boolean | undefined
  /** Set if the source has used `store` or `emit`. */
  readonly usesStore?: boolean | undefined
  /** Set if the source is a Stream. Its work then counts as waiting, if the state is final or a deploy makes it so. */
  readonly isStream?: boolean | undefined
}

/**
 * An id that is its own name, and whose `index` is its position in the row, is stored alone: `17` instead of
 * `["17", 0, 17]`. In the long form, `true` stands for a `givenName` that equals `name`.
 */
type ItemJson = string | number | readonly [name: string, index: number, data: ValueData, givenName?: string | true]

interface RowJson extends Omit<ListRow, "entries">, Partial<Omit<StoredValue, "data">> {
  readonly items: ReadonlyArray<ItemJson>
}

const writeItem = ({ givenName, index, name, value: { data } }: ListEntry, position: number): ItemJson => {
  if (givenName !== undefined) return [name, index, data, givenName === name || givenName]
  const isId = typeof data === "string" || typeof data === "number"
  return isId && index === position && name === String(data) ? data : [name, index, data]
}

export const writeListRow = ({ entries, isComplete, isStream, usesStore }: ListRow): string =>
  JSON.stringify({
    version: entries[0]?.value.version,
    isComplete: isComplete || undefined,
    usesStore: usesStore || undefined,
    isStream: isStream || undefined,
    shared: entries[0]?.value.shared,
    items: entries.map(writeItem)
  })

export const readListRow = ({ value }: Pick<Part, "value">): ListRow => {
  const { items, shared, version, ...flags }: RowJson = parseStored(value)
  const entries = items.map((item, position): ListEntry => {
    const [name, index, data, givenName] = typeof item === "object" ? item : ([String(item), position, item] as const)
    return { name, index, givenName: givenName === true ? name : givenName, value: { data, shared, version: version! } }
  })
  return { ...flags, entries }
}

/** Whether the row is an operator's request to call `items` again, rather than a part of the list. */
export const isRefreshRequest = ({ n }: Pick<Part, "n">): boolean => n === partNumbers.listRefresh

/** Returns the row that an operator's retry adds, if the run's step has a list. */
export const requestRefresh = ({ parts }: LoadedRun): Change["parts"] => {
  const rows = parts.filter(({ kind }) => kind === "list")
  return rows.length === 0 || rows.some(isRefreshRequest)
    ? undefined
    : [{ ...rows[0]!, n: partNumbers.listRefresh, value: "null" }]
}
