import { Predicate } from "effect"

/** Decides what takes the place of an object that cannot be copied, such as an instance of a class. */
type Other = (value: object) => unknown

/**
 * Returns a deep copy of data: plain objects, lists, Dates, Maps, Sets and bytes. Values of Effect, such as an `Option`, are immutable, and
 * stay as they are. By default, so does any other object.
 */
export const copyOf = <A>(value: A, other: Other = (value) => value): A =>
  // The copy has the form of the value.
  typeof value === "object" ? (copy(value, other, [], []) as A) : value

/** `outer` has the objects that contain the value, and `copies` their copies. A value may contain itself. */
const copy = (value: unknown, other: Other, outer: Array<object>, copies: Array<object>): unknown => {
  if (typeof value !== "object" || value === null) return value
  const prototype: unknown = Object.getPrototypeOf(value)
  if (prototype === Date.prototype && value instanceof Date) return new Date(value)
  if (prototype === Uint8Array.prototype && value instanceof Uint8Array) return value.slice()
  if (outer.includes(value)) return copies[outer.indexOf(value)]
  const made = emptyLike(value, prototype)
  if (made === undefined) return Predicate.hasProperty(value, "pipe") ? value : other(value)
  outer.push(value)
  copies.push(made)
  fill(made, value, (inner) => copy(inner, other, outer, copies))
  outer.pop()
  copies.pop()
  return made
}

/** Returns the object that becomes the copy; `undefined` if the value is no data. Its parts are those of the value so far, or missing. */
const emptyLike = (value: object, prototype: unknown): object | undefined => {
  if (prototype === Object.prototype) return hasMethod(value) ? undefined : { ...value }
  if (prototype === Array.prototype && Array.isArray(value)) return value.slice()
  if (prototype === null) return Object.assign(Object.create(null), value)
  if (prototype === Map.prototype) return new Map()
  return prototype === Set.prototype ? new Set() : undefined
}

/** An object with a method, such as a client or a counter, is no data. */
const hasMethod = (value: object): boolean => Object.values(value).some(Predicate.isFunction)

const fill = (made: object, value: object, copyPart: (inner: unknown) => unknown): void => {
  if (made instanceof Map && value instanceof Map) for (const [key, inner] of value) made.set(key, copyPart(inner))
  else if (made instanceof Set && value instanceof Set) for (const inner of value) made.add(copyPart(inner))
  else if (Array.isArray(made)) for (let at = 0; at < made.length; at++) made[at] = copyPart(made[at])
  else {
    // Any other copy is a plain object.
    const record = made as Record<string, unknown>
    for (const key of Object.keys(record)) if (typeof record[key] === "object") record[key] = copyPart(record[key])
  }
}
