/** What a person types into the CLI or the dashboard reaches the run as it was meant, or is rejected with its cause. */
import { toStandardJsonSchema } from "@valibot/to-json-schema"
import { type } from "arktype"
import { DateTime, Result, Schema, SchemaTransformation } from "effect"
import * as v from "valibot"
import { describe, expect, it } from "vitest"
import * as z from "zod"
import * as zm from "zod/mini"
import { z as z3 } from "zod/v3"
import { toEffectSchema } from "../../../src/core/graph/standardSchema/convert.ts"
import { decodeTypedInput } from "../../../src/operate/input/typedInput.ts"
import { type Objection, serveProbe, storedSchemas } from "../interfaces.ts"

const expectAll = (objections: Readonly<Record<string, Objection>>, message: string | undefined) => {
  for (const [name, objection] of Object.entries(objections))
    expect(objection, name).toEqual(message === undefined ? undefined : expect.stringContaining(message))
}

// The cast is safe because `toEffectSchema` converts every Standard Schema.
const decode = (schema: unknown, json: unknown, previous?: unknown) =>
  decodeTypedInput(toEffectSchema(schema) as Schema.Top, json, previous)

const objectionTo = (schema: unknown, json: unknown, previous?: unknown): Objection =>
  Result.getOrUndefined(Result.flip(decode(schema, json, previous)))?.message

describe("undeclared keys", () => {
  const line = { sku: "lamp" }
  const payout = { cents: 9, lines: [line] }
  const valibot = v.object({
    cents: v.number(),
    dryRun: v.optional(v.boolean()),
    lines: v.array(v.object({ sku: v.string() }))
  })

  it.each<readonly [string, unknown]>([
    [
      "Effect",
      Schema.Struct({
        cents: Schema.Int,
        dryRun: Schema.optional(Schema.Boolean),
        lines: Schema.Array(Schema.Struct({ sku: Schema.String }))
      })
    ],
    [
      "Zod",
      z.object({ cents: z.int(), dryRun: z.boolean().optional(), lines: z.array(z.object({ sku: z.string() })) })
    ],
    [
      "Zod 3",
      z3.object({
        cents: z3.number(),
        dryRun: z3.boolean().optional(),
        lines: z3.array(z3.object({ sku: z3.string() }))
      })
    ],
    ["Valibot", valibot],
    ["Valibot with a JSON Schema", toStandardJsonSchema(valibot)],
    ["ArkType", type({ cents: "number", "dryRun?": "boolean", lines: type({ sku: "string" }).array() })]
  ])("every command and form rejects a misspelt key at any depth, and names it (%s)", async (_, schema) => {
    await using probe = await serveProbe(schema, payout)
    const type = async (json: Record<string, unknown>) => ({
      ...(await probe.type(json)),
      "runs signal": await probe.cli("signal", probe.waiting, "Send", JSON.stringify(json))
    })
    expectAll(await type({ ...payout, dryRun: true }), undefined)
    expectAll(await type({ ...payout, dryrun: true }), "dryrun")
    expectAll(await type({ ...payout, lines: [line, { ...line, colour: "red" }] }), "colour")
    for (const stored of await storedSchemas(schema))
      expect(objectionTo(stored, { ...payout, dryrun: 1 })).toContain("dryrun")
  })

  it("over HTTP and in code, a schema that drops undeclared keys still accepts them", async () => {
    await using probe = await serveProbe(z.object({ cents: z.int() }), { cents: 9 })
    expectAll(await probe.send('{"cents":9,"livemode":true}'), undefined)
    const id = await probe.runs.start({ cents: 9, livemode: true })
    expect(await probe.runs.get(id)).toHaveProperty("input", { cents: 9 })
  })

  const A = z.object({ a: z.int() })
  const Tree: z.ZodType = z.object({ a: z.int(), kids: z.lazy(() => z.array(Tree)).optional() })
  class Money extends Schema.Class<Money>("Money")({ a: Schema.Int }) {}

  it.each<readonly [string, unknown, unknown]>([
    ["a record of objects", z.record(z.string(), A), { first: { a: 1 }, second: { a: 1, typo: 1 } }],
    ["a union", z.union([A, z.object({ b: z.int(), typo: z.int() })]), { a: 1, typo: 1 }],
    ["an object inside a loose one", z.looseObject({ inner: A }), { typo: 1, inner: { a: 1, typo: 1 } }],
    ["a recursive object", Tree, { a: 1, kids: [{ a: 2, kids: [{ a: 3, typo: null }] }] }],
    [
      "an object with a computed default",
      A.extend({ id: z.string().default(() => crypto.randomUUID()) }),
      { a: 1, typo: 1 }
    ],
    ["a preprocessor that copies", z.preprocess((json) => ({ ...Object(json) }), A), { a: 1, typo: 1 }],
    ["a codec", z.codec(A, z.int(), { decode: ({ a }) => a, encode: (a) => ({ a }) }), { a: 1, typo: 1 }],
    ["`zod/mini`", zm.object({ a: zm.int() }), { a: 1, typo: 1 }],
    ["a class", Money, { a: 1, typo: 1 }],
    ["an `Option`", Schema.OptionFromNullOr(Money), { a: 1, typo: 1 }]
  ])("a dropped key is found in %s", (_, schema, json) => {
    expect(objectionTo(schema, json)).toContain('["typo"]')
  })

  const renameZip = (json: unknown) => ("zip" in Object(json) ? { a: Object(json).zip } : json)

  it.each<readonly [string, unknown, unknown]>([
    ["a preprocessor renames", z.preprocess(renameZip, A), { zip: 1 }],
    [
      "a transform leaves out",
      z.object({ a: z.int(), again: z.int().optional() }).transform(({ a }) => ({ a })),
      { a: 1, again: 1 }
    ],
    [
      "a transform reads as missing",
      z.object({
        a: z
          .int()
          .nullish()
          .transform((a) => a ?? undefined)
      }),
      { a: null }
    ],
    ["a transform removes from a list", z.array(z.int()).transform((all) => [...new Set(all)]), [1, 1]],
    ["ArkType's index signature allows", type({ a: "number", "[string]": "unknown" }), { a: 1, more: 1 }]
  ])("a key that %s is accepted", (_, schema, json) => {
    expect(objectionTo(schema, json)).toBeUndefined()
  })

  it("an undeclared key that the run already has survives an edit", () => {
    expect(decode(type({ a: "number" }), { a: 2, more: 1 }, { a: 1, more: 1 })).toEqual(
      Result.succeed({ a: 2, more: 1 })
    )
  })

  it.each<readonly [string, unknown]>([
    ["`z.looseObject`", z.looseObject({ a: z.int() })],
    ["`catchall`", A.catchall(z.int())],
    ["a record", z.record(z.string(), z.int())],
    ["`unknown`", z.unknown()],
    ["an intersection", A.describe("A").and(z.object({ more: z.int() }).describe("More"))],
    ["Zod 3's `passthrough`", z3.object({ a: z3.number() }).passthrough()],
    ["Zod 3's intersection", z3.object({ a: z3.number() }).and(z3.object({ more: z3.number() }))],
    ["Zod 3's record", z3.record(z3.number())],
    ["a plain Valibot `looseObject`", v.looseObject({ a: v.number() })],
    ["Valibot's `looseObject`", toStandardJsonSchema(v.looseObject({ a: v.number() }))],
    [
      "a struct with a rest",
      Schema.StructWithRest(Schema.Struct({ a: Schema.Int }), [Schema.Record(Schema.String, Schema.Unknown)])
    ]
  ])("%s keeps its other keys, also as a stored schema", async (_, schema) => {
    const json = { a: 1, more: 2 }
    for (const form of [schema, ...(await storedSchemas(schema))])
      expect(decode(form, json)).toEqual(Result.succeed(json))
  })

  it("a stored schema still reads the undeclared keys of a stored value", async () => {
    const [stored] = await storedSchemas(type({ a: "number" }))
    expect(Schema.decodeUnknownSync(stored as Schema.Codec<unknown>)({ a: 1, more: 2 })).toEqual({ a: 1, more: 2 })
  })
})

