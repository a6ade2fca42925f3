/** Stored form of the values of a Standard Schema. Such a schema only reads, so a value is written as JSON that it reads as that value. */
import { Predicate, Result } from "effect"
import { type Checked, type Foreign, refusal, reverse, validate } from "./library.ts"
import { isUndeclared } from "./outputType.ts"

/** Reads input or stored JSON. As a whole value, `null` also stands for `undefined`. */
export const read = (schema: Foreign, json: unknown): Checked => {
  const result = validate(schema, json)
  return json === null ? Result.orElse(result, () => Result.orElse(validate(schema, undefined), () => result)) : result
}

/** Checks a value of the output type. The schema has to accept it as it is, in reverse, or in its stored form. */
export const check = (schema: Foreign, value: unknown): Checked =>
  Result.orElse(
    Result.map(validate(schema, value), () => value),
    (issue) =>
      reverse(schema, value) !== undefined || Result.isSuccess(write(schema, value))
        ? Result.succeed(value)
        : Result.fail(issue)
  )

/** Returns the JSON for a value. It refuses a value that a run would not have again after a restart. */
export const write = (schema: Foreign, value: unknown): Checked => {
  const reversed = reverse(schema, value)
  return Result.flatMap(toJson(reversed === undefined ? value : reversed.input), (json) =>
    Result.flatMap(read(schema, json), (again) => {
      // Only a schema that can be reversed shows that a dropped property is not in its output type.
      const change = changeOf(value, again, (path) => reversed !== undefined && isUndeclared(schema, value, path))
      return change === undefined ? Result.succeed(json) : Result.fail(refusal(change.message, change.path))
    })
  )
}

const toJson = (value: unknown): Checked =>
  Result.try({
    try: () =>
      JSON.parse(JSON.stringify(value, (_, part) => (typeof part === "bigint" ? String(part) : part)) ?? "null"),
    catch: (error) => refusal(`JSON cannot contain the value: ${error}`)
  })

interface Change {
  readonly message: string
  readonly path: ReadonlyArray<string>
}

const changed = (advice: string): Change => ({
  message: `The schema would read the stored value as another one: ${advice}`,
  path: []
})

const defaulted = changed("it has a default for this missing value, so pass a value")

/** Says why a value was read as another one. */
const replaced = (value: unknown, copy: unknown): Change => {
  if (value === undefined)
    return copy === null ? changed("JSON has `null` in place of `undefined`, so pass `null`") : defaulted
  if (typeof value === "number" && !Number.isFinite(value))
    return changed(`JSON has no ${value}, so pass a finite number`)
  return kindOf(value) === kindOf(copy)
    ? changed("remove its transform, or use a codec")
    : changed("declare a type that it reads from JSON, remove its transform, or use a codec")
}

const dropped =
  "The schema would drop this property of the stored value: declare it, or leave it out. In a union, put the member that has it first"

const kindOf = (value: unknown): string => Object.prototype.toString.call(value)

/** Returns the first difference between a value and its copy. A property that is `undefined` equals a missing one. */
const changeOf = (
  value: unknown,
  copy: unknown,
  mayDrop: (path: ReadonlyArray<string>) => boolean
): Change | undefined => {
  if (kindOf(value) !== kindOf(copy)) return replaced(value, copy)
  if (!Predicate.isObjectKeyword(value) || !Predicate.isObjectKeyword(copy))
    return value === copy || Object.is(value, copy) ? undefined : replaced(value, copy)
  const [parts, copies] = [partsOf(value), partsOf(copy)]
  for (const key of new Set([...parts.keys(), ...copies.keys()])) {
    const part = parts.get(key)
    // `JSON.stringify` leaves out functions and symbols, also where the schema would keep them.
    const isStripped = !copies.has(key) && !["undefined", "function", "symbol"].includes(typeof part)
    if (isStripped && kindOf(value) === "[object Object]") {
      if (mayDrop([key])) continue
      return { message: dropped, path: [key] }
    }
    const isFilled = part === undefined && copies.get(key) !== undefined && kindOf(value) === "[object Object]"
    const change = isFilled ? defaulted : changeOf(part, copies.get(key), (path) => mayDrop([key, ...path]))
    if (change !== undefined) return { ...change, path: hasJson(value) ? [] : [key, ...change.path] }
  }
  return undefined
}

const hasJson = (value: object): value is { toJSON(): unknown } =>
  "toJSON" in value && Predicate.isFunction(value.toJSON)

/** Returns the contents of an object. A Date, a URL or a Map has none as properties. */
const partsOf = (value: object): ReadonlyMap<string, unknown> =>
  new Map(Object.entries(hasJson(value) ? [value.toJSON()] : Predicate.isIterable(value) ? Array.from(value) : value))
