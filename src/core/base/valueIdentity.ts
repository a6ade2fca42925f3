/**
 * The one rule for whether two values are the same. It decides whether an item, a call, a visit or a start repeats an earlier one.
 *
 * Values are the same if they have the same content. The order of properties, and of the members of a Map or a Set, does not count. An
 * object with `toJSON` has that as its content.
 */
import { Predicate, Redacted, Result } from "effect"
import { isError } from "./formatErrorLine.ts"
import { hash, TextHash } from "./hash.ts"
import { isMap, isSet, isUint8Array, localPrototypeOf } from "./realms.ts"

/** Texts of objects, with an empty one for those that contain the present value. */
type Seen = WeakMap<object, string>

/** Largest depth of a value, and largest number of its parts and characters. */
interface Limits {
  readonly depth: number
  readonly size: number
}

/** Getters may make new objects without end. */
const anyValue: Limits = { depth: 250_000, size: Number.POSITIVE_INFINITY }

/** Release e4a4cf55 has overflowed the stack for deeper values, and has stored the visits of children in memory without their fingerprint. */
const ofCallee: Limits = { ...anyValue, depth: 5000 }

const small: Limits = { ...anyValue, size: 8192 }

/** Returns a text that is equal for the same values, in every process. It is stored, and may never change. */
export const identityOf = (value: unknown): string => identityWithin(anyValue, value)

/** Returns the identity of a value as a number. The children in memory of one visit share `seen`. */
export const fingerprintOf = (value: unknown, seen?: Seen): number =>
  fingerprintOfIdentity(identityWithin(seen === undefined ? anyValue : ofCallee, value, seen))

/** Returns the fingerprint of a value; `undefined` if the value is large, or reading it throws. */
export const fingerprintIfSmall = (value: unknown): number | undefined =>
  Result.getOrUndefined(Result.try(() => fingerprintOfIdentity(identityWithin(small, value))))

export const fingerprintOfIdentity = (identity: string): number => Number.parseInt(hash(identity).slice(-10), 36)

/** The parts of an object, and the order of their texts: as they are, sorted, or sorted in pairs of a key and a value. */
interface Content {
  readonly parts: ReadonlyArray<unknown>
  readonly order: "given" | "sorted" | "pairs"
}

/** Has a stack of its own, because linked rows are deeper than that of the engine. */
const identityWithin = (limits: Limits, whole: unknown, seen: Seen = new WeakMap()): string => {
  const open: Array<Content & { readonly value: object; readonly texts: Array<string> }> = []
  let size = 0
  /** Returns the text of a value, or opens an object whose parts come first. */
  const begin = (value: unknown): string | undefined => {
    size += 1 + lengthOf(value)
    if (size > limits.size || open.length > limits.depth) throw new RangeError("A value is too large to be compared")
    if (typeof value !== "object" || value === null) return textOfPrimitive(value)
    const known = seen.get(value) ?? textOfBytes(value)
    seen.set(value, known ?? "")
    if (known === undefined) open.push({ ...contentOf(value), value, texts: [] })
    return known
  }
  let text = begin(whole)
  for (let last = open.at(-1); last !== undefined; last = open.at(-1)) {
    const { order, parts, texts, value } = last
    if (text !== undefined) texts.push(text)
    if (texts.length < parts.length) text = texts.length in parts ? begin(parts[texts.length]) : ""
    else {
      text = hash(`${inOrder(texts, order)}`)
      seen.set(value, text)
      open.pop()
    }
  }
  return text!
}

const lengthOf = (value: unknown): number => {
  if (typeof value === "string" || Array.isArray(value)) return value.length
  if (isMap(value) || isSet(value)) return value.size
  return ArrayBuffer.isView(value) ? value.byteLength : 0
}

const textOfPrimitive = (value: unknown): string =>
  typeof value === "function" ? "function" : `${typeof value} ${JSON.stringify(String(value))}`

const contentOf = (value: object): Content => {
  if (Redacted.isRedacted(value)) return { parts: [Redacted.value(value)], order: "given" }
  if (Array.isArray(value)) return { parts: value, order: "given" }
  if (isMap(value) || isSet(value)) return { parts: Array.from<unknown>(value), order: "sorted" }
  // The stack of an error differs between processes.
  if (isError(value)) return { parts: [value.name, value.message, { ...value, stack: undefined }], order: "given" }
  if (Predicate.hasProperty(value, "toJSON") && Predicate.isFunction(value.toJSON))
    return { parts: [value.toJSON()], order: "given" }
  const parts: Array<unknown> = []
  for (const [key, inner] of Object.entries(value)) parts.push(key, inner)
  return { parts, order: "pairs" }
}

const inOrder = (texts: Array<string>, order: Content["order"]): ReadonlyArray<string> => {
  if (order !== "pairs") return order === "sorted" ? texts.sort() : texts
  const pairs: Array<string> = []
  for (let at = 0; at < texts.length; at += 2) pairs.push(`${texts[at]}:${texts[at + 1]}`)
  return pairs.sort()
}

// Only some platforms have this class.
const { Buffer } = globalThis as { readonly Buffer?: { readonly prototype: object } }

/** Returns what `contentOf` leads to for bytes, without making a text for each of them; `undefined` for any other object. */
const textOfBytes = (value: object): string | undefined => {
  if (!isUint8Array(value)) return undefined
  const prototype = localPrototypeOf(value)
  if (prototype === Buffer?.prototype) return textOfBuffer(value)
  return prototype === Uint8Array.prototype ? textOfIndexed(value) : undefined
}

const byteTexts = /* @__PURE__ */ Array.from({ length: 256 }, (_, byte) => textOfPrimitive(byte))

/** The `toJSON` of a Buffer returns `{ type: "Buffer", data }`. */
const textOfBuffer = (bytes: Uint8Array): string => {
  const data = new TextHash()
  for (let at = 0; at < bytes.length; at++) data.add(at === 0 ? "" : ",").add(byteTexts[bytes[at]!]!)
  return hash(hash(`string "data":${data.digest},string "type":string "Buffer"`))
}

/** The indexes are keys, and so are sorted as texts: 0, 1, 10, 11, 2. */
const textOfIndexed = (bytes: Uint8Array): string => {
  const all = new TextHash()
  const add = (at: number, key: string): void => {
    all
      .add(at === 0 ? 'string "' : ',string "')
      .add(key)
      .add('":')
      .add(byteTexts[bytes[at]!]!)
    for (let digit = 0; at > 0 && digit < 10 && at * 10 + digit < bytes.length; digit++)
      add(at * 10 + digit, key + digit)
  }
  for (let at = 0; at < Math.min(10, bytes.length); at++) add(at, String(at))
  return all.digest
}
