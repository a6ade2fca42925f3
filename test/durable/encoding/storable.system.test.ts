/**
 * Runs one table of values against every schema library. Each value either survives a restart intact, or is rejected
 * with the path of the problem.
 */
import { describe, expect, it } from "@effect/vitest"
import { toStandardJsonSchema } from "@valibot/to-json-schema"
import { type } from "arktype"
import { Arbitrary, Effect, Layer, Option, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import type { StandardSchema } from "sluice/types"
import * as v from "valibot"
import { z } from "zod"
import * as mini from "zod/mini"
import { z as z3 } from "zod/v3"
import { textCodec } from "../../../src/durable/encoding/codecs.ts"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { sqliteJournal } from "../kinds.ts"
import { postgresJournal, serverOfTests } from "../postgres.ts"

const server = serverOfTests()

const at = new Date("2099-03-04T05:06:07.089Z")
const row = { id: 7, name: "Ada", at }

class Money {
  readonly currency = "EUR"
  readonly #cents: number
  constructor(cents: number) {
    this.#cents = cents
  }
  cents() {
    return this.#cents
  }
}

class Price extends Money {
  get amount() {
    return this.cents() / 100
  }
  toJSON() {
    return { currency: this.currency }
  }
}

/** Imitates a Sequelize or Mongoose model. */
class Model<Columns extends { readonly id: number; readonly name: string; readonly at?: Date }> {
  readonly options = { model: this }
  readonly dataValues: Columns
  constructor(columns: Columns) {
    this.dataValues = columns
  }
  get id() {
    return this.dataValues.id
  }
  get name() {
    return this.dataValues.name
  }
  get at() {
    return this.dataValues.at
  }
  toJSON() {
    return { ...this.dataValues }
  }
}

class Entity {
  readonly id = 7
  readonly name = "Ada"
  readonly at = at
  readonly createdAt = at
  save() {}
}

class Hiding extends Entity {
  toJSON() {
    return { id: this.id }
  }
}

class Rows extends Array<unknown> {}

const circle: Record<string, unknown> = {}
circle.next = { back: circle }

const isMoney = (value: unknown): value is Money => value instanceof Money
const hasCurrency = (value: unknown): value is Money => typeof value === "object" && "currency" in Object(value)

/** The schemas of one library. Each one is tested as the property `value` of an object. */
type Kinds = Readonly<
  Record<"row" | "rows" | "transformed" | "unknown" | "record" | "custom" | "instance" | "union" | "nullish", unknown>
>

const date = z.codec(z.iso.datetime({ offset: true }), z.date(), {
  decode: (text) => new Date(text),
  encode: (date) => date.toISOString()
})
const zodRow = z.object({ id: z.int(), name: z.string(), at: date })
const miniRow = mini.object({
  id: mini.int(),
  name: mini.string(),
  at: mini.codec(mini.iso.datetime(), mini.date(), {
    decode: (text) => new Date(text),
    encode: (date) => date.toISOString()
  })
})
const date3 = z3
  .string()
  .datetime({ offset: true })
  .transform((text) => new Date(text))
const zod3Row = z3.object({ id: z3.number(), name: z3.string(), at: date3 })
const valibotDate = v.pipe(v.string(), v.isoTimestamp(), v.toDate())
const valibotRow = v.object({ id: v.number(), name: v.string(), at: valibotDate })
const arkRow = type({ id: "number", name: "string", at: "string.date.iso.parse" })
const effectRow = Schema.Struct({ id: Schema.Int, name: Schema.String, at: Schema.Date })
const [Short, Long] = [Schema.Struct({ id: Schema.Int }), Schema.Struct({ id: Schema.Int, cents: Schema.Int })]

const valibot: Kinds = {
  row: valibotRow,
  rows: v.array(v.nullable(valibotRow)),
  transformed: valibotRow,
  unknown: v.unknown(),
  record: v.record(v.string(), v.unknown()),
  custom: v.custom(hasCurrency),
  instance: v.instance(Money),
  union: v.union([v.object({ id: v.number() }), v.object({ id: v.number(), cents: v.number() })]),
  nullish: v.array(v.nullish(v.string()))
}

const effect: Kinds = {
  row: effectRow,
  rows: Schema.Array(Schema.NullOr(effectRow)),
  transformed: effectRow,
  unknown: Schema.Unknown,
  record: Schema.Record(Schema.String, Schema.Unknown),
  custom: Schema.declare(hasCurrency),
  instance: Schema.instanceOf(Money),
  union: Schema.Union([Short, Long]),
  // A worker would reject `NullishOr` here at start-up.
  nullish: Schema.Array(Schema.NullOr(Schema.String))
}

const library = <S>(name: string, object: (value: S) => unknown, kinds: Kinds) =>
  // The casts are sound because each library is given its own schemas, and the builder accepts all of them.
  [name, (kind: keyof Kinds) => object(kinds[kind] as S) as StandardSchema] as const

const libraries = [
  library("Zod 4", (value: z.ZodType) => z.object({ value }), {
    row: zodRow,
    rows: z.array(zodRow.nullable()),
    transformed: zodRow.extend({ at: z.iso.datetime().transform((text) => new Date(text)) }),
    unknown: z.unknown(),
    record: z.record(z.string(), z.unknown()),
    custom: z.custom<Money>(),
    instance: z.instanceof(Money),
    union: z.union([z.object({ id: z.int() }), z.object({ id: z.int(), cents: z.int() })]),
    nullish: z.array(z.string().nullish())
  }),
  library("zod/mini", (value: mini.ZodMiniType) => mini.object({ value }), {
    row: miniRow,
    rows: mini.array(mini.nullable(miniRow)),
    transformed: mini.extend(miniRow, { at: mini.coerce.date() }),
    unknown: mini.unknown(),
    record: mini.record(mini.string(), mini.unknown()),
    custom: mini.custom<Money>(),
    instance: mini.instanceof(Money),
    union: mini.union([mini.object({ id: mini.int() }), mini.object({ id: mini.int(), cents: mini.int() })]),
    nullish: mini.array(mini.nullish(mini.string()))
  }),
  library("Zod 3", (value: z3.ZodTypeAny) => z3.object({ value }), {
    row: zod3Row,
    rows: z3.array(zod3Row.nullable()),
    transformed: zod3Row.refine(({ id }) => id > 0),
    unknown: z3.unknown(),
    record: z3.record(z3.unknown()),
    custom: z3.custom<Money>(),
    instance: z3.instanceof(Money),
    union: z3.union([z3.object({ id: z3.number() }), z3.object({ id: z3.number(), cents: z3.number() })]),
    nullish: z3.array(z3.string().nullish())
  }),
  library("Valibot", (value: v.GenericSchema) => v.object({ value }), valibot),
  library("Valibot with JSON Schema", (value: v.GenericSchema) => toStandardJsonSchema(v.object({ value })), valibot),
  library("ArkType", (value: type.Any) => type({ value }), {
    row: arkRow,
    rows: arkRow.or("null").array(),
    transformed: arkRow.onUndeclaredKey("delete"),
    unknown: type("unknown"),
    record: type("Record<string, unknown>"),
    custom: type("unknown").narrow(hasCurrency),
    instance: type.instanceOf(Money),
    // ArkType refuses to define a union whose first member would drop a property.
    union: type({ "+": "delete", id: "number" }).pipe(({ id }) => ({ id })),
    nullish: type("(string | null | undefined)[]")
  }),
  library("Effect", (value: Schema.Top) => Schema.Struct({ value }), effect),
  library("Effect with Any", (value: Schema.Top) => Schema.Struct({ value }), {
    ...effect,
    unknown: Schema.Any,
    record: Schema.Record(Schema.String, Schema.Any),
    custom: Schema.Any.check(Schema.makeFilter(isMoney)).pipe(Schema.decodeTo(Schema.declare(isMoney)))
  })
]

const accepted: ReadonlyArray<readonly [name: string, kind: keyof Kinds, value: unknown, read: unknown]> = [
  ["a row", "row", row, row],
  ["a row with more columns", "row", { ...row, createdAt: at, file: Uint8Array.of(1), circle }, row],
  ["the same beside a transform", "transformed", { ...row, createdAt: at }, row],
  ["a row without a prototype", "row", Object.assign(Object.create(null), row), row],
  ["a model with getters", "row", new Model({ ...row, createdAt: at }), row],
  ["an entity with methods", "row", new Entity(), row],
  ["an entity whose toJSON hides columns", "row", new Hiding(), row],
  ["a list of a driver", "rows", Rows.from([new Model(row), null]), [row, null]],
  ["JSON", "unknown", { a: [1, "\u0000\ud800", null], b: undefined }, { a: [1, "\u0000\ud800", null] }],
  ["a model as any value", "unknown", [new Model({ id: 7, name: "Ada" })], [{ id: 7, name: "Ada" }]],
  ["a model as a record", "record", new Model({ id: 7, name: "Ada" }), { id: 7, name: "Ada" }],
  ["a record with the key of a method", "record", { toString: 1 }, { toString: 1 }]
]

const refused: ReadonlyArray<readonly [name: string, kind: keyof Kinds, value: unknown, path: string]> = [
  ["private fields in a custom type", "custom", new Money(500), ""],
  ["private fields in an instance", "instance", new Money(500), ""],
  ["private fields in any value", "unknown", { total: new Money(500) }, '["total"]'],
  ["private fields in a record", "record", new Money(500), ""],
  ["a toJSON that lacks a getter", "unknown", [new Price(500)], '["0"]'],
  ["a toJSON in a custom type", "custom", new Price(500), ""],
  ["NaN", "unknown", { a: { b: Number.NaN } }, '["a"]["b"]'],
  ["a Date", "record", { at }, '["at"]'],
  ["a bigint", "unknown", { id: 1n }, '["id"]'],
  ["a Map", "unknown", { a: new Map([[1, 2]]) }, '["a"]'],
  ["a Map as a record", "record", new Map([["a", 2]]), ""],
  ["a Set", "unknown", new Set([1]), ""],
  ["bytes", "unknown", { a: Buffer.from("a") }, '["a"]'],
  ["a function", "unknown", { f: () => 1 }, '["f"]'],
  ["a circle", "unknown", circle, '["next"]["back"]'],
  ["a property of a later member of a union", "union", { id: 1, cents: 500 }, '["cents"]'],
  ["undefined beside null", "nullish", [undefined], ""]
]

/** Cases that a library converts to JSON instead of rejecting, with the value that is read back. */
const asJson: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
  "Effect with Any": { "a Date": { at: at.toJSON() } }
}

