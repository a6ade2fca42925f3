/**
 * Places of a payload at which it has codecs of Effect. JSON Schema describes a date only as a text. With these places, a program without
 * the definition can reject a text that is no date.
 */
import { Predicate, Record, Schema, type SchemaAST } from "effect"

/** Codecs by their stored names. A name also stands for the codecs with the same transformation, such as `DateFromString`. */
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

/** Outline of the JSON of a payload. It accepts all that the payload does. `null` is a part that it does not describe. */
export type Outline =
  | null
  | { readonly codec: string }
  | { readonly literal: string | number | boolean | null }
  | { readonly fields: Readonly<Record<string, Outline>> }
  | { readonly values: Outline }
  | { readonly elements: ReadonlyArray<Outline> }
  | { readonly items: Outline }
  | { readonly anyOf: ReadonlyArray<Outline> }

/** Returns the outline of a payload; `undefined` if it has no known codec. */
export const outlineOf = (schema: Schema.Top): Outline | undefined => {
  const outline = describe(Schema.toCodecJson(schema).ast)
  return JSON.stringify(outline).includes('{"codec":"') ? outline : undefined
}

const describe = (ast: SchemaAST.AST): Outline => {
  const { encoding } = ast
  if (encoding !== undefined) {
    // A middleware may replace a value that cannot be read.
    if (encoding.some(({ transformation }) => transformation._tag === "Middleware")) return null
    const codec = nameOf(ast)
    return codec === undefined ? describe(encoding.at(-1)!.to) : { codec }
  }
  switch (ast._tag) {
    case "Null":
      return { literal: null }
    case "Literal":
      return Predicate.isBigInt(ast.literal) ? null : { literal: ast.literal }
    case "Union":
      return { anyOf: ast.types.map(describe) }
    case "Arrays":
      if (ast.rest.length === 0) return { elements: ast.elements.map(describe) }
      return ast.rest.length === 1 && ast.elements.length === 0 ? { items: describe(ast.rest[0]!) } : null
    case "Objects": {
      const { indexSignatures, propertySignatures } = ast
      const [index] = indexSignatures
      if (propertySignatures.length > 0)
        return {
          fields: Record.fromIterableWith(propertySignatures, ({ name, type }) => [String(name), describe(type)])
        }
      const hasAllKeys = index?.parameter._tag === "String" && index.parameter.checks === undefined
      return hasAllKeys && !index.parameter.encoding ? { values: describe(index.type) } : null
    }
    default:
      return null
  }
}

/** Returns the name of the codec that has the same type and transformations as a schema, and no other checks. */
const nameOf = (ast: SchemaAST.AST): string | undefined =>
  Object.entries(codecs()).find(([, codec]) => {
    const known = Schema.toCodecJson(codec).ast
    const links = known.encoding!
    return (
      known._tag === ast._tag &&
      (known.checks ?? []).every((check) => ast.checks?.includes(check)) &&
      links.length === ast.encoding?.length &&
      links.every(({ transformation }, index) => transformation === ast.encoding?.[index]?.transformation)
    )
  })?.[0]

/** Returns a schema that checks JSON by an outline. It accepts everything for a codec that only a later release knows. */
export const schemaOfOutline = (outline: Outline): Schema.Top => {
  if (outline === null) return Schema.Unknown
  if ("codec" in outline) {
    const codec = codecs()[outline.codec]
    return codec === undefined ? Schema.Unknown : Schema.toCodecJson(codec)
  }
  if ("literal" in outline) return outline.literal === null ? Schema.Null : Schema.Literal(outline.literal)
  const optional = (part: Outline) => Schema.optionalKey(schemaOfOutline(part))
  if ("fields" in outline) return Schema.Struct(Record.map(outline.fields, optional))
  if ("values" in outline) return Schema.Record(Schema.String, schemaOfOutline(outline.values))
  if ("elements" in outline) return Schema.Tuple(outline.elements.map(optional))
  if ("items" in outline) return Schema.Array(schemaOfOutline(outline.items))
  return "anyOf" in outline ? Schema.Union(outline.anyOf.map(schemaOfOutline)) : Schema.Unknown
}
