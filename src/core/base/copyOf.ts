import { Function, Predicate } from "effect"

/** Depth to which an item is kept for later. A row with a link to the next one must not bring all others with it. */
export const itemDepth = 32

/**
 * Returns a deep copy of data: plain objects, lists, Dates, Maps, Sets and bytes. `other` decides what takes the place of any other object,
 * such as an instance of a class. By default, it stays as it is. So does what is within more than `mostDepth` objects.
 */
export const copyOf = <A>(
  value: A,
  other: (value: object) => unknown = Function.identity,
  mostDepth = Number.POSITIVE_INFINITY
): A => {
  if (typeof value !== "object") return value
  // An object may occur several times, and may contain itself.
  const copies = new Map<object, object>()
  let depth = 0
  const copy = (part: unknown): unknown => {
    if (typeof part !== "object" || part === null) return part
    const prototype: unknown = Object.getPrototypeOf(part)
    if (prototype === Date.prototype && part instanceof Date) return new Date(part)
    if (prototype === Uint8Array.prototype && part instanceof Uint8Array) return part.slice()
    const known = copies.get(part)
    if (known !== undefined) return known
    if (depth >= mostDepth) return part
    const made = emptyLike(part, prototype)
    if (made === undefined) return other(part)
    copies.set(part, made)
    depth++
    fill(made, part, copy)
    depth--
    return made
  }
  // The copy has the form of the value.
  return copy(value) as A
}

/** Returns a deep copy of a value if all of it is data, and otherwise what `otherwise` makes. */
export const copyOrElse = (value: unknown, otherwise: () => unknown): unknown => {
  let isData = true
  const copy = copyOf(value, () => {
    isData = false
  })
  return isData ? copy : otherwise()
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
