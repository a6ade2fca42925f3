/** The changes to Zod and Effect schemas that the matrix deploys. */
import { type SchemaCase, type Slot, slots } from "./schemaDeploys.ts"

/** The fields of an object before and after, real values of them, and a right and a wrong migration. All are source code. */
type Change = readonly [name: string, before: string, after: string, values: string, right?: string, wrong?: string]
const iso = '"2027-03-01T10:00:00.000Z"'
const zodDate =
  "z.codec(z.iso.datetime({ offset: true }), z.date(), { decode: (text) => new Date(text), encode: (date) => date.toISOString() })"
const zodTree = (more: string) =>
  `(() => { const Node = z.object({ name: z.string(), ${more} get parts() { return z.array(Node) } }); return Node })()`
const tree = '[{ f: { name: "kit", parts: [{ name: "screw", parts: [] }] } }]'

// biome-ignore format: One change per line is easier to scan.
const zodChanges: ReadonlyArray<Change> = [
  ["no change", "f: z.string()", "f: z.string()", '[{ f: "x" }]'],
  ["add a required field", "f: z.string()", "f: z.string(), g: z.string()", '[{ f: "x" }]', '(v) => ({ ...v, g: "EUR" })', "(v) => ({ ...v, g: v.f.split(' ')[1] })"],
  ["add an optional field", "f: z.string()", "f: z.string(), g: z.string().optional()", '[{ f: "x" }]'],
  ["add a field with a default", "f: z.string()", 'f: z.string(), g: z.string().default("EUR")', '[{ f: "x" }]'],
  ["add a nullable field", "f: z.string()", "f: z.string(), g: z.string().nullable()", '[{ f: "x" }]', "(v) => ({ ...v, g: null })"],
  ["remove a field", "f: z.string(), g: z.string()", "f: z.string()", '[{ f: "x", g: "y" }]'],
  ["rename an optional field", "f: z.string().optional()", "g: z.string().optional()", '[{ f: "x" }, {}]', "({ f, ...v }) => ({ ...v, g: f })", "(v) => ({ ...v })"],
  ["optional to required", "f: z.string().optional()", "f: z.string()", '[{ f: "x" }, {}]', '(v) => ({ ...v, f: v.f ?? "" })', "(v) => ({ ...v, f: v.f.trim() })"],
  ["required to optional", "f: z.string()", "f: z.string().optional()", '[{ f: "x" }]'],
  ["nullable to optional", "f: z.string().nullable()", "f: z.string().optional()", "[{ f: null }]"],
  ["remove a default", 'f: z.string().default("EUR")', "f: z.string()", '[{ f: "EUR" }]'],
  ["change a default", 'f: z.string().default("EUR")', 'f: z.string().default("USD")', '[{ f: "EUR" }]'],
  ["add an enum member", 'f: z.enum(["a", "b"])', 'f: z.enum(["a", "b", "c"])', '[{ f: "a" }, { f: "b" }]'],
  ["remove an enum member", 'f: z.enum(["a", "b", "c"])', 'f: z.enum(["a", "b"])', '[{ f: "a" }, { f: "c" }]', '(v) => ({ ...v, f: v.f === "c" ? "b" : v.f })', '(v) => ({ ...v, f: { a: "a", b: "b" }[v.f] })'],
  ["string to enum", "f: z.string()", 'f: z.enum(["EUR", "USD"])', '[{ f: "EUR" }, { f: "CHF" }]'],
  ["number to int", "f: z.number()", "f: z.int()", "[{ f: 12.5 }]", "(v) => ({ ...v, f: Math.round(v.f * 100) })", "(v) => ({ ...v, f: v.f * 100 / 3 })"],
  ["int to number", "f: z.int()", "f: z.number()", "[{ f: 12 }]"],
  ["int euros to cents", "f: z.int()", "g: z.int()", "[{ f: 12 }]", "({ f, ...v }) => ({ ...v, g: f * 100 })"],
  ["int to string", "f: z.int()", "f: z.string()", "[{ f: 12 }]", "(v) => ({ ...v, f: String(v.f) })"],
  ["add a minimum", "f: z.int()", "f: z.int().positive()", "[{ f: 0 }]"],
  ["lower a maximum length", "f: z.string().max(500)", "f: z.string().max(140)", '[{ f: "x".repeat(200) }]'],
  ["raise a maximum length", "f: z.string().max(140)", "f: z.string().max(500)", '[{ f: "x" }]'],
  ["add a non-empty list", "f: z.array(z.string())", "f: z.array(z.string()).min(1)", "[{ f: [] }]"],
  ["string to email", "f: z.string()", "f: z.email()", '[{ f: "ada@localhost" }]'],
  ["string to url", "f: z.string()", "f: z.url()", '[{ f: "example.com/a" }]'],
  ["url to https only", "f: z.url()", "f: z.url({ protocol: /^https$/ })", '[{ f: "http://example.com/a" }]'],
  ["add a regex", "f: z.string()", "f: z.string().regex(/^[A-Z]{3}$/)", '[{ f: "eur" }]'],
  ["tighten a regex", "f: z.string().regex(/^\\d{4,5}$/)", "f: z.string().regex(/^\\d{5}$/)", '[{ f: "1010" }]'],
  ["loosen a regex", "f: z.string().regex(/^\\d{5}$/)", "f: z.string().regex(/^\\d{4,5}$/)", '[{ f: "10115" }]'],
  ["add startsWith", "f: z.string()", 'f: z.string().startsWith("cus_")', '[{ f: "17" }]'],
  ["string to e164", "f: z.string()", "f: z.e164()", '[{ f: "030 1234" }]'],
  ["cuid to ulid", "f: z.cuid()", "f: z.ulid()", '[{ f: "cjld2cjxh0000qzrmn831i7rn" }]'],
  ["uuid to uuidv7", "f: z.uuid()", "f: z.uuidv7()", '[{ f: "3b241101-e2bb-4255-8caf-4136c566a962" }]'],
  ["add a refinement", "f: z.int()", "f: z.int().refine((n) => n % 5 === 0)", "[{ f: 12 }]"],
  ["add a trim", "f: z.string()", "f: z.string().trim()", '[{ f: "x" }]'],
  ["add a trim and a minimum", "f: z.string().min(1)", "f: z.string().trim().min(1)", '[{ f: " " }]'],
  ["date to datetime", "f: z.iso.date()", "f: z.iso.datetime()", '[{ f: "2027-03-01" }]', '(v) => ({ ...v, f: v.f + "T00:00:00Z" })'],
  ["allow offsets", "f: z.iso.datetime()", "f: z.iso.datetime({ offset: true })", `[{ f: ${iso} }]`],
  ["forbid offsets", "f: z.iso.datetime({ offset: true })", "f: z.iso.datetime()", '[{ f: "2027-03-01T10:00:00+01:00" }]'],
  ["datetime text to Date", "f: z.iso.datetime()", `f: ${zodDate}`, `[{ f: ${iso} }]`],
  ["millis to datetime", "f: z.int()", "f: z.iso.datetime()", "[{ f: 1803895200000 }]", "(v) => ({ ...v, f: new Date(v.f).toISOString() })"],
  ["add a codec for cents", "f: z.number()", "f: z.codec(z.number(), z.number(), { decode: (c) => c / 100, encode: (e) => e * 100 })", "[{ f: 12 }]"],
  ["nested: add a required field", "f: z.array(z.object({ sku: z.string() }))", "f: z.array(z.object({ sku: z.string(), n: z.int() }))", '[{ f: [{ sku: "x" }] }]', "(v) => ({ ...v, f: v.f.map((line) => ({ ...line, n: 1 })) })"],
  ["one to a list", "f: z.string()", "f: z.array(z.string())", '[{ f: "x" }]', "(v) => ({ ...v, f: [v.f] })"],
  ["add a union case", 'f: z.discriminatedUnion("t", [z.object({ t: z.literal("card"), n: z.string() })])', 'f: z.discriminatedUnion("t", [z.object({ t: z.literal("card"), n: z.string() }), z.object({ t: z.literal("cash") })])', '[{ f: { t: "card", n: "1" } }]'],
  ["remove a union case", 'f: z.discriminatedUnion("t", [z.object({ t: z.literal("card"), n: z.string() }), z.object({ t: z.literal("cash") })])', 'f: z.discriminatedUnion("t", [z.object({ t: z.literal("card"), n: z.string() })])', '[{ f: { t: "cash" } }]'],
  ["record of unknown to strings", "f: z.record(z.string(), z.unknown())", "f: z.record(z.string(), z.string())", "[{ f: { a: 1 } }]"],
  ["record: add an enum key", 'f: z.record(z.enum(["en", "de"]), z.string())', 'f: z.record(z.enum(["en", "de", "fr"]), z.string())', '[{ f: { en: "a", de: "b" } }]'],
  ["loose to strict", "f: z.looseObject({ a: z.string() })", "f: z.strictObject({ a: z.string() })", '[{ f: { a: "x", b: 1 } }]'],
  ["loose to plain", "f: z.looseObject({ a: z.string() })", "f: z.object({ a: z.string() })", '[{ f: { a: "x", b: 1 } }]'],
  ["recursive: add a required field", `f: ${zodTree("")}`, `f: ${zodTree("n: z.int(),")}`, tree, "(v) => { const add = (node) => ({ ...node, n: 1, parts: node.parts.map(add) }); return { ...v, f: add(v.f) } }", "(v) => ({ ...v, f: { ...v.f, n: 1 } })"],
  ["recursive: add an optional field", `f: ${zodTree("")}`, `f: ${zodTree("n: z.int().optional(),")}`, tree]
]

