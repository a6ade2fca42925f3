/** Finds what a value would lose on its way through JSON, for schemas of every library. */
import { Function, Predicate, Record, Result } from "effect"
import { isDate } from "../base/realms.ts"

/** Reason why a part of a value cannot be stored. */
export interface Loss {
  readonly message: string
  readonly path: ReadonlyArray<string>
}

type Properties = Readonly<Record<string, unknown>>

const changed = (advice: string): Loss => ({
  message: `The schema would read the stored value as another one: ${advice}`,
  path: []
})

const defaulted = changed("it has a default for this missing value, so pass a value")

export const dropped = (path: ReadonlyArray<string>): Loss => ({
  message:
    "The schema would drop this property of the stored value: declare it, or leave it out. In a union, put the member that has it first",
  path
})

export const lostClass = (value: object): Loss => ({
  message: `JSON keeps neither the class ${value.constructor?.name} nor its private fields: declare its fields, use a codec, or pass plain data`,
  path: []
})

/** Says why a value was read as another one. */
const replaced = (value: unknown, copy: unknown): Loss => {
  if (value === undefined)
    return copy === null ? changed("JSON has `null` in place of `undefined`, so pass `null`") : defaulted
  if (typeof value === "number" && !Number.isFinite(value))
    return changed(`JSON has no ${value}, so pass a finite number`)
  return kindOf(value) === kindOf(copy)
    ? changed("remove its transform, or use a codec")
    : changed("declare a type that it reads from JSON, remove its transform, or use a codec")
}

const kindOf = (value: unknown): string => Object.prototype.toString.call(value)

/** Whether a value is a plain object, or an instance of a class that is not built in. */
export const isOrdinary = (value: unknown): value is Properties =>
  typeof value === "object" && kindOf(value) === "[object Object]"

/** Whether an object has no class. It may come from another realm. */
export const isBare = (value: object): boolean => {
  const prototype = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null
}

const hasJson = (value: object): value is { toJSON(): unknown } =>
  "toJSON" in value && Predicate.isFunction(value.toJSON)

type Members = ReadonlyArray<readonly [name: string, member: PropertyDescriptor]>

/** Returns the methods and getters that an object inherits from its classes. */
const membersOf = (value: object): Members => (isBare(value) ? [] : membersIn(Object.getPrototypeOf(value)))

const membersIn = Function.memoize(
  (prototype: object): Members => [
    ...Object.entries(Object.getOwnPropertyDescriptors(prototype)).filter(([name]) => name !== "constructor"),
    ...membersOf(prototype)
  ]
)

/** Returns the values of the getters of an object that give a primitive. Others may lead on without end, as `money.negated` does. */
export const gettersOf = (value: object): Properties =>
  Object.fromEntries(
    membersOf(value).flatMap(([name, { get }]) => {
      const part = get && Result.getOrUndefined(Result.try(() => Reflect.get(value, name)))
      return part === undefined || Predicate.isObjectKeyword(part) ? [] : [[name, part]]
    })
  )

/**
 * Returns all data of an object: what its `toJSON` gives, or its own properties. It is `undefined` if the class may hide data, that is, if
 * it has methods or getters and no `toJSON`.
 */
export const dataOf = (value: Properties): Properties | undefined => {
  if (isBare(value) || membersOf(value).length === 0) return value
  const json = hasJson(value) ? value.toJSON() : undefined
  return isOrdinary(json) && isBare(json) ? json : undefined
}

/** Returns what JSON makes of a value. A bigint becomes its digits. */
export const throughJson = (value: unknown): Result.Result<unknown, Loss> =>
  Result.try({
    try: () =>
      JSON.parse(JSON.stringify(value, (_, part) => (typeof part === "bigint" ? String(part) : part)) ?? "null"),
    catch: (error) => unwritable(value, error)
  })

/** Says why reading a value has thrown. */
export const unwritable = (value: unknown, error: unknown): Loss => {
  const path = Result.getOrUndefined(Result.try(() => cycleIn(value, new Set(), new Set())))
  return path === undefined
    ? { message: `JSON cannot contain the value: ${error}`, path: [] }
    : { message: "JSON cannot contain the value: it contains itself here, so pass an id in its place", path }
}

const cycleIn = (value: unknown, within: Set<unknown>, seen: Set<unknown>): Loss["path"] | undefined => {
  if (within.has(value)) return []
  if (!Predicate.isObjectKeyword(value) || seen.has(value)) return undefined
  seen.add(value)
  within.add(value)
  for (const [key, part] of Object.entries(hasJson(value) ? Object(value.toJSON()) : value)) {
    const path = cycleIn(part, within, seen)
    if (path !== undefined) return [key, ...path]
  }
  within.delete(value)
  return undefined
}

