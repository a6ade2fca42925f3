/**
 * Records where a payload uses Effect's built-in transformations. JSON Schema describes a date only as a string. The
 * CLI may not have the workflow's definition, so it needs this record to reject a string that is not a date.
 */
import { Predicate, Record, Schema, type SchemaAST } from "effect"
import { getSourceSchema } from "../../core/graph/standardSchema/convert.ts"
import { coercesToDate, converts, getMarkedJsonSchema } from "../../core/graph/standardSchema/strictRequests.ts"

/**
 * Effect's built-in transformations, by the names under which journals store them. Each name also covers other schemas
 * with the same transformation: `Date` covers `DateFromString`, for example.
 */
const codecs = (): Readonly<Record<string, Schema.Top>> => ({
  BigDecimal: Schema.BigDecimal,
  ByteSizeFromString: Schema.ByteSizeFromString,
  Date: Schema.Date,
  DateFromMillis: Schema.DateFromMillis,
  DateTimeUtc: Schema.DateTimeUtc,
  DateTimeUtcFromDate: Schema.DateTimeUtcFromDate,
  DateTimeUtcFromMillis: Schema.DateTimeUtcFromMillis,
  DateTimeZoned: Schema.DateTimeZoned,
  DurationFromIsoString: Schema.DurationFromIsoString,
  DurationFromString: Schema.DurationFromString,
  FiniteFromString: Schema.FiniteFromString,
  StringFromBase64: Schema.StringFromBase64,
  StringFromBase64Url: Schema.StringFromBase64Url,
  StringFromHex: Schema.StringFromHex,
  StringFromUriComponent: Schema.StringFromUriComponent,
  TimeZone: Schema.TimeZone,
  TimeZoneNamed: Schema.TimeZoneNamed,
  URL: Schema.URL,
  Uint8Array: Schema.Uint8Array,
  Uint8ArrayFromBase64Url: Schema.Uint8ArrayFromBase64Url,
  Uint8ArrayFromHex: Schema.Uint8ArrayFromHex
})

/**
 * A rough description of a payload's JSON, which accepts at least everything that the real schema does. `null` accepts
 * anything.
 */
export type Outline =
  | null
  | { readonly codec: string }
  | { readonly literal: string | number | boolean | null }
  | { readonly fields: Readonly<Record<string, Outline>> }
  | { readonly values: Outline }
  | { readonly elements: ReadonlyArray<Outline> }
  | { readonly items: Outline }
  | { readonly anyOf: ReadonlyArray<Outline> }

/** Describes where a payload uses Effect's built-in transformations, or returns `undefined` if it uses none. */
export const outlineOf = (schema: Schema.Top): Outline | undefined => {
  const source = getSourceSchema(schema)
  const outline =
    source?.["~standard"].vendor === "zod"
      ? toZodOutline(getMarkedJsonSchema(source))
      : toOutline(Schema.toCodecJson(schema).ast)
  return JSON.stringify(outline).includes('{"codec":"') ? outline : undefined
}

const toOutline = (ast: SchemaAST.AST): Outline => {
  const { encoding } = ast
  if (encoding !== undefined) {
    // A middleware may recover from a decoding error, so any input could be valid.
    if (encoding.some(({ transformation }) => transformation._tag === "Middleware")) return null
    const codec = knownCodecName(ast)
    return codec === undefined ? toOutline(encoding.at(-1)!.to) : { codec }
  }
  switch (ast._tag) {
    case "Null":
      return { literal: null }
    case "Literal":
      return Predicate.isBigInt(ast.literal) ? null : { literal: ast.literal }
    case "Union":
      return { anyOf: ast.types.map(toOutline) }
    case "Arrays":
      if (ast.rest.length === 0) return { elements: ast.elements.map(toOutline) }
      return ast.rest.length === 1 && ast.elements.length === 0 ? { items: toOutline(ast.rest[0]!) } : null
    case "Objects": {
      const { indexSignatures, propertySignatures } = ast
      const [index] = indexSignatures
      if (propertySignatures.length > 0)
        return {
          fields: Record.fromIterableWith(propertySignatures, ({ name, type }) => [String(name), toOutline(type)])
        }
      const hasAllKeys = index?.parameter._tag === "String" && index.parameter.checks === undefined
      return hasAllKeys && !index.parameter.encoding ? { values: toOutline(index.type) } : null
    }
    default:
      return null
  }
}

/** Describes the JSON Schema of a Zod schema. `z.coerce.date()` reads the same strings as Effect's `Date`. */
const toZodOutline = (node: unknown): Outline => {
  if (!Predicate.isObject(node) || converts(node)) return null
  if (coercesToDate(node)) return { codec: "Date" }
  const { additionalProperties, const: literal, items, prefixItems, properties, type } = node
  const members = node.anyOf ?? node.oneOf
  if (Array.isArray(members)) return { anyOf: members.map(toZodOutline) }
  if (type === "null") return { literal: null }
  if (Predicate.isString(literal)) return { literal }
  if (Array.isArray(prefixItems)) return Predicate.isObject(items) ? null : { elements: prefixItems.map(toZodOutline) }
  if (type === "array") return { items: toZodOutline(items) }
  if (Predicate.isObject(properties)) return { fields: Record.map(properties, toZodOutline) }
  return type === "object" ? { values: toZodOutline(additionalProperties) } : null
}

/**
 * Finds `ast` in `codecs` and returns its name. The type and transformations must match, but `ast` may have extra
 * checks.
 */
const knownCodecName = (ast: SchemaAST.AST): string | undefined =>
  Object.entries(codecs()).find(([, codec]) => {
    const knownAst = Schema.toCodecJson(codec).ast
    const links = knownAst.encoding!
    return (
      knownAst._tag === ast._tag &&
      (knownAst.checks ?? []).every((check) => ast.checks?.includes(check)) &&
      links.length === ast.encoding?.length &&
      links.every(({ transformation }, index) => transformation === ast.encoding?.[index]?.transformation)
    )
  })?.[0]

/**
 * Builds a schema that validates JSON against an `Outline`. A codec name that this release does not know accepts any
 * value.
 */
export const schemaOfOutline = (outline: Outline): Schema.Top => {
  if (outline === null) return Schema.Unknown
  if ("codec" in outline) {
    const codec = codecs()[outline.codec]
    return codec === undefined ? Schema.Unknown : Schema.toCodecJson(codec)
  }
  if ("literal" in outline) return outline.literal === null ? Schema.Null : Schema.Literal(outline.literal)
  const optional = (child: Outline) => Schema.optionalKey(schemaOfOutline(child))
  if ("fields" in outline) return Schema.Struct(Record.map(outline.fields, optional))
  if ("values" in outline) return Schema.Record(Schema.String, schemaOfOutline(outline.values))
  if ("elements" in outline) return Schema.Tuple(outline.elements.map(optional))
  if ("items" in outline) return Schema.Array(schemaOfOutline(outline.items))
  return "anyOf" in outline ? Schema.Union(outline.anyOf.map(schemaOfOutline)) : Schema.Unknown
}