const together = { concurrency: 8 }

describe.each([
  ["SQLite", sqliteJournal],
  ["PostgreSQL", postgresJournal(() => server().url)]
] as const)("values across a restart (journal: %s)", (_, kind) => {
  it.live.each(libraries)(
    "a value either survives a restart intact or blocks its run with `PayloadNotStorable` (schema library: %s)",
    ([library, schemaOf]) =>
      Effect.gen(function* () {
        const cases = [...accepted, ...refused]
        const exits = Object.fromEntries(cases.map(([, kind]) => [kind, { payload: schemaOf(kind) }]))
        const to = Object.fromEntries(cases.map(([, kind]) => [kind, true]))
        // The names of the exits are computed, so the cast lets one exit stand for all of them.
        const W = Workflow.durable("W", { timeout: Infinity })
          .places({ Load: { payload: Schema.Int, to }, ...exits } as unknown as {
            Load: { payload: Schema.Int; to: { row: true } }
            row: { payload: Schema.Unknown }
          })
          .start("Load")
        const w = W.implement({
          Load: ({ payload, to }) => to[cases[payload]![1] as "row"]({ value: cases[payload]![2] })
        })
        const layer = Layer.provide(Durable.layer(w), Layer.effect(Journal, yield* kind))
        const ends = Effect.forEach(
          cases,
          ([name]) => Effect.catchCause(Durable.wait(W, name, { unlessBlocked: true }), Effect.succeed),
          together
        )
        const starts = Effect.forEach(cases, ([id], index) => Durable.start(W, index, { id }), together)
        yield* Effect.provide(Effect.andThen(starts, ends), layer, { local: true })
        const ended = yield* Effect.provide(ends, layer, { local: true })
        for (const [index, [name, _tag, , value]] of accepted.entries())
          expect.soft(ended[index], name).toEqual({ _tag, payload: { value } })
        for (const [index, [name, _tag, , path]] of refused.entries()) {
          const value = asJson[library]?.[name]
          if (value !== undefined) {
            expect.soft(ended[accepted.length + index], name).toEqual({ _tag, payload: { value } })
            continue
          }
          const text = String(ended[accepted.length + index])
          expect.soft(text, name).toContain("PayloadNotStorable")
          expect.soft(text, name).toContain(`["value"]${path}`)
        }
      })
  )
})

