/** Code for each schema and each check that the installed Effect exports. */
import { Schema } from "effect"
import { stubs } from "./shop.ts"

const imports = `import { BigDecimal, Brand, Effect, Option, Schema, SchemaGetter, SchemaTransformation } from "effect"
import { Aead, Cipher, KeyAgreement, KeyFormat, KeyWrap, Mac, Signature } from "effect/crypto"`

const [text, int] = ["Schema.String", "Schema.Int"]
const struct = `Schema.Struct({ a: ${int} })`
const record = `Schema.Record(${text}, ${int})`
const isText = '(value): value is string => typeof value === "string"'
const trimming = "{ decode: SchemaGetter.trim(), encode: SchemaGetter.trim() }"

type Uses = ReadonlyArray<readonly [names: RegExp, ...code: ReadonlyArray<string>]>

const key = (names: string, algorithm: string): Uses => [
  [new RegExp(`^${names}(FromBytes)?$`), `$(${algorithm})`],
  [new RegExp(`^${names}FromFormat$`), `$(KeyFormat.jwk, ${algorithm})`]
]

const limits = (suffix: string, schema: string, minimum: string, maximum: string): Uses => [
  [new RegExp(`^isGreaterThan(OrEqualTo)?${suffix}$`), `${schema}.check($(${minimum}))`],
  [new RegExp(`^isLessThan(OrEqualTo)?${suffix}$`), `${schema}.check($(${maximum}))`],
  [
    new RegExp(`^isBetween${suffix}$`),
    `${schema}.check($({ minimum: ${minimum}, maximum: ${maximum} }))`,
    `${schema}.check($({ minimum: ${minimum}, maximum: ${maximum}, exclusiveMinimum: true }))`
  ]
]

const sizes = (suffix: string, schema: string): Uses => [
  [new RegExp(`^is(Min|Max)${suffix}$`), `${schema}.check($(2))`],
  [new RegExp(`^isBetween${suffix}$`), `${schema}.check($(1, 3))`]
]

/**
 * Example calls of the functions in `Schema`, where `$` stands for the function. The first row that matches a name
 * applies.
 */