const effectTree = (more: string) =>
  `(() => { const Node = Schema.Struct({ name: Schema.String, ${more} parts: Schema.Array(Schema.suspend(() => Node)) }); return Node })()`
const withDefault = (text: string) => `Schema.String.pipe(Schema.withDecodingDefault(Effect.succeed("${text}")))`
const pattern = (regex: string) => `Schema.String.check(Schema.isPattern(${regex}))`
// biome-ignore format: One change per line is easier to scan.
const effectChanges: ReadonlyArray<Change> = [
  ["no change", 'f: Schema.String', 'f: Schema.String', '[{ f: "x" }]'],
  ["add a required field", 'f: Schema.String', 'f: Schema.String, g: Schema.String', '[{ f: "x" }]', '(v) => ({ ...v, g: "EUR" })', "(v) => ({ ...v, g: v.f.split(' ')[1] })"],
  ["add an optional field", 'f: Schema.String', 'f: Schema.String, g: Schema.optional(Schema.String)', '[{ f: "x" }]'],
  ["add a field with a default", 'f: Schema.String', `f: Schema.String, g: ${withDefault("EUR")}`, '[{ f: "x" }]'],
  ["add a constructor default", 'f: Schema.String', 'f: Schema.String, g: Schema.String.pipe(Schema.withConstructorDefault(Effect.succeed("EUR")))', '[{ f: "x" }]'],
  ["add an Option", 'f: Schema.String', 'f: Schema.String, g: Schema.Option(Schema.String)', '[{ f: "x" }]', "(v) => ({ ...v, g: Option.none() })"],
  ["add an optional Option", 'f: Schema.String', 'f: Schema.String, g: Schema.OptionFromOptionalKey(Schema.String)', '[{ f: "x" }]'],
  ["remove a field", 'f: Schema.String, g: Schema.String', 'f: Schema.String', '[{ f: "x", g: "y" }]'],
  ["rename an optional field", 'f: Schema.optionalKey(Schema.String)', 'g: Schema.optionalKey(Schema.String)', '[{ f: "x" }, {}]', "({ f, ...v }) => (f === undefined ? v : { ...v, g: f })", "(v) => ({ ...v })"],
  ["optional to required", 'f: Schema.optional(Schema.String)', 'f: Schema.String', '[{ f: "x" }, {}]', '(v) => ({ ...v, f: v.f ?? "" })', "(v) => ({ ...v, f: v.f.trim() })"],
  ["optional to optionalKey", 'f: Schema.optional(Schema.String)', 'f: Schema.optionalKey(Schema.String)', "[{ f: undefined }, {}]"],
  ["NullOr to an Option", 'f: Schema.NullOr(Schema.String)', 'f: Schema.OptionFromNullOr(Schema.String)', '[{ f: null }, { f: "x" }]'],
  ["remove a default", `f: ${withDefault("EUR")}`, 'f: Schema.String', '[{ f: "EUR" }]'],
  ["add a literal", 'f: Schema.Literals(["a", "b"])', 'f: Schema.Literals(["a", "b", "c"])', '[{ f: "b" }]'],
  ["remove a literal", 'f: Schema.Literals(["a", "b", "c"])', 'f: Schema.Literals(["a", "b"])', '[{ f: "c" }]', '(v) => ({ ...v, f: v.f === "c" ? "b" : v.f })', '(v) => ({ ...v, f: { a: "a", b: "b" }[v.f] })'],
  ["Finite to Int", 'f: Schema.Finite', 'f: Schema.Int', "[{ f: 12.5 }]", "(v) => ({ ...v, f: Math.round(v.f * 100) })", "(v) => ({ ...v, f: v.f * 100 / 3 })"],
  ["Int euros to cents", 'f: Schema.Int', 'g: Schema.Int', "[{ f: 12 }]", "({ f, ...v }) => ({ ...v, g: f * 100 })"],
  ["Int to BigInt", 'f: Schema.Int', 'f: Schema.BigInt', "[{ f: 12 }]", "(v) => ({ ...v, f: BigInt(v.f) })"],
  ["add a minimum", 'f: Schema.Int', 'f: Schema.Int.check(Schema.isGreaterThan(0))', "[{ f: 0 }]"],
  ["lower a maximum length", 'f: Schema.String.check(Schema.isMaxLength(500))', 'f: Schema.String.check(Schema.isMaxLength(140))', '[{ f: "x".repeat(200) }]'],
  ["add a brand", 'f: Schema.String', 'f: Schema.String.pipe(Schema.brand("Sku"))', '[{ f: "x" }]'],
  ["String to Trimmed", 'f: Schema.String', 'f: Schema.Trimmed', '[{ f: " x" }]'],
  ["add a pattern", 'f: Schema.String', `f: ${pattern("/^[A-Z]{3}$/")}`, '[{ f: "eur" }]'],
  ["tighten a pattern", `f: ${pattern("/^\\d{4,5}$/")}`, `f: ${pattern("/^\\d{5}$/")}`, '[{ f: "1010" }]'],
  ["loosen a pattern", `f: ${pattern("/^\\d{5}$/")}`, `f: ${pattern("/^\\d{4,5}$/")}`, '[{ f: "10115" }]'],
  ["add a refinement", 'f: Schema.Int', 'f: Schema.Int.check(Schema.makeFilter((n) => n % 5 === 0))', "[{ f: 12 }]"],
  ["Date to DateTimeUtc", 'f: Schema.Date', 'f: Schema.DateTimeUtc', `[{ f: new Date(${iso}) }]`],
  ["DateFromMillis to Date", 'f: Schema.DateFromMillis', 'f: Schema.Date', `[{ f: new Date(${iso}) }]`, ""],
  ["String to Date", 'f: Schema.String', 'f: Schema.DateFromString', '[{ f: "next week" }]'],
  ["Int millis to Date", 'f: Schema.Int', 'f: Schema.Date', "[{ f: 1803895200000 }]", "(v) => ({ ...v, f: new Date(v.f) })"],
  ["add a codec for cents", 'f: Schema.Finite', 'f: Schema.Finite.pipe(Schema.decodeTo(Schema.Finite, SchemaTransformation.transform({ decode: (c) => c / 100, encode: (e) => e * 100 })))', "[{ f: 12 }]"],
  ["JSON text: add a required field", 'f: Schema.fromJsonString(Schema.Struct({ a: Schema.String }))', 'f: Schema.fromJsonString(Schema.Struct({ a: Schema.String, b: Schema.String }))', '[{ f: { a: "x" } }]'],
  ["lower case: remove a literal", 'f: Schema.String.pipe(Schema.decodeTo(Schema.Literals(["a", "b"]), SchemaTransformation.toLowerCase()))', 'f: Schema.String.pipe(Schema.decodeTo(Schema.Literals(["a"]), SchemaTransformation.toLowerCase()))', '[{ f: "b" }]'],
  ["encoded keys: add a required field", 'f: Schema.Struct({ aB: Schema.String }).pipe(Schema.encodeKeys({ aB: "a_b" }))', 'f: Schema.Struct({ aB: Schema.String, c: Schema.Int }).pipe(Schema.encodeKeys({ aB: "a_b" }))', '[{ f: { aB: "x" } }]'],
  ["Option: narrow its value", 'f: Schema.OptionFromNullOr(Schema.Finite)', 'f: Schema.OptionFromNullOr(Schema.Int)', "[{ f: Option.some(1.5) }]"],
  ["nested: add a required field", 'f: Schema.Array(Schema.Struct({ sku: Schema.String }))', 'f: Schema.Array(Schema.Struct({ sku: Schema.String, n: Schema.Int }))', '[{ f: [{ sku: "x" }] }]', "(v) => ({ ...v, f: v.f.map((line) => ({ ...line, n: 1 })) })"],
  ["rename a tag", 'f: Schema.TaggedUnion({ Card: { n: Schema.String }, Cash: {} })', 'f: Schema.TaggedUnion({ Card: { n: Schema.String }, Coins: {} })', '[{ f: { _tag: "Cash" } }]'],
  ["Struct to Class", 'f: Schema.Struct({ a: Schema.String })', 'f: class A extends Schema.Class("A")({ a: Schema.String }) {}', '[{ f: { a: "x" } }]'],
  ["recursive: add a required field", `f: ${effectTree("")}`, `f: ${effectTree(`n: Schema.Int,`)}`, tree, "(v) => { const add = (node) => ({ ...node, n: 1, parts: node.parts.map(add) }); return { ...v, f: add(v.f) } }", "(v) => ({ ...v, f: { ...v.f, n: 1 } })"],
  ["recursive: add an optional field", `f: ${effectTree("")}`, `f: ${effectTree(`n: Schema.optionalKey(Schema.Int),`)}`, tree]
]