describe.each(["input", "signal", "reply", "branch", "store"])("unstorable values (part of the run: %s)", (where) => {
  it.live.each<unknown>([z.unknown(), Schema.Any])(
    "storing an object with private fields fails with an error that names the object's class and property path (example number: %#)",
    (given) => {
      // The cast is sound because both schemas accept any value.
      const schema = given as Schema.Unknown
      const valueAt = (here: string) => ({ total: here === where ? new Money(500) : 500 })
      const W = Workflow.durable("W", { timeout: Infinity })
        .store({ kept: schema })
        .signal("Go", schema, { reply: schema })
        .state("Wait", schema, ["Split"])
        .state("Split", Schema.Void, ["Done"])
        .exit("Done")
        .start("Wait")
      const w = W.implement({
        Wait: W.wait("Wait", { Go: ({ to }) => to.Split().reply(valueAt("reply")) }),
        Split: W.split("Split", {
          one: ({ store }) => Effect.as(store.set("kept", valueAt("store")), valueAt("branch"))
        })
          .journal({ one: schema })
          .join(Join.all, ({ to }) => to.Done())
      })
      return Effect.gen(function* () {
        const id = yield* Durable.start(W, valueAt("input"))
        yield* Effect.catchTag(
          Durable.signal(W, id, { signal: "Go", payload: valueAt("signal") }),
          "NotWaiting",
          () => Effect.void
        )
        return yield* Durable.wait(W, id, { unlessBlocked: true })
      }).pipe(
        Effect.timeout("20 seconds"),
        Effect.exit,
        Effect.map((exit) => expect(String(exit)).toMatch(/the class Money[\s\S]*\["total"\]/)),
        Effect.provide(Layer.provide(Durable.layer(w), MemoryJournal.layer))
      )
    }
  )
})

