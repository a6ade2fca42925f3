/** One key of the store of a run, while its value is a list: what was last encoded, and what the journal has. */
import { Result } from "effect"
import type { Appended } from "../../journal/Journal.ts"
import { isList } from "../../journal/storeLists.ts"
import type { ValueCodec } from "../codecs.ts"
import { ListText, noItems } from "./AppendOnlyJson.ts"
import { type Items, writeItems } from "./itemCodec.ts"

/** Length from which a list gets appends. A shorter one is cheaper as one row. */
const shortest = 1024

/** A value of the key. */
export interface Version {
  readonly list: ListText
  /** The value in the store; absent unless its schema has bounds. */
  readonly items?: Items | undefined
  /** An earlier list, and the items by which this one is longer. */
  readonly growth?: { readonly from: ListText; readonly by: ListText } | undefined
}

/** A write of the key. */
export interface ListWrite {
  /** `undefined` if the key no longer has a list. */
  readonly version: Version | undefined
  /** `undefined` if the journal needs the whole value. */
  readonly added: Omit<Appended, "stamp"> | undefined
}

export const versionOf = (codec: ValueCodec, list: ListText, value: unknown): Version => ({
  list,
  items: Array.isArray(value) && codec.bounds() !== undefined ? value : undefined
})

export class StoredList {
  /** The last value that was read or encoded. */
  last: Version | undefined
  /** The list that the journal has for certain. It is unknown during a write, and after one that was refused. */
  private stored: ListText | undefined
  private writing: ListWrite | undefined

  constructor(last?: Version, stored?: ListText) {
    this.last = last
    this.stored = stored
  }

  /**
   * Encodes only the new items of a value that begins with the very items of the last one. Returns `undefined` for any other value, and
   * for one that is refused: the error for the whole list has the right index.
   */
  extended(codec: ValueCodec, value: unknown, write: (list: Items) => string): Version | undefined {
    const { growth, items, list } = this.last ?? {}
    if (list === undefined || items === undefined || !Array.isArray(value)) return undefined
    if (value.length <= items.length || value.length > codec.bounds()!.most) return undefined
    if (items.some((item, index) => item !== value[index])) return undefined
    const added = Result.getOrUndefined(Result.try(() => writeItems(codec, value.slice(items.length), write)))
    if (added === undefined) return undefined
    const { by, from } = growth ?? { from: list, by: new ListText(noItems) }
    return { list: list.with(added), items: value, growth: { from, by: by.with(added) } }
  }

  /** Begins a write. Texts are compared, not operations, so the result is right whatever has changed the list. */
  begin(text: string | null): ListWrite {
    const { last, stored } = this
    const isLast = last !== undefined && last.list.text === text
    const version = isLast ? last : text !== null && isList(text) ? { list: new ListText(text) } : undefined
    this.last = version && { ...version, growth: undefined }
    this.stored = undefined
    this.writing = { version, added: version && stored && addedTo(stored, version) }
    return this.writing
  }

  /** Notes that the journal has a write. If an earlier one ends after a later one, it is unknown which of them counts. */
  end(write: ListWrite): void {
    this.stored = this.writing === write ? write.version?.list : undefined
  }
}

const addedTo = (stored: ListText, { growth, list }: Version): ListWrite["added"] => {
  const n = stored.text.length
  if (n < shortest) return undefined
  const items = growth?.from === stored ? growth.by.text : list.beyond(stored)
  return items === undefined ? undefined : { n, items }
}
