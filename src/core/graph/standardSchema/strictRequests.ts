/** Holds requests to the JSON Schema of a schema of Zod, which accepts more where it coerces: `z.coerce.date()` reads `null` as 1970. */
import { Function, Predicate, Result, type SchemaAST, type SchemaIssue } from "effect"
import { type Foreign, refusal, validate } from "./safeCalls.ts"
import { read } from "./storedJson.ts"
import { describeZod, digits, withoutReferences, type ZodPart } from "./toJsonSchema.ts"

const optionKey = "sluice/documented"

/** Parse option by which `z.coerce` accepts only the type that its JSON Schema has, and values with one meaning in that type. */
export const asDocumented = { [optionKey]: true } as const

/** Marks a `z.preprocess` or a `.catch`. Its document describes the value after the conversion, so it says nothing about a request. */
const convertsKey = "sluice/converts"

/** Marks a `z.coerce`, with its type. */
const coercesKey = "sluice/coerces"

/** Values of another type that have one meaning, by the type of a `z.coerce`. */
const unambiguous: Readonly<Record<string, (json: unknown) => boolean>> = {
  number: (json) => Predicate.isString(json) && /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(json.trim()),
  bigint: Number.isSafeInteger,
  string: (json) => Predicate.isNumber(json) || Predicate.isBoolean(json),
  // Zod reads "false" and "0" as true.
  boolean: (json) => [0, 1, "1", "true", "on"].some((one) => one === json),
  // A time before March 1973 in milliseconds may as well be one in seconds.
  date: (json) => (Predicate.isNumber(json) ? Math.abs(json) > 1e11 : isHttpDate(json))
}

const isHttpDate = (json: unknown): boolean => Predicate.isString(json) && new Date(json).toUTCString() === json

const override = (part: ZodPart): void => {
  describeZod(part)
  const { def } = part.zodSchema._zod
  // The first part of a pipe is a schema.
  const first = def.type === "pipe" ? (def.in as ZodPart["zodSchema"])._zod.def : def
  if (first.type === "catch" || first.type === "transform") part.jsonSchema[convertsKey] = true
  if (Predicate.hasProperty(def, "coerce") && def.coerce) part.jsonSchema[coercesKey] = def.type
}

const documentOf = Function.memoize((schema: Foreign) => withoutReferences(schema, { override }))

const converts = (node: unknown): boolean =>
  Predicate.isObject(node) && (convertsKey in node || listOf(node.anyOf ?? node.oneOf).some(converts))

/** Returns an issue if a schema accepts JSON that its document does not allow. Where the library refuses, its own messages say why. */
export const undocumented = (
  schema: Foreign,
  json: unknown,
  options: SchemaAST.ParseOptions
): SchemaIssue.Issue | undefined => {
  if (!(optionKey in options) || schema["~standard"].vendor !== "zod") return undefined
  const document = documentOf(schema)
  const found = mismatch(document, json)
  if (found === undefined || Result.isFailure(read(schema, json))) return undefined
  // As a whole value, `null` stands for a missing one.
  const missing = json === null ? validate(schema, undefined) : undefined
  if (missing !== undefined && Result.isSuccess(missing) && (missing.success === undefined || "default" in document))
    return undefined
  return refusal(`Expected ${found.expected}`, found.path)
}

interface Mismatch {
  readonly expected: string
  readonly path: ReadonlyArray<string | number>
}

type Node = Readonly<Record<string, unknown>>

const expecting = (expected: string): Mismatch => ({ expected, path: [] })

/** Returns the first part of a value that a document does not allow. It leaves patterns and sizes to Zod, which may trim a text first. */
const mismatch = (node: unknown, json: unknown): Mismatch | undefined => {
  if (!Predicate.isObject(node) || converts(node) || unambiguous[String(node[coercesKey])]?.(json)) return undefined
  const alternatives = listOf(node.anyOf ?? node.oneOf).map((member) => mismatch(member, json))
  if (alternatives.length > 0 && alternatives.every(Predicate.isNotUndefined))
    return (
      alternatives.find(({ path }) => path.length > 0) ??
      expecting(alternatives.map(({ expected }) => expected).join(", or "))
    )
  const expected = wrongType(node, json) ?? wrongText(node, json)
  if (expected !== undefined) return expecting(expected)
  for (const member of listOf(node.allOf)) {
    const found = mismatch(member, json)
    if (found !== undefined) return found
  }
  const absent =
    Predicate.isObject(json) &&
    listOf(node.required)
      .map(String)
      .find((key) => !Object.hasOwn(json, key) && !converts(propertyOf(node, key)))
  if (Predicate.isString(absent)) return { expected: "a value", path: [absent] }
  for (const [key, child, part] of partsOf(node, json)) {
    const found = mismatch(child, part)
    if (found !== undefined) return { ...found, path: [key, ...found.path] }
  }
  return undefined
}

const listOf = (value: unknown): ReadonlyArray<unknown> => (value === undefined ? [] : [value].flat())

const partsOf = (node: Node, json: unknown): ReadonlyArray<readonly [string | number, unknown, unknown]> => {
  if (Array.isArray(json)) return json.map((item, n) => [n, listOf(node.prefixItems)[n] ?? node.items, item])
  return Object.entries(Predicate.isObject(json) ? json : {}).map(([key, part]) => [key, propertyOf(node, key), part])
}

const propertyOf = (node: Node, key: string): unknown => {
  if (Predicate.isObject(node.properties) && Object.hasOwn(node.properties, key)) return node.properties[key]
  return "patternProperties" in node ? undefined : node.additionalProperties
}

const wrongType = (node: Node, json: unknown): string | undefined => {
  const types = listOf(node.type)
  const type = json === null ? "null" : Array.isArray(json) ? "array" : typeof json
  const fits = types.length === 0 || types.includes(type) || (types.includes("integer") && Number.isInteger(json))
  if (!fits) return `${types.join(" or ")}, got ${type}`
  const literals = "const" in node ? [node.const] : listOf(node.enum)
  const isOther = literals.length > 0 && !Predicate.isObjectKeyword(json) && !literals.includes(json)
  return isOther ? literals.map((literal) => JSON.stringify(literal)).join(" or ") : undefined
}

const dateTime = /^(\d{4}-\d\d-\d\d)([T ]([01]\d|2[0-3]):\d\d(:\d\d(\.\d+)?)? ?(Z|UTC|[+-]\d\d(:?\d\d)?))?$/i

/** Checks the texts by which the document describes a Date and a bigint of Zod. Its own formats have a pattern, and it checks them itself. */
const wrongText = ({ format, pattern }: Node, json: unknown): string | undefined => {
  if (!Predicate.isString(json)) return undefined
  if (pattern === digits) return new RegExp(digits).test(json) ? undefined : "digits"
  if (format !== "date-time" || pattern !== undefined) return undefined
  const day = dateTime.exec(json)?.[1]
  // `Date` reads 30 February as a day in March.
  const isDay = day !== undefined && new Date(day).toJSON()?.startsWith(day)
  return isDay ? undefined : "a day, or a date and a time with a zone, such as 2099-03-04T09:00:00Z"
}