/** The unchanged field beside the changed one. */
const neighbours = {
  zod: {
    plain: ["z.uuid()", '"3b241101-e2bb-4255-8caf-4136c566a962"'],
    pattern: ["z.string().regex(/^ord_[0-9a-z]{6}$/)", '"ord_a1b2c3"']
  },
  effect: {
    plain: ["Schema.String", '"o"'],
    pattern: [`${pattern("/^ord_[0-9a-z]{6}$/")}.check(Schema.makeFilter((id) => !id.endsWith("000")))`, '"ord_a1b2c3"']
  }
} as const

export const toCase = (
  library: "zod" | "effect",
  neighbour: "plain" | "pattern",
  [, before, after, values]: Change,
  slot: Slot,
  convert?: string,
  expected?: string
): SchemaCase => {
  const [id, value] = neighbours[library][neighbour]
  const schema = (fields: string) =>
    `const S = ${library === "zod" ? "z.object" : "Schema.Struct"}({ id: ${id}, ${fields} })`
  return {
    before: schema(before),
    after: schema(after),
    values: `${values}.map((fields) => ({ id: ${value}, ...fields }))`,
    slot,
    ...(convert !== undefined && { convert }),
    ...(expected && { expected })
  }
}

/** Each change is tried beside both neighbours. The places that store the value take turns. */
export function* schemaCases(): Generator<readonly [string, SchemaCase]> {
  let n = 0
  for (const [library, changes] of [
    ["zod", zodChanges],
    ["effect", effectChanges]
  ] as const)
    for (const change of changes)
      for (const neighbour of ["plain", "pattern"] as const) {
        const [name, , , , right, wrong] = change
        const title = (slot: Slot, how: string) => `${library} | ${name} | beside a ${neighbour} id | ${slot} | ${how}`
        n += neighbour === "plain" ? 1 : 4
        const slot = slots[n % slots.length]!
        yield [title(slot, "same version"), toCase(library, neighbour, change, slot)]
        const converted = (["payload", "store", "input"] as const)[n % 3]!
        if (right !== undefined)
          yield [title(converted, "right migration"), toCase(library, neighbour, change, converted, right, right)]
        if (wrong !== undefined)
          yield [title(converted, "wrong migration"), toCase(library, neighbour, change, converted, wrong, right)]
      }
}