/** Returns what a value of the type `unknown` would lose as JSON. With `takesDates`, a Date in plain data equals its text. */
export const lossAsJson = (value: unknown, takesDates = false): Loss | undefined =>
  isJson(value, deepest)
    ? undefined
    : Result.match(throughJson(value), {
        onFailure: (loss) => loss,
        onSuccess: (json) => lossOf(takesDates ? datesAsTexts(value) : value, json, true)
      })

const datesAsTexts = (value: unknown): unknown => {
  if (isDate(value)) return value.toJSON() ?? value
  if (!Predicate.isObjectKeyword(value) || hasJson(value)) return value
  if (Array.isArray(value)) return value.map(datesAsTexts)
  return isOrdinary(value) && dataOf(value) === value ? Record.map(value, datesAsTexts) : value
}

/** Depth at which the quick test gives up, as the value may contain itself. */
const deepest = 64

const isJson = (value: unknown, depth: number): boolean => {
  if (typeof value !== "object")
    return typeof value === "string" || typeof value === "boolean" || Number.isFinite(value)
  if (value === null) return true
  if (depth === 0 || hasJson(value)) return false
  const parts = Array.isArray(value) ? value : isOrdinary(value) && isBare(value) ? Object.values(value) : [undefined]
  // `every` would skip the holes of a list.
  return parts.findIndex((part) => !isJson(part, depth - 1)) === -1
}

/**
 * Returns the first difference between a value and its copy. A property that is `undefined` equals a missing one. `untyped` has the parts
 * whose type is `unknown`, or is `true` for all. No code relies on their classes, so there a model equals the result of its `toJSON`.
 */
export const lossOf = (value: unknown, copy: unknown, untyped: true | ReadonlySet<unknown>): Loss | undefined => {
  if (value === copy || Object.is(value, copy)) return undefined
  if (!Predicate.isObjectKeyword(value) || !Predicate.isObjectKeyword(copy) || kindOf(value) !== kindOf(copy))
    return replaced(value, copy)
  const within = untyped === true || untyped.has(value) || untyped
  if (Array.isArray(value) && Array.isArray(copy)) return lossOfItems(value, copy, within)
  if (isOrdinary(value) && isOrdinary(copy) && isBare(copy)) {
    const data = dataOf(value)
    if (data === value) return lossOfProperties(value, copy, within)
    if (data === undefined || within !== true || lossOfGetters(value, copy) !== undefined) return lostClass(value)
    return lossOfProperties(data, copy, within)
  }
  return lossOfContents(value, copy, within) ?? lossOfGetters(value, copy)
}

type Compare<A> = (value: A, copy: A, untyped: true | ReadonlySet<unknown>) => Loss | undefined

const below = (key: string, loss: Loss): Loss => ({ ...loss, path: [key, ...loss.path] })

const lossOfItems: Compare<ReadonlyArray<unknown>> = (items, copies, untyped) => {
  for (let index = 0; index < Math.max(items.length, copies.length); index++) {
    const loss = lossOf(items[index], copies[index], untyped)
    if (loss !== undefined) return below(String(index), loss)
  }
  return undefined
}

const lossOfProperties: Compare<Properties> = (value, copy, untyped) => {
  for (const key of Object.keys(value)) {
    const [part, isCopied] = [value[key], Object.hasOwn(copy, key)]
    // `JSON.stringify` leaves out functions and symbols, also where the schema would keep them.
    if (!isCopied && !["undefined", "function", "symbol"].includes(typeof part)) return dropped([key])
    const copied = isCopied ? copy[key] : undefined
    const loss = part === undefined && copied !== undefined ? defaulted : lossOf(part, copied, untyped)
    if (loss !== undefined) return below(key, loss)
  }
  const filled = Object.keys(copy).find((key) => copy[key] !== undefined && !Object.hasOwn(value, key))
  return filled === undefined ? undefined : below(filled, defaulted)
}

/** Compares an instance that the schema has made again. A Date, a URL or a Map has no contents as properties. */
const lossOfContents: Compare<object> = (value, copy, untyped) => {
  if (hasJson(value) && hasJson(copy)) {
    const loss = lossOf(value.toJSON(), copy.toJSON(), untyped)
    return loss && { ...loss, path: [] }
  }
  return Predicate.isIterable(value) && Predicate.isIterable(copy)
    ? lossOfItems(Array.from(value), Array.from(copy), untyped)
    : lossOfProperties({ ...value }, { ...copy }, untyped)
}

/** Compares the getters of a class, as they show its private fields. One that changes meanwhile, such as an age, shows nothing. */
const lossOfGetters = (value: object, copy: object): Loss | undefined => {
  if (kindOf(value) !== "[object Object]") return undefined
  const [before, copied, after] = [gettersOf(value), { ...copy, ...gettersOf(copy) }, gettersOf(value)]
  const lost = Object.keys(before).find(
    (key) => Object.is(before[key], after[key]) && !Object.is(before[key], copied[key])
  )
  return lost === undefined ? undefined : dropped([lost])
}