const uses: Uses = [
  ...key("AeadKey", "Aead.aes128Gcm"),
  ...key("CipherKey", "Cipher.aes128Ctr"),
  ...key("KeyAgreement(Private|Public)Key", "KeyAgreement.x25519"),
  ...key("KeyWrapKey", "KeyWrap.aes128Kw"),
  ...key("KeyWrap(Private|Public)Key", "KeyWrap.rsaOaepSha256"),
  ...key("MacKey", "Mac.hmacSha256"),
  ...key("Signature(Private|Public)Key", "Signature.ed25519"),
  [/^(Array|ArrayEnsure|Chunk|HashSet|NonEmptyArray|ReadonlySet|UniqueArray|Tree)$/, `$(${int})`],
  [/^(NullOr|NullishOr|UndefinedOr|Option|OptionFrom(NullOr|NullishOr|UndefinedOr))$/, `$(${int})`],
  [/^(OptionFromOptional(Key|NullOr)?|optional|optionalKey|mutableKey)$/, `$(${int})`],
  [/^(Cause|CauseReason|HashMap|ReadonlyMap|Record|Result)$/, `$(${text}, ${int})`],
  [/^Exit$/, `$(${int}, ${text}, Schema.Defect())`],
  [/^Graph$/, `$("directed", ${text}, ${int})`, `$("undirected", ${text}, ${int})`],
  [/^(Defect|ErrorInstance)$/, "$()", "$({ includeStack: true })", "$({ excludeCause: true })"],
  [/^Redacted(FromValue)?$/, `$(${text})`, `$(${text}, { label: "card" })`],
  [/^(Class|Error)$/, `$<{ readonly a: number }>("Named")({ a: ${int} })`],
  [/^Tagged(Class|Error)$/, `$<{ readonly a: number }>()("Named", { a: ${int} })`],
  [/^Opaque$/, `$<{ readonly a: number }>()(${struct})`],
  [/^Enum$/, '$({ A: "a", B: 1 })'],
  [/^Literal$/, '$("a")', "$(1n)", "$(true)"],
  [/^Literals$/, '$(["a", 1])'],
  [/^(tag|tagDefaultOmit)$/, '$("a")'],
  [/^UniqueSymbol$/, '$(Symbol.for("a"))'],
  [/^Struct$/, `$({ a: ${int} })`, "$({})"],
  [/^StructWithRest$/, `$(${struct}, [${record}])`],
  [/^TaggedStruct$/, `$("A", { a: ${int} })`],
  [/^TaggedUnion$/, `$({ A: { a: ${int} }, B: {} })`],
  [/^TemplateLiteral(Parser)?$/, `$(["a-", ${int}])`],
  [/^Tuple$/, `$([${int}, ${text}])`, "$([])"],
  [/^TupleWithRest$/, `$(Schema.Tuple([${int}]), [${text}, ${int}])`],
  [/^Union$/, `$([${int}, ${text}])`, `$([${int}, Schema.Finite], { mode: "oneOf" })`, "$([])"],
  [/^JsonFromUrlParamsField$/, '$("a")'],
  [/^fromJsonString$/, `$(${struct})`, "$(Schema.Unknown)"],
  [/^(fromFormData|fromURLSearchParams)$/, `$(Schema.Struct({ a: ${text} }))`],
  [/^(toType|toEncoded|flip|toCodec(Json|GoJson|Iso|StringTree))$/, "$(Schema.DateFromString)", `$(${struct})`],
  [/^(mutable|toCodecArrayFromSingle)$/, `$(Schema.Array(${text}))`],
  [/^suspend$/, `$(() => ${int})`],
  [/^brand$/, `${int}.pipe($("Cents"))`],
  [/^fromBrand$/, `${int}.pipe($("Cents", Brand.check<number & Brand.Brand<"Cents">>(Schema.isGreaterThan(0))))`],
  [/^refine$/, `${int}.pipe($((n): n is number => n > 0))`],
  [/^declare$/, `$(${isText})`, `$(${isText}, { representation: { id: "shop/Text", payload: null } })`],
  [/^instanceOf$/, "$(Date)"],
  [/^(decode|encode)$/, `${text}.pipe($(${trimming}))`],
  [/^(decodeTo|encodeTo)$/, `${text}.pipe($(${text}, SchemaTransformation.trim()))`],
  [/^encodeKeys$/, `${struct}.pipe($({ a: "b" }))`],
  [/^extendTo$/, `${struct}.pipe($({ b: ${int} }, { b: ({ a }) => Option.some(a) }))`],
  [/^catch(De|En)coding(WithContext)?$/, `${int}.pipe($(() => Effect.succeedSome(1)))`],
  [/^middleware(De|En)coding$/, `${int}.pipe($((effect) => effect))`],
  [/^with(Constructor|Decoding)Default(Type)?(Key)?$/, `${int}.pipe($(Effect.succeed(1)))`],
  ...limits("", "Schema.Finite", "1", "9"),
  ...limits("BigInt", "Schema.BigInt", "1n", "9n"),
  ...limits("Date", "Schema.Date", "new Date(0)", "new Date(9000)"),
  ...limits("BigDecimal", "Schema.BigDecimal", "BigDecimal.make(1n, 0)", "BigDecimal.make(9n, 0)"),
  ...sizes("(Length|CodePoints)", text),
  ...sizes("Size", `Schema.ReadonlySet(${int})`),
  ...sizes("Properties", record),
  [/^is(Finite|Int|Int32|Uint32)$/, "Schema.Number.check($())"],
  [/^isMultipleOf$/, `${int}.check($(3))`],
  [/^is(StartingWith|EndingWith|Including)$/, `${text}.check($("a"))`],
  [/^isPattern$/, `${text}.check($(/^a\\/+$/i))`],
  [/^isUUID$/, `${text}.check($())`, `${text}.check($(4))`],
  [/^is(Ascii|Base64(Url)?|GUID|ULID|NonEmpty|Trimmed|String(BigInt|Finite|Symbol))$/, `${text}.check($())`],
  [/^is(Capitalized|Uncapitalized|Lowercased|Uppercased)$/, `${text}.check($())`],
  [/^isUnique$/, `Schema.Array(${int}).check($())`],
  [/^isUniqueKey$/, `Schema.Array(Schema.Tuple([${text}, ${int}])).check($())`],
  [/^isPropertyNames$/, `${record}.check($(Schema.NonEmptyString))`, `${record}.check($(Schema.Literals(["a", "b"])))`],
  [/^makeFilter$/, `${int}.check($((n) => n > 0))`],
  [/^makeFilterGroup$/, `${int}.check($([Schema.isGreaterThan(0), Schema.isLessThan(9)]))`],
  // These functions create no schema, or only kinds of schema that are already covered above.
  [/^(de|en)code(Unknown)?(Effect|Exit|Option|Promise|Result|Sync)$/],
  [/^(is|asserts|isSchema|isSchemaError|SchemaError|(resolve|reveal|override|annotate|link|makeIs)\w*)$/],
  [/^to(Differ\w+|EncoderXml|Equivalence|Formatter|Iso\w*|JsonSchemaDocument|Representation|Standard\w+|TaggedUnion)$/],
  [/^(check|make|makeClassTrusted|declareConstructor|fieldsAssign|withArrayLengthConstraints)$/],
  [/^(required|requiredKey|readonlyKey)$/]
]

const codeOf = ([name, value]: readonly [string, unknown]): ReadonlyArray<string> => {
  if (Schema.isSchema(value)) return [`Schema.${name}`]
  const [names, ...code] = uses.find(([names]) => names.test(name)) ?? []
  if (names === undefined) throw new Error(`Effect has the new export Schema.${name}: add it to \`uses\``)
  return code.map((one) => one.replace("$", `Schema.${name}`))
}

/** An expression for each schema. */
export const schemas: ReadonlyArray<string> = Object.entries(Schema).flatMap(codeOf)

/** Returns the source of a workflow with one state per schema, whose payload has a field of that schema. */
export const moduleWith = (all: ReadonlyArray<string>, version = 1): string => `${imports}
import { Workflow } from "sluice"
export class Order extends Workflow.define("Order", { version: ${version} })
${all.map((code, n) => `  .state("S${n}", Schema.Struct({ it: ${code} }), ["${n + 1 < all.length ? `S${n + 1}` : "Done"}"])`).join("\n")}
  .exit("Done", Schema.Void).start("S0") {}
${stubs}`
