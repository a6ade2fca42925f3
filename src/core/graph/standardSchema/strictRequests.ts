/**
 * Rejects outside input that a Zod schema accepts through coercion, but that its published JSON Schema forbids. For
 * example, `z.coerce.date()` would read `null` as 1 January 1970. Of a schema without a JSON Schema, only the dates are checked.
 */
import { Function, Predicate, Result, type SchemaAST, type SchemaIssue } from "effect"
import { isIsoDate, isoDateDescription } from "../../base/isoDate.ts"
import { type ForeignSchema, makeIssue, validate } from "./safeCalls.ts"
import { findAmbiguousDate, hiddenShapeOf, type Shape } from "./shape.ts"
import { decodeJson } from "./storedJson.ts"
import { bigintPattern, describeZod, withoutReferences, type ZodOverrideContext } from "./toJsonSchema.ts"

const optionKey = "sluice/documented"

/**
 * A parse option that makes `z.coerce` accept only the type stated in the JSON Schema, plus unambiguous conversions
 * such as `"42"` to 42.
 */
export const strictCoercion = { [optionKey]: true } as const

/**
 * Marks the JSON Schema of a `z.preprocess` or `.catch`. We do not check requests against that JSON Schema, because it
 * describes the value after conversion.
 */
const convertsKey = "sluice/converts"

/** Marks a `z.coerce` node with the type that it coerces to. */
const coercesKey = "sluice/coerces"

/** For each `z.coerce` type, tests whether a value of another type converts to it unambiguously. */
const isUnambiguousFor: Readonly<Record<string, (json: unknown) => boolean>> = {
  number: (json) => Predicate.isString(json) && /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(json.trim()),
  bigint: Number.isSafeInteger,
  string: (json) => Predicate.isNumber(json) || Predicate.isBoolean(json),
  // "false" and "0" are not allowed, because Zod would coerce them to true.
  boolean: (json) => [0, 1, "1", "true", "on"].some((allowed) => allowed === json),
  // A timestamp below 1e11 (March 1973 in milliseconds) is ambiguous, because it might be in seconds.
  date: (json) => (Predicate.isNumber(json) ? Math.abs(json) > 1e11 : isHttpDate(json))
}

const isHttpDate = (json: unknown): boolean => Predicate.isString(json) && new Date(json).toUTCString() === json

const override = (zodNode: ZodOverrideContext): void => {
  describeZod(zodNode)
  const { def } = zodNode.zodSchema._zod
  // The cast is safe because the `in` side of a Zod pipe is always a schema.
  const first = def.type === "pipe" ? (def.in as ZodOverrideContext["zodSchema"])._zod.def : def
  if (first.type === "catch" || first.type === "transform") zodNode.jsonSchema[convertsKey] = true
  if (Predicate.hasProperty(def, "coerce") && def.coerce) zodNode.jsonSchema[coercesKey] = def.type
}

export const getMarkedJsonSchema = Function.memoize((schema: ForeignSchema) => withoutReferences(schema, { override }))

/** Whether a node of `getMarkedJsonSchema` is a `z.coerce.date()`. */
export const coercesToDate = (node: Node): boolean => node[coercesKey] === "date"

export const converts = (node: unknown): boolean =>
  Predicate.isObject(node) && (convertsKey in node || listOf(node.anyOf ?? node.oneOf).some(converts))

/**
 * Returns an issue if Zod accepts a value that its JSON Schema forbids. If Zod rejects the value too, we leave the
 * error message to Zod.
 */
export const findCoercionIssue = (
  schema: ForeignSchema,
  json: unknown,
  options: SchemaAST.ParseOptions
): SchemaIssue.Issue | undefined => {
  if (!(optionKey in options)) return undefined
  const { jsonSchema, vendor } = schema["~standard"]
  if (jsonSchema === undefined) return findDateIssue(hiddenShapeOf(schema), json)
  if (vendor !== "zod") return undefined
  const document = getMarkedJsonSchema(schema)
  const found = findMismatch(document, json)
  if (found === undefined || Result.isFailure(decodeJson(schema, json))) return undefined
  // A top-level `null` may stand for `undefined`, so allow it if the schema is optional or has a default.
  const missing = json === null ? validate(schema, undefined) : undefined
  if (missing !== undefined && Result.isSuccess(missing) && (missing.success === undefined || "default" in document))
    return undefined
  return makeIssue(`Expected ${found.expected}`, found.path)
}

