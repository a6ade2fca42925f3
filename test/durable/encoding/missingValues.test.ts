/** `undefined` is stored wherever a run reads the same value again. */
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
])("an Option in a property is read as it was written: %#", (a) => {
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
])("a missing value elsewhere is read as it was written: %#", (schema, value) => {
  expect(readBack(schema, value)).toEqual(value)
})

it("a conversion that tells `null` from `undefined` is refused", () => {
  const schema = Schema.OptionFromUndefinedOr(Schema.NullOr(Schema.String))
  expect(() => readBack(schema, Option.none())).toThrow("an earlier member")
})
