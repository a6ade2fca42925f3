/** With an Effect schema, a value reaches the next state as it was sent, or Sluice rejects the schema or the value. */
import { Option, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { describe, expect, it } from "vitest"
import * as z from "zod"
import { textCodec } from "../../../src/durable/encoding/codecs.ts"
import { fingerprint, needsNewVersion } from "../../../src/durable/versions/fingerprint.ts"

const readBack = (schema: Schema.Top, value: unknown): unknown => {
  const { decode, encode } = textCodec(schema)
  return decode(encode(value))
}

describe("a schema that allows both `null` and `undefined`", () => {
  const Phone = Schema.NullishOr(Schema.String)
  const Patch = Schema.Struct({ phone: Phone })
  class Contact extends Schema.Class<Contact>("Contact")({ phone: Phone }) {}
  const Tree: Schema.Codec<unknown> = Schema.Struct({ kids: Schema.Array(Schema.suspend(() => Tree)), phone: Phone })

  const startUp = (schema: unknown) => {
    // The workflow never runs, so the schema's type does not matter.
    const Edit = Workflow.durable("Edit", { timeout: Infinity })
      .state("Write", schema as Schema.String, ["Done"])
      .exit("Done")
      .start("Write")
    return () => Durable.layer(Edit.implement({ Write: ({ to }) => to.Done() }))
  }

  it.each<readonly [string, Schema.Top, string]>([
    ["a required field", Patch, " at `.phone`,"],
    [
      "a field that lists `undefined` first",
      Schema.Struct({ phone: Schema.NullOr(Schema.UndefinedOr(Schema.Date)) }),
      " at `.phone`,"
    ],
    ["a field of a class", Contact, " at `.phone`,"],
    ["a nested field", Schema.Struct({ all: Schema.optional(Schema.Array(Patch)) }), " at `.all[].phone`,"],
    ["a field of a recursive schema", Tree, " at `.phone`,"],
    ["a field inside an `Option`", Schema.OptionFromNullOr(Patch), " at `.phone`,"],
    ["an item of a list", Schema.Array(Phone), " at `[]`,"],
    ["the whole payload", Phone, ","]
  ])("is rejected at start-up as %s", (_, schema, place) => {
    expect(startUp(schema)).toThrow(`'Write' has a payload that allows both \`null\` and \`undefined\`${place}`)
  })

  it("is rejected in a signal, a reply, the store and the result of a branch", () => {
    const Edit = Workflow.durable("Edit", { timeout: Infinity })
      .store({ patch: Patch })
      .signal("Ask", Patch, { reply: Patch })
      .state("Write", Schema.Void, ["Done"])
      .exit("Done")
      .start("Write")
    const Write = Edit.split("Write", { crm: () => ({ phone: null }) })
      .journal({ crm: Patch })
      .join(Join.all, ({ to }) => to.Done())
      .on({ Ask: ({ signal, stay }) => stay(signal) })
    expect(() => Durable.layer(Edit.implement({ Write }))).toThrow(
      /'Ask' has a payload.*'Ask' has a reply.*store key 'patch'.*branch 'crm'/s
    )
  })

  it.each<readonly [string, unknown]>([
    ["an optional field", Schema.Struct({ phone: Schema.optional(Schema.NullOr(Schema.String)) })],
    ["an optional key", Schema.Struct({ phone: Schema.optionalKey(Phone) })],
    ["the value of a record", Schema.Record(Schema.String, Phone)]
  ])("is accepted as %s, which keeps both values", (_, schema) => {
    expect(startUp(schema)).not.toThrow()
    for (const phone of [null, undefined]) expect(readBack(schema as Schema.Top, { phone })).toEqual({ phone })
  })

  it("can be corrected without a new version, because the optional field reads every stored value", () => {
    const describeWith = (phone: Schema.Top) =>
      fingerprint(
        Workflow.define("Edit").state("Write", Schema.Struct({ phone }), ["Done"]).exit("Done").start("Write").graph
      )
    const corrected = Schema.optional(Schema.NullOr(Schema.String))
    expect(needsNewVersion(describeWith(Phone), describeWith(corrected))).toBe(false)
    expect(
      textCodec(Schema.Struct({ phone: corrected })).decode(textCodec(Patch).encode({ phone: undefined }))
    ).toEqual({ phone: null })
  })

  it("is accepted under a transformation, and in Zod, which check each value", () => {
    expect(startUp(Schema.Struct({ phone: Schema.OptionFromNullishOr(Schema.String) }))).not.toThrow()
    expect(startUp(z.object({ phone: z.string().nullish() }))).not.toThrow()
  })
})

describe("an `Option`", () => {
  const Nullable = Schema.NullOr(Schema.String)

  it.each<readonly [Schema.Top, unknown]>([
    [Schema.OptionFromNullOr(Nullable), null],
    [Schema.OptionFromNullOr(Schema.Unknown), null],
    [Schema.OptionFromNullishOr(Nullable), null],
    [Schema.OptionFromOptionalNullOr(Nullable), null],
    [Schema.OptionFromUndefinedOr(Schema.UndefinedOr(Schema.String)), undefined],
    [Schema.OptionFromOptional(Schema.UndefinedOr(Schema.String)), undefined]
  ])("is rejected if it is a `Some` that would be read back as `None` (example number: %#)", (a, value) => {
    const schema = Schema.Array(Schema.Struct({ a }))
    expect(() => readBack(schema, [{ a: Option.some(value) }])).toThrow(/as `None`.*\[0\]\["a"\]/s)
    expect(readBack(schema, [{ a: Option.none() }])).toEqual([{ a: Option.none() }])
  })

  it("is rejected if it is a `None` that would be read back as `Some(None)`", () => {
    const schema = Schema.OptionFromNullOr(Schema.OptionFromNullOr(Schema.String))
    expect(() => readBack(schema, Option.none())).toThrow("an earlier member")
  })

  it.each<Schema.Top>([
    Schema.Option(Nullable),
    Schema.OptionFromOptionalKey(Nullable),
    Schema.OptionFromOptional(Nullable)
  ])("keeps `Some(null)` if its schema can store that (example number: %#)", (a) => {
    expect(readBack(Schema.Struct({ a }), { a: Option.some(null) })).toEqual({ a: Option.some(null) })
  })
})

describe("a union", () => {
  const Full = Schema.Struct({ charge: Schema.String })
  const Part = Schema.Struct({ charge: Schema.String, cents: Schema.Int })
  const third = { charge: "ch-1", cents: 1000 / 3 }
  const within = (wrap: (member: Schema.Top) => Schema.Top) => Schema.Union([wrap(Part), wrap(Full)])
  const withKind = (kind: Schema.Top, { fields }: Schema.Struct<Schema.Struct.Fields>) =>
    Schema.Struct({ kind, ...fields })

  it.each<readonly [string, Schema.Top, unknown]>([
    ["a later member accepts it", Schema.Union([Part, Full]), third],
    ["an earlier member accepts it", Schema.Union([Full, Part]), third],
    ["the union is nullable", Schema.NullOr(Schema.Union([Part, Full])), third],
    ["the members differ in a nested object", within((refund) => Schema.Struct({ refund })), { refund: third }],
    ["the members are lists", within(Schema.Array), [third]],
    ["the members are records", within((refund) => Schema.Record(Schema.String, refund)), { first: third }],
    [
      "both members have its tag",
      Schema.Union([withKind(Schema.Literals(["refund", "credit"]), Part), withKind(Schema.Literal("refund"), Full)]),
      { kind: "refund", ...third }
    ]
  ])("rejects a value that would lose an invalid field, if %s", (_, schema, value) => {
    expect(() => readBack(schema, value)).toThrow(/would drop this property.*\["cents"\]/s)
  })

  it.each<readonly [string, Schema.Top, unknown, unknown]>([
    ["no member declares", Schema.Union([Part, Full]), { charge: "ch-1", row: 7 }, { charge: "ch-1" }],
    ["is `undefined`", Schema.Union([Part, Full]), { charge: "ch-1", cents: undefined }, { charge: "ch-1" }],
    [
      "belongs to a member with another tag",
      Schema.Union([withKind(Schema.Literals(["part", "rest"]), Part), withKind(Schema.Literal("full"), Full)]),
      { kind: "full", charge: "ch-1", cents: 5 },
      { kind: "full", charge: "ch-1" }
    ],
    [
      "belongs to a tagged member, if the value has no tag",
      Schema.Union([withKind(Schema.Literal("part"), Part), Full]),
      third,
      { charge: "ch-1" }
    ]
  ])("still drops a field that %s", (_, schema, value, read) => {
    expect(readBack(schema, value)).toStrictEqual(read)
  })

  it("accepts a field that is stored under another name", () => {
    const schema = Schema.Union([Full.pipe(Schema.encodeKeys({ charge: "charge_id" })), Part])
    expect(readBack(schema, { charge: "ch-1" })).toEqual({ charge: "ch-1" })
  })
})
