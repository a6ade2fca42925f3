/**
 * Tracks one list in a run's store, comparing its latest value with what the journal has, so that a write can send only
 * the appended items.
 */
import { Result } from "effect"
import type { Appended } from "../../journal/Journal.ts"
import { isList } from "../../journal/storeLists.ts"
import type { ValueCodec } from "../codecs.ts"
import { AppendOnlyJson, emptyJsonArray } from "./AppendOnlyJson.ts"
import { type Items, writeItems } from "./itemCodec.ts"

/**
 * Lists whose JSON is shorter than this are rewritten in full, because one small row is cheaper than several appended
 * ones.
 */
const minAppendLength = 1024

export interface ListVersion {
  readonly list: AppendOnlyJson
  /** The decoded list. Absent unless the schema allows items to be converted individually. */
  readonly items?: Items | undefined
  /** Set if this list is known to be the list `from` with the items `by` appended. */
  readonly growth?: { readonly from: AppendOnlyJson; readonly by: AppendOnlyJson } | undefined
}

export interface ListWrite {
  /** `undefined` if the store key no longer holds a list. */
  readonly version: ListVersion | undefined
  /** The items to append, or `undefined` if the whole value must be written. */
  readonly added: Omit<Appended, "stamp"> | undefined
}

export const listVersionOf = (codec: ValueCodec, list: AppendOnlyJson, value: unknown): ListVersion => ({
  list,
  items: Array.isArray(value) && codec.bounds() !== undefined ? value : undefined
})

export class StoredList {
  /** The list as it was last loaded or encoded. */
  last: ListVersion | undefined
  /** The list that the journal is known to have. It is `undefined` during a write, and after a write was rejected. */
  private stored: AppendOnlyJson | undefined
  private writing: ListWrite | undefined

  constructor(last?: ListVersion, stored?: AppendOnlyJson) {
    this.last = last
    this.stored = stored
  }

  /**
   * If `value` is the previous list plus new items, encodes only the new items. Otherwise returns `undefined`, and the
   * caller encodes the whole list. An invalid new item also gives `undefined`, so that the caller's error reports the
   * item's index in the whole list.
   */
  tryExtend(codec: ValueCodec, value: unknown, write: (list: Items) => string): ListVersion | undefined {
    const { growth, items, list } = this.last ?? {}
    if (list === undefined || items === undefined || !Array.isArray(value)) return undefined
    if (value.length <= items.length || value.length > codec.bounds()!.max) return undefined
    if (items.some((item, index) => item !== value[index])) return undefined
    const added = Result.getOrUndefined(Result.try(() => writeItems(codec, value.slice(items.length), write)))
    if (added === undefined) return undefined
    const { by, from } = growth ?? { from: list, by: new AppendOnlyJson(emptyJsonArray) }
    return { list: list.concat(added), items: value, growth: { from, by: by.concat(added) } }
  }

  /**
   * Works out whether a write can be an append. It compares JSON rather than tracking operations, so it is correct
   * however the list was changed.
   */
  beginWrite(text: string | null): ListWrite {
    const { last, stored } = this
    const isLast = last !== undefined && last.list.text === text
    const version = isLast ? last : text !== null && isList(text) ? { list: new AppendOnlyJson(text) } : undefined
    this.last = version && { ...version, growth: undefined }
    this.stored = undefined
    this.writing = { version, added: version && stored && appendedItems(stored, version) }
    return this.writing
  }

  /**
   * Records that the journal has stored a write. If a later one has been built meanwhile, that is about to replace the
   * list, so nothing may be appended to this version.
   */
  finishWrite(write: ListWrite): void {
    this.stored = this.writing === write ? write.version?.list : undefined
  }
}

const appendedItems = (stored: AppendOnlyJson, { growth, list }: ListVersion): ListWrite["added"] => {
  const n = stored.text.length
  if (n < minAppendLength) return undefined
  const items = growth?.from === stored ? growth.by.text : list.itemsAfter(stored)
  return items === undefined ? undefined : { n, items }
}
