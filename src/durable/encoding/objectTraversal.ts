/** Walks the objects within a value, alone or beside those of its copy. */
import { Predicate } from "effect"
import { type CopyReuse, maxItemDepth } from "../../core/base/deepCopy.ts"
import { isDate, isMap, isSet, localPrototypeOf } from "../../core/base/realms.ts"
import { tryOr } from "../../core/base/tryOr.ts"
import { identityOf } from "../../core/base/valueIdentity.ts"

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null

export const isCollection = (value: object): value is Array<unknown> | Set<unknown> | Map<unknown, unknown> =>
  Array.isArray(value) || isSet(value) || isMap(value)

/** A Map has its keys and values in turn. */
const partsOf = (value: object): ReadonlyArray<unknown> => {
  if (Array.isArray(value)) return value
  if (isMap(value)) return [...value].flat()
  if (isSet(value)) return [...value]
  return ArrayBuffer.isView(value) ? [] : Object.values(value)
}

/** Returns a value and the objects within it, down to a depth. */
export const partsIn = (value: unknown, depth: number): ReadonlyArray<object> =>
  isObject(value) ? [value, ...(depth === 0 ? [] : partsOf(value).flatMap((part) => partsIn(part, depth - 1)))] : []

/** Notes in `copies` which object of a copy is in the place of each one of a value. `known` replaces objects of the copy. Returns the copy. */
export const pair = (
  value: unknown,
  copy: unknown,
  copies: CopyReuse["copies"],
  known?: CopyReuse["findReusable"],
  isMember = false
): unknown => {
  if (!isObject(value) || !isObject(copy) || value === copy || copies.has(value)) return copy
  const row = known?.(value, isMember)
  if (row !== undefined) return row
  copies.set(value, copy)
  if (isCollection(value) && isCollection(copy)) {
    const given = partsOf(value)
    const members = partsOf(copy).map((part, at) => pair(given[at], part, copies, known, true))
    if (known !== undefined && !Object.isFrozen(copy)) refill(copy, members)
  } else if (!ArrayBuffer.isView(copy))
    for (const key of Object.keys(copy)) {
      const part = copy[key]
      if (!isObject(part)) continue
      const paired = pair(value[key], part, copies, known)
      if (paired !== part) Reflect.set(copy, key, paired)
    }
  return copy
}

const refill = (made: Array<unknown> | Set<unknown> | Map<unknown, unknown>, parts: ReadonlyArray<unknown>): void => {
  if (Array.isArray(made)) for (let at = 0; at < parts.length; at++) made[at] = parts[at]
  else {
    made.clear()
    if (isSet(made)) for (const part of parts) made.add(part)
    else for (let at = 0; at < parts.length; at += 2) made.set(parts[at], parts[at + 1])
  }
}

type Test = (copy: object, value: object) => boolean

/** Whether a copy has the contents of a value in their order, and each of its objects passes a test. */
export const isAlike = (copy: unknown, value: unknown, passes: Test, depth = 0): boolean => {
  if (!isObject(copy) || !isObject(value) || copy === value) return Object.is(copy, value)
  if (depth > maxItemDepth || !passes(copy, value)) return false
  if (localPrototypeOf(value) === Object.prototype) return haveAlikeProperties(copy, value, passes, depth)
  if (isDate(copy) && isDate(value)) return copy.getTime() === value.getTime()
  // A DateTime of Effect, say, changes its properties when it is read.
  if (ArrayBuffer.isView(value) || Predicate.isFunction(value.toJSON))
    return tryOr(() => identityOf(copy) === identityOf(value), false)
  if (isCollection(value)) {
    const [copied, given] = [partsOf(copy), partsOf(value)]
    return copied.length === given.length && given.every((part, at) => isAlike(copied[at], part, passes, depth + 1))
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
  let at = 0
  for (const key in copy) {
    if (key === keys[at]) {
      if (!isAlike(copy[key], value[key], passes, depth + 1)) return false
      at++
    } else if (Object.hasOwn(copy, key)) return false
  }
  return at === keys.length
}
