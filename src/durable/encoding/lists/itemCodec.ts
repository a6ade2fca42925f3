/** Encodes and decodes a few items of a list on their own, using the codec of the whole list. */

import { parseStored } from "../../journal/encodedText.ts"
import type { ValueCodec } from "../codecs.ts"

export type Items = ReadonlyArray<unknown>

const padToMinLength = (codec: ValueCodec, items: Items): Items => {
  const missing = items.length === 0 ? 0 : (codec.bounds()?.min ?? 0) - items.length
  return missing > 0 ? items.concat(new Array(missing).fill(items[0])) : items
}

/** Encodes items as a JSON array. `write` is one of the codec's encoding methods. */
export const writeItems = (codec: ValueCodec, items: Items, write: (list: Items) => string): string => {
  const list = padToMinLength(codec, items)
  return list === items ? write(list) : JSON.stringify(JSON.parse(write(list)).slice(0, items.length))
}

/** Decodes a JSON array of items. The codec must have `bounds`. */
export const readItems = (codec: ValueCodec, text: string): Items => {
  const items: Items = parseStored(text)
  // The cast is safe because only list schemas have bounds.
  return items.length === 0
    ? []
    : (codec.decode(JSON.stringify(padToMinLength(codec, items))) as Items).slice(0, items.length)
}

/**
 * Encodes a value and decodes it again. A list is allowed to be shorter than its schema's minimum, because it may hold
 * only the items being appended.
 */
export const readBack = (codec: ValueCodec, value: unknown): unknown =>
  Array.isArray(value) && padToMinLength(codec, value) !== value
    ? readItems(codec, writeItems(codec, value, codec.encodeLenient))
    : codec.decode(codec.encodeLenient(value))