const codecOf = (schema: StandardSchema | Schema.Top) =>
  textCodec(
    Workflow.durable("W", { timeout: Infinity })
      .state("A", schema as StandardSchema, ["B"])
      .exit("B")
      .start("A")
      .payload("A")
  )

type Row = readonly [name: string, schema: StandardSchema | Schema.Top, value: unknown]

class Note extends Schema.Class<Note>("Note")({ about: Schema.Any }) {}
class Cat extends Schema.Class<Cat>("Cat")({ name: Schema.String }) {}
class Dog extends Schema.Class<Dog>("Dog")({ name: Schema.String }) {}

class Stopwatch {
  readonly began: number
  constructor(began: number) {
    this.began = began
  }
  get elapsed() {
    return process.hrtime.bigint()
  }
}

describe("encoding a value for the journal", () => {
  const money = (cents: (money: Money) => number) =>
    z.codec(z.int(), z.instanceof(Price), { decode: (cents) => new Price(cents), encode: cents })
  const Tree: Schema.Codec<unknown> = Schema.Union([Schema.Array(Schema.suspend(() => Tree)), Long, Short])

  it.each<Row>([
    ["a class by a codec", money((money) => money.cents()), new Price(500)],
    [
      "a class with a getter that changes",
      z.object({ began: z.int() }).transform(({ began }) => new Stopwatch(began)),
      new Stopwatch(1)
    ],
    [
      "undefined in an optional property that also allows null",
      Schema.Struct({ a: Schema.optional(Schema.NullOr(Short)) }),
      { a: undefined }
    ],
    ["null in an optional property", Schema.Struct({ a: Schema.optional(Schema.NullOr(Short)) }), { a: null }],
    ["undefined in an optional Any", Schema.Struct({ a: Schema.optional(Schema.Any) }), { a: undefined }],
    ["NaN as a number of Effect", Schema.Number, Number.NaN],
    ["a union in which the longer member is first", Tree, [[{ id: 1, cents: 2 }], { id: 1 }]],
    ["a union of a literal and a string", Schema.Union([Schema.Literal("a"), Schema.String]), "a"],
    ["a class of Effect", Schema.Option(Note), Option.some(new Note({ about: [1] }))]
  ])("a storable value is read back unchanged (kind of value: %s)", (_, schema, value) => {
    const { decode, encode } = codecOf(schema)
    expect(decode(encode(value))).toEqual(value)
  })

  it.each<readonly [...Row, problem: string]>([
    ["a codec that loses a private field", money(() => 0), new Price(500), '["amount"]'],
    ["a strict object of Zod", z.strictObject({ id: z.int() }), { id: 1, more: 1 }, "more"],
    [
      "a strict object of Valibot",
      toStandardJsonSchema(v.strictObject({ id: v.number() })),
      { id: 1, more: 1 },
      "more"
    ],
    ["a strict object of ArkType", type({ "+": "reject", id: "number" }), { id: 1, more: 1 }, "more"],
    [
      "a class instance next to a Date",
      v.object({ at: valibotDate, sum: v.unknown() }),
      { at, sum: new Money(1) },
      '["sum"]'
    ],
    ["a class as any object of ArkType", type("object"), new Money(1), "the class Money"],
    ["a Date in a union with string", Schema.Union([Schema.String, Schema.Date]), at, "an earlier member"],
    ["digits in a union with bigint", Schema.Union([Schema.String, Schema.BigInt]), "12", "an earlier member"],
    ["classes without tags", Schema.Union([Cat, Dog]), new Dog({ name: "Rex" }), "an earlier member"],
    [
      "None in a union with null",
      Schema.Union([Schema.Null, Schema.OptionFromNullOr(Short)]),
      Option.none(),
      "an earlier member"
    ],
    ["a hole in a list", Schema.Any, new Array(1), '["0"]'],
    ["a key that fails a check", Schema.Record(Schema.NonEmptyString, Schema.Int), { "": 1 }, '[""]'],
    ["a Map in Json", Schema.Struct({ a: Schema.Json }), { a: new Map() }, '["a"]'],
    ["a Date in a struct without fields", Schema.Struct({}), { at }, '["at"]'],
    ["NaN in Any of a class", Schema.Option(Note), Option.some(new Note({ about: Number.NaN })), '["about"]'],
    ["undefined in a required Any", Schema.Struct({ a: Schema.Any }), { a: undefined }, '["a"]']
  ])(
    "encoding throws a helpful error if a value cannot be stored without changing it (value: %s)",
    (_, schema, value, problem) => {
      expect(() => codecOf(schema).encode(value)).toThrow(problem)
    }
  )

  const Counts = Schema.Record(Schema.String, Schema.Int)
  class Paid extends Schema.TaggedClass<Paid>()("Paid", { counts: Counts, note: Schema.optional(Schema.String) }) {}
  class Lost extends Schema.TaggedError<Lost>()("Lost", { at: Schema.Date }) {}

  it.effect.each<Schema.Codec<unknown, unknown>>([
    Schema.Struct({ a: Schema.optionalKey(Counts), b: Counts.pipe(Schema.withDecodingDefaultKey(Effect.succeed({}))) }),
    Schema.Struct({ a: Counts, b: Schema.optionalKey(Schema.Json) }).pipe(Schema.encodeKeys({ a: "c" })),
    Schema.Union([Paid, Lost, Schema.Null, Schema.Array(Counts)]),
    Schema.Union([Schema.Number, Schema.Literal("none"), Long, Counts]),
    Schema.Tuple([Schema.Redacted(Counts), Schema.optionalKey(Schema.Union([Long, Short]))]),
    Schema.fromJsonString(Schema.StructWithRest(Short, [Counts])),
    Schema.ReadonlyMap(Schema.String, Schema.OptionFromNullOr(Counts)),
    Schema.Record(Schema.FiniteFromString, Schema.Result(Schema.NullOr(Schema.Date), Schema.Duration))
  ])("a storable value is encoded to the same JSON as with Effect's codec (example number: %#)", (schema) =>
    Effect.map(Arbitrary.sampleEffect(Arbitrary.schema(schema), { count: 40, seed: 1 }), (values) => {
      const plain = Schema.encodeSync(Schema.toCodecJson(schema))
      expect(values.map((value) => codecOf(schema).encode(value))).toEqual(
        values.map((value) => JSON.stringify(plain(value)))
      )
    })
  )

  it.each(libraries.slice(0, 5))(
    "encoding drops a property that the schema does not declare (schema library: %s)",
    (_, schemaOf) => {
      const codec = codecOf(schemaOf("row"))
      const encoded = codec.encode({ value: { ...row, password: "secret" } })
      expect(encoded).not.toContain("secret")
      expect(codec.decode(encoded)).toEqual({ value: row })
    }
  )
})
