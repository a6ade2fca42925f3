/** Walks the objects nested in a value, either alone or in step with a copy of that value. */
import { Predicate } from "effect"
import { type CopyReuse, maxItemDepth } from "../../core/base/deepCopy.ts"
import { isDate, isMap, isSet, localPrototypeOf } from "../../core/base/realms.ts"
import { tryOr } from "../../core/base/tryOr.ts"
import { identityOf } from "../../core/base/valueIdentity.ts"

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null

export const isCollection = (value: object): value is Array<unknown> | Set<unknown> | Map<unknown, unknown> =>
  Array.isArray(value) || isSet(value) || isMap(value)

/** A Map yields its keys and values alternately. */
const childrenOf = (value: object): ReadonlyArray<unknown> => {
  if (Array.isArray(value)) return value
  if (isMap(value)) return [...value].flat()
  if (isSet(value)) return [...value]
  return ArrayBuffer.isView(value) ? [] : Object.values(value)
}

export const nestedObjects = (value: unknown, depth: number): ReadonlyArray<object> =>
  isObject(value)
    ? [value, ...(depth === 0 ? [] : childrenOf(value).flatMap((child) => nestedObjects(child, depth - 1)))]
    : []

/**
 * Maps each object in `value` to its counterpart in `copy`, adds the pairs to `copies`, and returns `copy`. If `known`
 * returns an earlier copy of an object, the earlier copy is used instead.
 */
export const pairWithCopy = (
  value: unknown,
  copy: unknown,
  copies: CopyReuse["copies"],
  known?: CopyReuse["findReusable"],
  isMember = false
): unknown => {
  if (!isObject(value) || !isObject(copy) || value === copy || copies.has(value)) return copy
  const existingCopy = known?.(value, isMember)
  if (existingCopy !== undefined) return existingCopy
  copies.set(value, copy)
  if (isCollection(value) && isCollection(copy)) {
    const originals = childrenOf(value)
    const members = childrenOf(copy).map((child, index) => pairWithCopy(originals[index], child, copies, known, true))
    if (known !== undefined && !Object.isFrozen(copy)) refill(copy, members)
  } else if (!ArrayBuffer.isView(copy))
    for (const key of Object.keys(copy)) {
      const child = copy[key]
      if (!isObject(child)) continue
      const paired = pairWithCopy(value[key], child, copies, known)
      if (paired !== child) Reflect.set(copy, key, paired)
    }
  return copy
}

const refill = (
  collection: Array<unknown> | Set<unknown> | Map<unknown, unknown>,
  children: ReadonlyArray<unknown>
): void => {
  if (Array.isArray(collection))
    for (let index = 0; index < children.length; index++) collection[index] = children[index]
  else {
    collection.clear()
    if (isSet(collection)) for (const child of children) collection.add(child)
    else for (let index = 0; index < children.length; index += 2) collection.set(children[index], children[index + 1])
  }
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
    const [copied, originals] = [childrenOf(copy), childrenOf(value)]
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
