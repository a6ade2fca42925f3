/** Tests how `undefined` and other missing values are stored in the journal and read back. */
import { Option, Schema } from "effect"
import { expect, it } from "vitest"
import { textCodec } from "../../../src/durable/encoding/codecs.ts"

const readBack = (schema: Schema.Top, value: unknown): unknown => {
  const { decode, encode } = textCodec(schema)
  return decode(encode(value))
}

const Nullish = Schema.OptionFromNullishOr(Schema.String)

it.each<Schema.Top>([
  Nullish,
  Schema.optionalKey(Nullish),
  Schema.optional(Nullish),
  Schema.OptionFromNullishOr(Schema.String, { onNoneEncoding: null }),
  Schema.OptionFromNullishOr(Schema.Unknown),
  Schema.OptionFromNullOr(Schema.String),
  Schema.OptionFromUndefinedOr(Schema.String),
  Schema.OptionFromOptionalKey(Schema.String),
  Schema.OptionFromOptional(Schema.String),
  Schema.OptionFromOptional(Schema.NullOr(Schema.String)),
  Schema.OptionFromOptionalNullOr(Schema.String),
  Schema.OptionFromOptionalNullOr(Schema.String, { onNoneEncoding: undefined }),
  Schema.OptionFromOptionalNullOr(Schema.String, { onNoneEncoding: null })
])("an `Option` property is read back unchanged, however its schema encodes `None` (example number: %#)", (a) => {
  for (const value of [{ a: Option.none() }, { a: Option.some("x") }])
    expect(readBack(Schema.Struct({ a }), value)).toEqual(value)
})

it.each<readonly [Schema.Top, unknown]>([
  [Nullish, Option.none()],
  [Schema.Array(Nullish), [Option.none()]],
  [Schema.Option(Nullish), Option.some(Option.none())],
  [Schema.Record(Schema.String, Nullish), { a: Option.none() }],
  [Schema.Record(Schema.String, Schema.Any), { coupon: undefined, b: null }],
  [Schema.Record(Schema.String, Schema.Unknown), { coupon: undefined, b: null }],
  [Schema.Record(Schema.String, Schema.NullishOr(Schema.String)), { coupon: undefined, b: null }]
])(
  "`None` and `undefined` are read back unchanged, whether top-level or inside a container (example number: %#)",
  (schema, value) => {
    expect(readBack(schema, value)).toEqual(value)
  }
)

// The schema encodes `Option.none()` as `undefined`, which JSON cannot tell apart from `null`.
it("storing `Option.none()` throws if its JSON would be the same as that of `Option.some(null)`", () => {
  const schema = Schema.OptionFromUndefinedOr(Schema.NullOr(Schema.String))
  expect(() => readBack(schema, Option.none())).toThrow("an earlier member")
})

const Coupon = Schema.NullishOr(Schema.String)

it.each<readonly [Schema.Top, unknown, unknown]>([
  [Coupon, undefined, null],
  [Schema.Struct({ coupon: Coupon }), { coupon: undefined }, { coupon: null }],
  [Schema.Array(Schema.UndefinedOr(Schema.NullOr(Schema.Date))), [undefined], [null]],
  [Schema.NullOr(Schema.UndefinedOr(Schema.String)), null, undefined]
])(
  "a schema with both `null` and `undefined` reads either value back as the one that it lists first (example number: %#)",
  (schema, value, read) => {
    expect(readBack(schema, value)).toStrictEqual(read)
  }
)

it("a Date in a plain `Schema.Any` value is stored as an ISO string", () => {
  const at = new Date(0)
  expect(readBack(Schema.Any, { log: [{ at, by: undefined }] })).toEqual({ log: [{ at: at.toJSON() }] })
  expect(() => textCodec(Schema.Any).encode(new Date(Number.NaN))).toThrow("another one")
  const isDate = (value: unknown) => value instanceof Date
  for (const schema of [
    Schema.Any.check(Schema.makeFilter(isDate)),
    Schema.Any.pipe(Schema.decodeTo(Schema.declare(isDate)))
  ])
    expect(() => textCodec(schema).encode(at)).toThrow("another one")
})