describe("dates", () => {
  const guesses = ["04.03.2027", "2027-02-31", "4 March", "2027-03-04T09:00:00", "2027-03-04T24:30Z"]
  const message = "a date and a time with a zone"

  it.each<readonly [string, unknown, unknown]>([
    ["Date", Schema.Struct({ due: Schema.Array(Schema.Date) }), { due: [] }],
    ["DateTimeUtc", Schema.Struct({ due: Schema.Array(Schema.DateTimeUtc) }), { due: [] }],
    ["z.coerce.date", z.object({ due: z.array(z.coerce.date()) }), { due: [] }],
    ["z.coerce.date of Zod 3", z3.object({ due: z3.array(z3.coerce.date()) }), { due: [] }],
    ["z.coerce.date of zod/mini", zm.object({ due: zm.array(zm.union([zm.null(), zm.coerce.date()])) }), { due: [] }],
    ["v.toDate", v.object({ due: v.array(v.pipe(v.string(), v.toDate())) }), { due: [] }]
  ])("every interface rejects a date that `%s` would guess", async (_, schema, valid) => {
    await using probe = await serveProbe(schema, valid)
    const enter = async (due: string) => {
      const json = { due: ["2027-03-04", due] }
      const text = JSON.stringify(json)
      const [place] = await storedSchemas(schema)
      return {
        ...(await probe.type(json)),
        ...(await probe.send(text)),
        "runs signal": await probe.cli("signal", probe.waiting, "Send", text),
        "start by signal": await probe.startBySignal(text, valid),
        "retry form without a module": objectionTo(place, json)
      }
    }
    expectAll(await enter("2028-02-29T09:00:00+01:00"), undefined)
    for (const guess of guesses.slice(0, 2)) expectAll(await enter(guess), message)
  })

  class Debit extends Schema.Class<Debit>("Debit")({ due: Schema.Date }) {}
  const Chain: Schema.Codec<unknown, unknown> = Schema.Union([Schema.Date, Schema.Array(Schema.suspend(() => Chain))])

  it.each<readonly [string, Schema.Top, (date: string) => unknown]>([
    ["`DateFromString`", Schema.DateFromString, (date) => date],
    ["`DateTimeUtcFromString`", Schema.DateTimeUtcFromString, (date) => date],
    ["`DateTimeUtcFromDate`", Schema.DateTimeUtcFromDate, (date) => date],
    ["`DateTimeZoned`", Schema.DateTimeZoned, (date) => `${date}[Europe/Berlin]`],
    ["a refined date", Schema.Date.check(Schema.isGreaterThanDate(new Date(0))), (date) => date],
    ["a class", Debit, (due) => ({ due })],
    ["an optional field", Schema.Struct({ due: Schema.optional(Schema.NullOr(Schema.Date)) }), (due) => ({ due })],
    ["an `Option`", Schema.Option(Schema.Date), (value) => ({ _tag: "Some", value })],
    ["a map", Schema.ReadonlyMap(Schema.String, Schema.DateTimeUtc), (date) => [["due", date]]],
    ["a recursive schema", Chain, (date) => [[[date]]]]
  ])("the check reaches %s", (_, schema, wrap) => {
    expect(objectionTo(schema, wrap("2027-03-04T09:00:00+01:00"))).toBeUndefined()
    for (const guess of guesses) expect(objectionTo(schema, wrap(guess)), guess).toContain(message)
  })

  it.each([
    ["2027-03-04", "2027-03-04T00:00:00.000Z"],
    ["2027-03-04T09:00+01:00", "2027-03-04T08:00:00.000Z"],
    ["2027-03-04 09:00:00+01", "2027-03-04T08:00:00.000Z"],
    ["2027-03-04T09:00:00.000000Z", "2027-03-04T09:00:00.000Z"],
    ["+275760-09-13T00:00:00.000Z", "+275760-09-13T00:00:00.000Z"]
  ])("%s is read as %s", (typed, instant) => {
    expect(decode(Schema.Date, typed)).toEqual(Result.succeed(new Date(instant)))
    expect(decode(Schema.DateTimeUtc, typed)).toEqual(Result.succeed(DateTime.makeUnsafe(instant)))
  })

  const toIso = (text: unknown) => String(text).split(".").reverse().join("-")

  it.each<readonly [string, unknown, unknown]>([
    ["a preprocessor converts", z3.preprocess(toIso, z3.coerce.date()), "04.03.2027"],
    ["a transform converts", z3.string().transform(toIso).pipe(z3.coerce.date()), "04.03.2027"],
    ["is a literal of the union", z3.union([z3.literal("never"), z3.coerce.date()]), "never"],
    [
      "belongs to another member of the union",
      z3.discriminatedUnion("is", [
        z3.object({ is: z3.literal("date"), due: z3.coerce.date() }),
        z3.object({ is: z3.literal("note"), due: z3.string() })
      ]),
      { is: "note", due: "04.03.2027" }
    ]
  ])("without a JSON Schema, a string that %s is accepted", async (_, schema, json) => {
    for (const form of [schema, ...(await storedSchemas(schema))]) expect(objectionTo(form, json)).toBeUndefined()
  })

  it("a user's own codec decides which dates it reads", () => {
    const German = Schema.String.pipe(
      Schema.decodeTo(
        Schema.Date,
        SchemaTransformation.transform({
          decode: (text) => new Date(text.split(".").reverse().join("-")),
          encode: (date) => date.toJSON().slice(0, 10).split("-").reverse().join(".")
        })
      )
    )
    expect(decode(German, "04.03.2027")).toEqual(Result.succeed(new Date("2027-03-04")))
  })
})

it("tags are as strict as payloads, in `runs start` and in a filter", async () => {
  await using probe = await serveProbe(Schema.Int, 1)
  const start = (tags: object) => probe.cli("start", "probe.mjs", "--input", "1", "--tags", JSON.stringify(tags))
  expect(await start({ day: "2027-03-04", customer: "ada", costumer: "bob" })).toContain("costumer")
  expect(await start({ day: "04.03.2027", customer: "ada" })).toContain("Tag 'day'")
  expect((await probe.request("/api?tag.day=04.03.2027")).status).toBe(400)
  expect(await (await probe.request("/api?tag.day=1970-01-01")).json()).toMatchObject({ runs: [{ id: probe.waiting }] })
})
