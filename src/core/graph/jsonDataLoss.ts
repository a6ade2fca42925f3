/**
 * Detects data that would not survive a round trip through JSON and a schema. Without this check, a durable run could
 * silently continue with a different value after a restart.
 */
import { Function, Predicate, Record, Result } from "effect"
import { isDate } from "../base/realms.ts"
import { tryOr } from "../base/tryOr.ts"

/** Explains why a value cannot be stored faithfully. `path` leads to the offending property. */
export interface DataLoss {
  readonly message: string
  readonly path: ReadonlyArray<string>
}

type Properties = Readonly<Record<string, unknown>>

const changedValueLoss = (advice: string): DataLoss => ({
  message: `The schema would read the stored value as another one: ${advice}`,
  path: []
})

const defaultedValueLoss = changedValueLoss("it has a default for this missing value, so pass a value")

export const droppedPropertyLoss = (path: ReadonlyArray<string>): DataLoss => ({
  message:
    "The schema would drop this property of the stored value: declare it, or leave it out. In a union, put the member that has it first",
  path
})

export const classLoss = (value: object): DataLoss => ({
  message: `JSON keeps neither the class ${value.constructor?.name} nor its private fields: declare its fields, use a codec, or pass plain data`,
  path: []
})

const explainChangedValue = (value: unknown, copy: unknown): DataLoss => {
  if (value === undefined)
    return copy === null
      ? changedValueLoss("JSON has `null` in place of `undefined`, so pass `null`")
      : defaultedValueLoss
  if (typeof value === "number" && !Number.isFinite(value))
    return changedValueLoss(`JSON has no ${value}, so pass a finite number`)
  return typeTagOf(value) === typeTagOf(copy)
    ? changedValueLoss("remove its transform, or use a codec")
    : changedValueLoss("declare a type that it reads from JSON, remove its transform, or use a codec")
}

const typeTagOf = (value: unknown): string => Object.prototype.toString.call(value)

/** True for plain objects and instances of user classes, but not for built-ins such as arrays, Dates and Maps. */
export const isOrdinaryObject = (value: unknown): value is Properties =>
  typeof value === "object" && typeTagOf(value) === "[object Object]"

/** Also recognizes plain objects from other realms, such as Jest's sandbox. */
export const isPlainObject = (value: object): boolean => {
  const prototype = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null
}

const hasToJson = (value: object): value is { toJSON(): unknown } =>
  "toJSON" in value && Predicate.isFunction(value.toJSON)

type Members = ReadonlyArray<readonly [name: string, member: PropertyDescriptor]>

/** Returns the methods and getters that an object inherits from its class and superclasses. */
const inheritedMembers = (value: object): Members =>
  isPlainObject(value) ? [] : prototypeMembers(Object.getPrototypeOf(value))

const prototypeMembers = Function.memoize(
  (prototype: object): Members => [
    ...Object.entries(Object.getOwnPropertyDescriptors(prototype)).filter(([name]) => name !== "constructor"),
    ...inheritedMembers(prototype)
  ]
)

/**
 * Reads an object's inherited getters. Ignores getters that return objects, because recursing into those might never
 * end, as in `money.negated.negated`.
 */
export const readPrimitiveGetters = (value: object): Properties =>
  Object.fromEntries(
    inheritedMembers(value).flatMap(([name, { get }]) => {
      const child = get && Result.getOrUndefined(Result.try(() => Reflect.get(value, name)))
      return child === undefined || Predicate.isObjectKeyword(child) ? [] : [[name, child]]
    })
  )

/**
 * Returns an object's data as properties. An instance with methods or getters may have private fields, so we call its
 * `toJSON`. Returns `undefined` if the instance has no `toJSON`.
 */
export const extractData = (value: Properties): Properties | undefined => {
  if (isPlainObject(value) || inheritedMembers(value).length === 0) return value
  const json = hasToJson(value) ? value.toJSON() : undefined
  return isOrdinaryObject(json) && isPlainObject(json) ? json : undefined
}

/** Serializes a value and parses it again. A bigint becomes a string of digits. */
export const jsonRoundTrip = (value: unknown): Result.Result<unknown, DataLoss> =>
  Result.try({
    // A replacer makes `JSON.stringify` several times slower, so only a value that it rejects gets one.
    try: () =>
      JSON.parse(tryOr(() => JSON.stringify(value), undefined) ?? JSON.stringify(value, bigintToString) ?? "null"),
    catch: (error) => explainSerializationError(value, error)
  })

const bigintToString = (_key: string, value: unknown): unknown => (typeof value === "bigint" ? String(value) : value)

/** Explains an exception thrown while serializing a value, and points to the circular reference if there is one. */
export const explainSerializationError = (value: unknown, error: unknown): DataLoss => {
  const path = Result.getOrUndefined(Result.try(() => findCycle(value, new Set(), new Set())))
  return path === undefined
    ? { message: `JSON cannot contain the value: ${error}`, path: [] }
    : { message: "JSON cannot contain the value: it has a circular reference here, so pass an id instead", path }
}

const findCycle = (value: unknown, ancestors: Set<unknown>, seen: Set<unknown>): DataLoss["path"] | undefined => {
  if (ancestors.has(value)) return []
  if (!Predicate.isObjectKeyword(value) || seen.has(value)) return undefined
  seen.add(value)
  ancestors.add(value)
  for (const [key, child] of Object.entries(hasToJson(value) ? Object(value.toJSON()) : value)) {
    const path = findCycle(child, ancestors, seen)
    if (path !== undefined) return [key, ...path]
  }
  ancestors.delete(value)
  return undefined
}

