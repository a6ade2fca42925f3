/** Holds requests to the JSON Schema of a Standard Schema. A library that coerces accepts more: `z.coerce.date()` reads `null` as 1970. */
import { Function, Predicate, Result, type SchemaAST, type SchemaIssue } from "effect"
import { digits, withoutReferences } from "./description.ts"
import { type Foreign, refusal, validate } from "./library.ts"
import { read } from "./storedJson.ts"

const optionKey = "sluice/documented"

/** Parse option by which a Standard Schema accepts only what its JSON Schema allows. */
export const asDocumented = { [optionKey]: true } as const

const documentOf = Function.memoize(withoutReferences)

/** Returns an issue if a schema accepts JSON that its document does not allow. Where the library refuses, its own messages say why. */
export const undocumented = (
  schema: Foreign,
  json: unknown,
  options: SchemaAST.ParseOptions
): SchemaIssue.Issue | undefined => {
  if (!(optionKey in options)) return undefined
  const document = documentOf(schema)
  const found = mismatch(document, json, schema["~standard"].vendor === "zod")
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

/** Returns the first part of a value that a document does not allow. It leaves patterns to the library, as their flags are unknown. */
const mismatch = (node: unknown, json: unknown, isZod: boolean): Mismatch | undefined => {
  if (!Predicate.isObject(node)) return undefined
  const alternatives = listOf(node.anyOf ?? node.oneOf).map((member) => mismatch(member, json, isZod))
  if (alternatives.length > 0 && alternatives.every(Predicate.isNotUndefined))
    return (
      alternatives.find(({ path }) => path.length > 0) ??
      expecting(alternatives.map(({ expected }) => expected).join(", or "))
    )
  const expected = wrongType(node, json) ?? wrongSize(node, json) ?? (isZod ? wrongText(node, json) : undefined)
  if (expected !== undefined) return expecting(expected)
  for (const member of listOf(node.allOf)) {
    const found = mismatch(member, json, isZod)
    if (found !== undefined) return found
  }
  const absent = Predicate.isObject(json) && listOf(node.required).find((key) => !Object.hasOwn(json, String(key)))
  if (Predicate.isString(absent)) return { expected: "a value", path: [absent] }
  for (const [key, child, part] of partsOf(node, json)) {
    const found = mismatch(child, part, isZod)
    if (found !== undefined) return { ...found, path: [key, ...found.path] }
  }
  return undefined
}

const listOf = (value: unknown): ReadonlyArray<unknown> => (value === undefined ? [] : [value].flat())

const partsOf = (node: Node, json: unknown): ReadonlyArray<readonly [string | number, unknown, unknown]> => {
  if (Array.isArray(json)) return json.map((item, n) => [n, listOf(node.prefixItems)[n] ?? node.items, item])
  const properties = Predicate.isObject(node.properties) ? node.properties : {}
  const others = "patternProperties" in node ? undefined : node.additionalProperties
  return Object.entries(Predicate.isObject(json) ? json : {}).map(([key, part]) => [
    key,
    Object.hasOwn(properties, key) ? properties[key] : others,
    part
  ])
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

const wrongSize = (node: Node, json: unknown): string | undefined => {
  const outside = (size: number, least: unknown, most: unknown, unit: string): string | undefined => {
    if (Predicate.isNumber(least) && size < least) return `at least ${least}${unit}`
    return Predicate.isNumber(most) && size > most ? `at most ${most}${unit}` : undefined
  }
  if (Array.isArray(json)) return outside(json.length, node.minItems, node.maxItems, " items")
  if (Predicate.isString(json) && ("minLength" in node || "maxLength" in node))
    return outside([...json].length, node.minLength, node.maxLength, " characters")
  if (!Predicate.isNumber(json)) return undefined
  const { exclusiveMaximum, exclusiveMinimum } = node
  if (Predicate.isNumber(exclusiveMinimum) && json <= exclusiveMinimum) return `more than ${exclusiveMinimum}`
  if (Predicate.isNumber(exclusiveMaximum) && json >= exclusiveMaximum) return `less than ${exclusiveMaximum}`
  return outside(json, node.minimum, node.maximum, "")
}

const dateTime = /^(\d{4}-\d\d-\d\d)T([01]\d|2[0-3]):\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/i

/** Checks the texts by which the document describes a Date and a bigint of Zod. Its own formats have a pattern, and it checks them itself. */
const wrongText = ({ format, pattern }: Node, json: unknown): string | undefined => {
  if (!Predicate.isString(json)) return undefined
  if (pattern === digits) return new RegExp(digits).test(json) ? undefined : "digits"
  if (format !== "date-time" || pattern !== undefined) return undefined
  const day = dateTime.exec(json)?.[1]
  // `Date` reads 30 February as a day in March.
  const isDay = day !== undefined && new Date(day).toJSON()?.startsWith(day)
  return isDay ? undefined : "a date and a time with a zone, such as 2099-03-04T09:00:00Z"
}
