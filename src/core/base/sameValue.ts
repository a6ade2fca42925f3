/**
 * The one rule for whether two values are the same. It decides whether an item, a call, a visit or a start repeats an earlier one.
 *
 * Values are the same if they have the same content. The order of properties, and of the members of a Map or a Set, does not count. An
 * object with `toJSON` has that as its content.
 */
import { Predicate, Redacted } from "effect"
import { isError } from "./errorLine.ts"
import { hash } from "./hash.ts"

/**
 * Returns a text that is equal for the same values, in every process. It is stored, and may never change. `seen` has the texts of objects,
 * and an empty one for those that contain `value`.
 */
export const identityOf = (value: unknown, seen: WeakMap<object, string> = new WeakMap()): string => {
  if (typeof value === "function") return "function"
  if (typeof value !== "object" || value === null) return `${typeof value} ${JSON.stringify(String(value))}`
  if (!seen.has(value)) {
    seen.set(value, "")
    seen.set(value, hash(`${contentOf(value, (inner) => identityOf(inner, seen))}`))
  }
  return seen.get(value)!
}

/** Returns the identity of a value as a number. */
export const fingerprintOf = (value: unknown, seen?: WeakMap<object, string>): number =>
  fingerprintOfIdentity(identityOf(value, seen))

export const fingerprintOfIdentity = (identity: string): number => Number.parseInt(hash(identity).slice(-10), 36)

const contentOf = (value: object, text: (inner: unknown) => string): ReadonlyArray<string> => {
  if (Redacted.isRedacted(value)) return [text(Redacted.value(value))]
  if (Array.isArray(value)) return value.map(text)
  if (value instanceof Map || value instanceof Set) return Array.from<unknown, string>(value, text).sort()
  // The stack of an error differs between processes.
  if (isError(value)) return [text(value.name), text(value.message), text({ ...value, stack: undefined })]
  if (Predicate.hasProperty(value, "toJSON") && Predicate.isFunction(value.toJSON)) return [text(value.toJSON())]
  return Object.entries(value)
    .map(([key, inner]) => `${text(key)}:${text(inner)}`)
    .sort()
}