/**
 * Checks whether a value without a schema survives a JSON round trip. With `allowDates`, a Date may come back as its
 * ISO string.
 */
export const findJsonLoss = (value: unknown, allowDates = false): DataLoss | undefined =>
  isJson(value, maxQuickCheckDepth)
    ? undefined
    : Result.match(jsonRoundTrip(value), {
        onFailure: (loss) => loss,
        onSuccess: (json) => findDataLoss(allowDates ? stringifyDates(value) : value, json, true)
      })

const stringifyDates = (value: unknown): unknown => {
  if (isDate(value)) return value.toJSON() ?? value
  if (!Predicate.isObjectKeyword(value) || hasToJson(value)) return value
  if (Array.isArray(value)) return value.map(stringifyDates)
  return isOrdinaryObject(value) && extractData(value) === value ? Record.map(value, stringifyDates) : value
}

/** The quick `isJson` check gives up at this depth, because the value may be circular. */
const maxQuickCheckDepth = 64

const isJson = (value: unknown, depth: number): boolean => {
  if (typeof value !== "object")
    return typeof value === "string" || typeof value === "boolean" || Number.isFinite(value)
  if (value === null) return true
  if (depth === 0 || hasToJson(value)) return false
  const children = Array.isArray(value)
    ? value
    : isOrdinaryObject(value) && isPlainObject(value)
      ? Object.values(value)
      : [undefined]
  // Use `findIndex`, because `every` would skip the holes in a sparse array.
  return children.findIndex((child) => !isJson(child, depth - 1)) === -1
}

/**
 * Returns the first difference between a value and its round-tripped copy. An `undefined` property equals a missing
 * one.
 *
 * `untyped` holds the nested objects declared as `unknown`. Pass `true` if the whole value is untyped. An untyped
 * object may lose its class. Its copy then only has to match its `toJSON` result.
 */
export const findDataLoss = (
  value: unknown,
  copy: unknown,
  untyped: true | ReadonlySet<unknown>
): DataLoss | undefined => {
  if (value === copy || Object.is(value, copy)) return undefined
  if (!Predicate.isObjectKeyword(value) || !Predicate.isObjectKeyword(copy) || typeTagOf(value) !== typeTagOf(copy))
    return explainChangedValue(value, copy)
  const childUntyped = untyped === true || untyped.has(value) || untyped
  if (Array.isArray(value) && Array.isArray(copy)) return compareItems(value, copy, childUntyped)
  if (isOrdinaryObject(value) && isOrdinaryObject(copy) && isPlainObject(copy)) {
    const data = extractData(value)
    if (data === value) return compareProperties(value, copy, childUntyped)
    if (data === undefined || childUntyped !== true || compareGetters(value, copy) !== undefined)
      return classLoss(value)
    return compareProperties(data, copy, childUntyped)
  }
  return compareInstances(value, copy, childUntyped) ?? compareGetters(value, copy)
}

type Compare<A> = (value: A, copy: A, untyped: true | ReadonlySet<unknown>) => DataLoss | undefined

const prependPath = (key: string, loss: DataLoss): DataLoss => ({ ...loss, path: [key, ...loss.path] })

const compareItems: Compare<ReadonlyArray<unknown>> = (items, copies, untyped) => {
  for (let index = 0; index < Math.max(items.length, copies.length); index++) {
    const loss = findDataLoss(items[index], copies[index], untyped)
    if (loss !== undefined) return prependPath(String(index), loss)
  }
  return undefined
}

const compareProperties: Compare<Properties> = (value, copy, untyped) => {
  for (const key of Object.keys(value)) {
    const [child, isCopied] = [value[key], Object.hasOwn(copy, key)]
    // A missing function or symbol is not the schema's fault, because `JSON.stringify` always omits them.
    if (!isCopied && !["undefined", "function", "symbol"].includes(typeof child)) return droppedPropertyLoss([key])
    const copied = isCopied ? copy[key] : undefined
    const loss = child === undefined && copied !== undefined ? defaultedValueLoss : findDataLoss(child, copied, untyped)
    if (loss !== undefined) return prependPath(key, loss)
  }
  const addedKey = Object.keys(copy).find((key) => copy[key] !== undefined && !Object.hasOwn(value, key))
  return addedKey === undefined ? undefined : prependPath(addedKey, defaultedValueLoss)
}

/**
 * Compares a class instance with its round-tripped copy. Dates, URLs and Maps have no data properties, so we compare
 * them through `toJSON` or iteration.
 */
const compareInstances: Compare<object> = (value, copy, untyped) => {
  if (hasToJson(value) && hasToJson(copy)) {
    const loss = findDataLoss(value.toJSON(), copy.toJSON(), untyped)
    return loss && { ...loss, path: [] }
  }
  return Predicate.isIterable(value) && Predicate.isIterable(copy)
    ? compareItems(Array.from(value), Array.from(copy), untyped)
    : compareProperties({ ...value }, { ...copy }, untyped)
}

/**
 * Compares the getters of a value and its copy, to detect private fields that the copy has lost. Ignores a getter whose
 * result changes between two reads, such as an elapsed time.
 */
const compareGetters = (value: object, copy: object): DataLoss | undefined => {
  if (typeTagOf(value) !== "[object Object]") return undefined
  const [before, copied, after] = [
    readPrimitiveGetters(value),
    { ...copy, ...readPrimitiveGetters(copy) },
    readPrimitiveGetters(value)
  ]
  const lostKey = Object.keys(before).find(
    (key) => Object.is(before[key], after[key]) && !Object.is(before[key], copied[key])
  )
  return lostKey === undefined ? undefined : droppedPropertyLoss([lostKey])
}