export const findDateIssue = (shape: Shape | undefined, json: unknown): SchemaIssue.Issue | undefined => {
  const path = shape && findAmbiguousDate(shape, json)
  return path && makeIssue(`Expected ${isoDateDescription}`, path)
}

interface Mismatch {
  readonly expected: string
  readonly path: ReadonlyArray<string | number>
}

type Node = Readonly<Record<string, unknown>>

const expecting = (expected: string): Mismatch => ({ expected, path: [] })

/**
 * Finds the first violation of the JSON Schema. Patterns and lengths are left to Zod, which may trim a string before
 * checking it.
 */
const findMismatch = (node: unknown, json: unknown): Mismatch | undefined => {
  if (!Predicate.isObject(node) || converts(node) || isUnambiguousFor[String(node[coercesKey])]?.(json))
    return undefined
  const alternatives = listOf(node.anyOf ?? node.oneOf).map((member) => findMismatch(member, json))
  if (alternatives.length > 0 && alternatives.every(Predicate.isNotUndefined))
    return (
      alternatives.find(({ path }) => path.length > 0) ??
      expecting(alternatives.map(({ expected }) => expected).join(", or "))
    )
  const expected = checkType(node, json) ?? checkString(node, json)
  if (expected !== undefined) return expecting(expected)
  for (const member of listOf(node.allOf)) {
    const found = findMismatch(member, json)
    if (found !== undefined) return found
  }
  const missingKey =
    Predicate.isObject(json) &&
    listOf(node.required)
      .map(String)
      .find((key) => !Object.hasOwn(json, key) && !converts(propertyOf(node, key)))
  if (Predicate.isString(missingKey)) return { expected: "a value", path: [missingKey] }
  for (const [key, child, childValue] of childrenWithSchemas(node, json)) {
    const found = findMismatch(child, childValue)
    if (found !== undefined) return { ...found, path: [key, ...found.path] }
  }
  return undefined
}

const listOf = (value: unknown): ReadonlyArray<unknown> => (value === undefined ? [] : [value].flat())

const childrenWithSchemas = (
  node: Node,
  json: unknown
): ReadonlyArray<readonly [string | number, unknown, unknown]> => {
  if (Array.isArray(json)) return json.map((item, n) => [n, listOf(node.prefixItems)[n] ?? node.items, item])
  return Object.entries(Predicate.isObject(json) ? json : {}).map(([key, childValue]) => [
    key,
    propertyOf(node, key),
    childValue
  ])
}

const propertyOf = (node: Node, key: string): unknown => {
  if (Predicate.isObject(node.properties) && Object.hasOwn(node.properties, key)) return node.properties[key]
  return "patternProperties" in node ? undefined : node.additionalProperties
}

const checkType = (node: Node, json: unknown): string | undefined => {
  const types = listOf(node.type)
  const type = json === null ? "null" : Array.isArray(json) ? "array" : typeof json
  const fits = types.length === 0 || types.includes(type) || (types.includes("integer") && Number.isInteger(json))
  if (!fits) return `${types.join(" or ")}, got ${type}`
  const literals = "const" in node ? [node.const] : listOf(node.enum)
  const isWrongLiteral = literals.length > 0 && !Predicate.isObjectKeyword(json) && !literals.includes(json)
  return isWrongLiteral ? literals.map((literal) => JSON.stringify(literal)).join(" or ") : undefined
}

/**
 * Checks a string that represents a Date or a bigint. We skip a date-time schema that has a `pattern`, because it is a
 * Zod string format, which Zod checks itself.
 */
const checkString = ({ format, pattern }: Node, json: unknown): string | undefined => {
  if (!Predicate.isString(json)) return undefined
  if (pattern === bigintPattern) return new RegExp(bigintPattern).test(json) ? undefined : "digits"
  if (format !== "date-time" || pattern !== undefined) return undefined
  return isIsoDate(json) ? undefined : isoDateDescription
}
