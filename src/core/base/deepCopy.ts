import { Function } from "effect"
import { isDate, isMap, isSet, isUint8Array, localPrototypeOf } from "./realms.ts"

/** Depth to which an item is kept for later. A row with a link to the next one must not bring all others with it. */
export const itemDepth = 32

/** Lets a copy have objects of an earlier one. */
export interface Reuse {
  /** Receives the new objects, by those of the value. */
  readonly copies: Map<object, object>
  /** Returns the object that takes the place of a part, if there is one. `isMember` says that a list, a Set or a Map has the part. */
  readonly known: (part: object, isMember: boolean) => object | undefined
}

/**
 * Returns a deep copy of data: plain objects, lists, Dates, Maps, Sets and bytes. `other` decides what takes the place of any other object,
 * such as an instance of a class. By default, it stays as it is. So does what is within more than `mostDepth` objects.
 */
export const copyOf = <A>(
  value: A,
  other: (value: object) => unknown = Function.identity,
  mostDepth = Number.POSITIVE_INFINITY,
  reuse?: Reuse
): A => {
  if (typeof value !== "object") return value
  // An object may occur several times, and may contain itself.
  const copies = reuse?.copies ?? new Map<object, object>()
  let maps: Array<Map<unknown, unknown>> | undefined
  let depth = 0
  const copy = (part: unknown, isMember = false): unknown => {
    if (typeof part !== "object" || part === null) return part
    const prototype = localPrototypeOf(part)
    const known = reuse?.known(part, isMember)
    if (known !== undefined) return known
    const flat = copyIfFlat(part, prototype)
    if (flat !== undefined) copies.set(part, flat)
    const copied = copies.get(part)
    if (copied !== undefined) return copied
    if (depth >= mostDepth) return part
    const made = emptyLike(part, prototype)
    if (made === undefined) return other(part)
    copies.set(part, made)
    if (prototype === Map.prototype && made instanceof Map) {
      maps ??= []
      maps.push(made)
    }
    depth++
    fill(made, part, copy)
    depth--
    return made
  }
  // The copy has the form of the value.
  const whole = copy(value) as A
  if (maps !== undefined) for (const map of maps) followKeys(map, copies)
  return whole
}

/**
 * Replaces each key that is also a part of the value by its copy, as in `{ lines: [lamp], discounts: new Map([[lamp, 5]]) }`. The
 * original still finds the entry, because it may be a constant of the program.
 */
const followKeys = (map: Map<unknown, unknown>, copies: ReadonlyMap<unknown, object>): void => {
  if (![...map.keys()].some((key) => copies.has(key))) return
  const entries = [...map]
  const keys = new Map(entries.map(([key]) => [key, copies.get(key)]))
  map.clear()
  for (const name of ["get", "has", "set", "delete"] as const) {
    const value = (key: unknown, inner: unknown) =>
      Reflect.apply(Map.prototype[name], map, [keys.get(key) ?? key, inner])
    Object.defineProperty(map, name, { value, configurable: true, writable: true })
  }
  for (const [key, inner] of entries) map.set(key, inner)
}

/** Returns a deep copy of a value if all of it is data, and otherwise what `otherwise` makes. */
export const copyOrElse = (value: unknown, otherwise: () => unknown, reuse?: Reuse): unknown => {
  let isData = true
  const other = () => {
    isData = false
  }
  const copy = copyOf(value, other, undefined, reuse)
  return isData ? copy : otherwise()
}

const copyIfFlat = (value: object, prototype: unknown): object | undefined => {
  if (prototype === Date.prototype && isDate(value)) return new Date(value)
  return prototype === Uint8Array.prototype && isUint8Array(value) ? value.slice() : undefined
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
const hasMethod = <A extends object>(value: A): boolean => {
  for (const key in value) if (typeof value[key] === "function" && Object.hasOwn(value, key)) return true
  return false
}

const fill = (made: object, value: object, copyPart: (inner: unknown, isMember?: boolean) => unknown): void => {
  if (made instanceof Map && isMap(value)) for (const [key, inner] of value) made.set(key, copyPart(inner, true))
  else if (made instanceof Set && isSet(value)) for (const inner of value) made.add(copyPart(inner, true))
  else if (Array.isArray(made)) for (let at = 0; at < made.length; at++) made[at] = copyPart(made[at], true)
  else {
    // Any other copy is a plain object.
    const record = made as Record<string, unknown>
    for (const key of Object.keys(record)) if (typeof record[key] === "object") record[key] = copyPart(record[key])
  }
}
