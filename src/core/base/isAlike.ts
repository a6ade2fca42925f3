/** Compares a value with a copy of it, to find out whether either has been changed. */
import { Predicate } from "effect"
import { maxItemDepth } from "./deepCopy.ts"
import { isDate, isMap, isSet, localPrototypeOf } from "./realms.ts"
import { tryOr } from "./tryOr.ts"
import { identityOf } from "./valueIdentity.ts"

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null

const isCollection = (value: object): value is Array<unknown> | Set<unknown> | Map<unknown, unknown> =>
  Array.isArray(value) || isSet(value) || isMap(value)

/** Returns the members of a list, Set or Map. A Map gives its keys and values alternately. */
export const membersOf = (value: unknown): ReadonlyArray<unknown> => {
  if (Array.isArray(value)) return value
  if (isMap(value)) return [...value].flat()
  return isSet(value) ? [...value] : []
}

type Test = (copy: object, value: object) => boolean

/**
 * Whether `copy` has the same contents as `value` in the same order, and every pair of corresponding objects satisfies
 * `passes`.
 */
export const isAlike = (copy: unknown, value: unknown, passes: Test, depth = 0): boolean => {
  if (!isObject(copy) || !isObject(value) || copy === value) return Object.is(copy, value)
  if (depth > maxItemDepth || !passes(copy, value)) return false
  if (localPrototypeOf(value) === Object.prototype) return haveAlikeProperties(copy, value, passes, depth)
  if (isDate(copy) && isDate(value)) return copy.getTime() === value.getTime()
  // Compare binary data and objects with `toJSON` by content rather than by property. Some, such as Effect's DateTime,
  // cache data in their properties when they are read.
  if (ArrayBuffer.isView(value) || Predicate.isFunction(value.toJSON))
    return tryOr(() => identityOf(copy) === identityOf(value), false)
  if (isCollection(value)) {
    const [copied, originals] = [membersOf(copy), membersOf(value)]
    return (
      copied.length === originals.length &&
      originals.every((child, index) => isAlike(copied[index], child, passes, depth + 1))
    )
  }
  return haveAlikeProperties(copy, value, passes, depth)
}

const haveAlikeProperties = (
  copy: Record<string, unknown>,
  value: Record<string, unknown>,
  passes: Test,
  depth: number
): boolean => {
  const keys = Object.keys(value)
  let index = 0
  for (const key in copy) {
    if (key === keys[index]) {
      if (!isAlike(copy[key], value[key], passes, depth + 1)) return false
      index++
    } else if (Object.hasOwn(copy, key)) return false
  }
  return index === keys.length
}
