/** Deep-copies plain data, so that a mutation in one run or handler cannot affect another. */
import { Function } from "effect"
import { isDate, isMap, isSet, isUint8Array, localPrototypeOf } from "./realms.ts"

/**
 * The maximum depth to which a `forEach` item is copied or stored. Without a limit, copying one node of a linked list
 * would copy the whole list.
 */
export const maxItemDepth = 32

/**
 * Copies plain objects, arrays, Dates, Maps, Sets and byte arrays recursively. Any other object, such as a class
 * instance, is passed to `copyInstance`, which by default returns it as it is. Objects nested deeper than `maxDepth`
 * are not copied.
 */
export const deepCopy = <A>(
  value: A,
  copyInstance: (value: object) => unknown = Function.identity,
  maxDepth = Number.POSITIVE_INFINITY
): A => {
  if (typeof value !== "object") return value
  // Tracking the copies preserves shared references and cycles.
  const copies = new Map<object, object>()
  let maps: Array<Map<unknown, unknown>> | undefined
  let depth = 0
  const copy = (original: unknown): unknown => {
    if (typeof original !== "object" || original === null) return original
    const prototype = localPrototypeOf(original)
    const leafCopy = copyDateOrBytes(original, prototype)
    if (leafCopy !== undefined) copies.set(original, leafCopy)
    const existingCopy = copies.get(original)
    if (existingCopy !== undefined) return existingCopy
    if (depth >= maxDepth) return original
    const target = startCopy(original, prototype)
    if (target === undefined) return copyInstance(original)
    copies.set(original, target)
    if (prototype === Map.prototype && target instanceof Map) {
      maps ??= []
      maps.push(target)
    }
    depth++
    copyMembers(target, original, copy)
    depth--
    return target
  }
  // The cast is safe because a copy has the same shape as its original.
  const result = copy(value) as A
  if (maps !== undefined) for (const map of maps) remapKeys(map, copies)
  return result
}

/**
 * Replaces a copied Map's keys with their copies, if those objects were also copied elsewhere in the value. For
 * example, after copying `{ lines: [lamp], discounts: new Map([[lamp, 5]]) }`, `discounts.get(lines[0])` must still
 * work. `discounts.get(lamp)` keeps working too, because user code may still hold `lamp`.
 */
const remapKeys = (map: Map<unknown, unknown>, copies: ReadonlyMap<unknown, object>): void => {
  if (![...map.keys()].some((key) => copies.has(key))) return
  const entries = [...map]
  const keyCopies = new Map(entries.map(([key]) => [key, copies.get(key)]))
  map.clear()
  for (const name of ["get", "has", "set", "delete"] as const) {
    const value = (key: unknown, member: unknown) =>
      Reflect.apply(Map.prototype[name], map, [keyCopies.get(key) ?? key, member])
    Object.defineProperty(map, name, { value, configurable: true, writable: true })
  }
  for (const [key, member] of entries) map.set(key, member)
}

/** Returns a deep copy, or the result of `fallback` if the value contains anything other than plain data. */
export const deepCopyOrElse = (value: unknown, fallback: () => unknown): unknown => {
  let isData = true
  const copyInstance = () => {
    isData = false
  }
  const copy = deepCopy(value, copyInstance)
  return isData ? copy : fallback()
}

const copyDateOrBytes = (value: object, prototype: unknown): object | undefined => {
  if (prototype === Date.prototype && isDate(value)) return new Date(value)
  return prototype === Uint8Array.prototype && isUint8Array(value) ? value.slice() : undefined
}

/**
 * Returns a shallow copy, or an empty Map or Set, for `copyMembers` to complete. Returns `undefined` if the value is
 * not plain data.
 */
const startCopy = (value: object, prototype: unknown): object | undefined => {
  if (prototype === Object.prototype) return hasMethod(value) ? undefined : { ...value }
  if (prototype === Array.prototype && Array.isArray(value)) return value.slice()
  if (prototype === null) return Object.assign(Object.create(null), value)
  if (prototype === Map.prototype) return new Map()
  return prototype === Set.prototype ? new Set() : undefined
}

/** An object with its own methods, such as an API client, is not plain data and must not be copied. */
export const hasMethod = <A extends object>(value: A): boolean => {
  for (const key in value) if (typeof value[key] === "function" && Object.hasOwn(value, key)) return true
  return false
}

const copyMembers = (target: object, value: object, copyMember: (member: unknown) => unknown): void => {
  if (target instanceof Map && isMap(value)) for (const [key, member] of value) target.set(key, copyMember(member))
  else if (target instanceof Set && isSet(value)) for (const member of value) target.add(copyMember(member))
  else if (Array.isArray(target))
    for (let index = 0; index < target.length; index++) target[index] = copyMember(target[index])
  else {
    // Maps, Sets and arrays are handled above, so `target` is a plain object.
    const record = target as Record<string, unknown>
    for (const key of Object.keys(record)) if (typeof record[key] === "object") record[key] = copyMember(record[key])
  }
}
