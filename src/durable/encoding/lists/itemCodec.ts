/** Converts some items of a list without the others, by the codec of the whole list. */
import type { ValueCodec } from "../codecs.ts"

export type Items = ReadonlyArray<unknown>

/** Repeats the first item until the schema takes the list for long enough. */
const padded = (codec: ValueCodec, items: Items): Items => {
  const missing = items.length === 0 ? 0 : (codec.bounds()?.least ?? 0) - items.length
  return missing > 0 ? items.concat(new Array(missing).fill(items[0])) : items
}

/** Encodes items by `write`, which is a way of the codec. */
export const writeItems = (codec: ValueCodec, items: Items, write: (list: Items) => string): string => {
  const list = padded(codec, items)
  return list === items ? write(list) : JSON.stringify(JSON.parse(write(list)).slice(0, items.length))
}

/** Decodes items by a codec that has bounds. */
export const readItems = (codec: ValueCodec, text: string): Items => {
  const items: Items = JSON.parse(text)
  // A schema with bounds reads a list as a list.
  return items.length === 0 ? [] : (codec.decode(JSON.stringify(padded(codec, items))) as Items).slice(0, items.length)
}

/** Returns a value as it would be read from the journal. A list may be too short for its schema, as the items of an append are. */
export const readBack = (codec: ValueCodec, value: unknown): unknown =>
  Array.isArray(value) && padded(codec, value) !== value
    ? readItems(codec, writeItems(codec, value, codec.rewrite))
    : codec.decode(codec.rewrite(value))
