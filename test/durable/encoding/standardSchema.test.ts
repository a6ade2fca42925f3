/**
 * Tests storing values of Standard Schemas (Zod, Valibot, ArkType). Either a run reads the same value after a restart,
 * or the write is rejected.
 */
import { describe, expect, it } from "@effect/vitest"
import { type } from "arktype"
import { Effect, Layer } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { StandardSchema } from "sluice/types"
import * as v from "valibot"
import { vi } from "vitest"
import { z } from "zod"
import { z as z3 } from "zod/v3"
import { textCodec } from "../../../src/durable/encoding/codecs.ts"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { fingerprint } from "../../../src/durable/versions/fingerprint.ts"
import { memoryJournal, sqliteJournal } from "../kinds.ts"

const definitionOf = (schema: StandardSchema) =>
  Workflow.durable("W", { timeout: Infinity }).state("A", schema, ["B"]).exit("B").start("A")
const codecOf = (schema: StandardSchema) => textCodec(definitionOf(schema).payload("A"))

const at = new Date("2026-01-02T03:04:05.678Z")
const cents = z.codec(z.number(), z.number(), { decode: (n) => n * 100, encode: (n) => n / 100 })
const set = z.codec(z.array(z.string()), z.set(z.string()), {
  decode: (all) => new Set(all),
  encode: (all) => [...all]
})
const lossy = z.codec(z.array(z.string()), z.set(z.string()), { decode: (all) => new Set(all), encode: () => [] })
const renamed = ({ first_name }: { first_name?: string | undefined }) => (first_name ? { firstName: first_name } : {})

type Row = readonly [name: string, schema: StandardSchema, value: unknown]

describe("storing values with a Standard Schema", () => {
  it.each<Row>([
    ["a Date of Zod", z.object({ at: z.coerce.date() }), { at }],
    ["a Date of Valibot", v.pipe(v.string(), v.toDate()), at],
    ["a Date of ArkType", type({ at: "string.date.iso.parse" }), { at }],
    ["a bigint of Zod", z.coerce.bigint(), 2n ** 70n],
    ["a bigint of Valibot", v.pipe(v.string(), v.toBigint()), 2n ** 70n],
    ["a bigint of ArkType", type("string").pipe((text) => BigInt(text)), 2n ** 70n],
    ["a codec", cents, 250],
    ["a Set by a codec", set, new Set(["a", "b"])],
    ["undefined", z.string().optional(), undefined],
    ["null", v.nullish(v.string()), null],
    ["an undefined property", z.object({ a: z.string().optional() }), { a: undefined }],
    ["a value in place of a default", type({ n: "number = 1" }), { n: 2 }],
    ["undeclared properties that the schema keeps", type({ a: "string" }), { a: "a", b: 1 }]
  ])("a supported value is read back unchanged (kind of value: %s)", (_, schema, value) => {
    const { decode, encode } = codecOf(schema)
    expect(decode(encode(value))).toEqual(value)
  })

  it.each<Row>([
    ["a transform of Zod", z.number().transform((n) => n * 100), 5],
    ["a transform of Valibot", v.pipe(v.number(), v.transform(Math.round)), 1.5],
    ["a transform of ArkType", type("string.trim"), " a "],
    ["a string that the schema trims", z.string().trim(), " a "],
    ["a codec that loses items", lossy, new Set(["a"])],
    ["a Date in any value", z.object({ a: z.unknown() }), { a: at }],
    ["a Map in any value", v.unknown(), new Map([[1, 2]])],
    ["a function in any value", z.unknown(), { f: () => 1 }],
    ["NaN", type("unknown"), Number.NaN],
    ["Infinity", v.nullable(v.number()), Number.POSITIVE_INFINITY],
    ["a fallback", z.number().catch(0), Number.NaN],
    ["undefined where null is also allowed", z.string().nullish(), undefined],
    ["undefined in a list", v.array(v.nullish(v.string())), [undefined]],
    ["a missing value with a default", z.object({ a: z.string().default("x").optional() }), {}]
  ])(
    "encoding throws if the value would be read back differently (source of the difference: %s)",
    (_, schema, value) => {
      expect(() => codecOf(schema).encode(value)).toThrow("would read the stored value as another one")
    }
  )

  it.each<Row>([
    ["Zod", z.object({ first_name: z.string().optional() }).transform(renamed), { firstName: "Ada" }],
    ["Valibot", v.pipe(v.object({ first_name: v.optional(v.string()) }), v.transform(renamed)), { firstName: "Ada" }],
    ["ArkType", type({ "+": "delete", "first_name?": "string" }).pipe(renamed), { firstName: "Ada" }]
  ])("encoding throws if the schema's transform would lose a property (library: %s)", (_, schema, value) => {
    expect(() => codecOf(schema).encode(value)).toThrow(/would drop this property[\s\S]*firstName/)
  })

  it("properties that a Zod schema does not declare are not stored", () => {
    expect(codecOf(z.object({ a: z.string() })).encode({ a: "a", b: 1 })).toBe('{"a":"a"}')
  })

  const [short, long] = [z.object({ id: z.int() }), z.object({ id: z.int(), cents: z.int() })]
  const paid = { id: 1, cents: 500 }
  const tree: z.ZodType = z.object({ leaf: z.union([short, long]), children: z.array(z.lazy(() => tree)) })

  // For example, a union drops a property if an earlier member matches the value but lacks that property.
  it.each<Row>([
    ["a union", z.union([short, long]), paid],
    ["a union in a tuple", z.object({ a: z.tuple([z.union([short, long]).nullable()]) }), { a: [paid] }],
    ["a union of lists", z.union([z.array(short), z.array(long)]), [paid]],
    ["a union with a record", z.union([short, z.record(z.string(), z.int())]), paid],
    ["a schema that contains itself", tree, { leaf: { id: 1 }, children: [{ leaf: paid, children: [] }] }],
    [
      "a codec",
      z.codec(z.int(), long.partial({ cents: true }), { decode: (id) => ({ id }), encode: ({ id }) => id }),
      paid
    ]
  ])(
    "encoding throws if a Zod schema would lose a property that the schema itself declares (schema: %s)",
    (_, schema, value) => {
      expect(() => codecOf(schema).encode(value)).toThrow(/would drop this property[\s\S]*cents/)
    }
  )

  const tagged = z.discriminatedUnion("is", [
    short.extend({ is: z.literal("free") }),
    long.extend({ is: z.literal("paid") })
  ])

  it.each<Row>([
    ["declared by no member of a union", z.union([long, short]), { ...paid, extra: 1 }],
    ["declared by a union member with another tag", tagged, { ...paid, is: "free" }],
    ["within a list", z.array(short.nullable()), [paid]],
    ["within a record", z.record(z.string(), short), { a: paid }],
    ["within an intersection", short.and(long), { ...paid, extra: 1 }],
    ["within a recursive schema", tree, { leaf: { id: 1 }, children: [{ leaf: { id: 1, extra: 1 }, children: [] }] }]
  ])(
    "encoding drops the same undeclared properties as Zod's `parse` does (kind of property: %s)",
    (_, schema, value) => {
      expect(JSON.parse(codecOf(schema).encode(value))).toEqual((schema as z.ZodType).parse(value))
    }
  )

  it.each<Row>([
    ["JSON has `null` in place of `undefined`", z.string().nullish(), undefined],
    ["it has a default for this missing value", z.object({ a: z.string().default("x") }), {}],
    ["it has a default for this missing value", z.object({ a: z.string().nullable().default(null) }), {}],
    ["it has a default for this missing value", z.string().default("x"), undefined],
    ["JSON has no NaN", z.unknown(), Number.NaN],
    ["declare a type that it reads from JSON", z.unknown(), at]
  ])("an encoding error explains why the value cannot be stored (expected explanation: %s)", (cause, schema, value) => {
    expect(() => codecOf(schema).encode(value)).toThrow(cause)
  })

  const down = () => Promise.reject(new Error("down"))
  const refined = z3.string().refine(down)
  const throwing = z3.string().refine((text) => JSON.parse(text))

  it("decoding throws if a Zod 3 schema has an asynchronous `preprocess`", () => {
    expect(() => codecOf(z3.preprocess(down, z3.string())).decodeStrict('"a"')).toThrow("received promise")
  })

  it("a Zod 3 schema stays usable after one of its refinements returns a Promise", () => {
    const { decodeStrict: admit } = codecOf(
      z3.object({ a: z3.string().refine((a) => (a === "ask" ? down() : a === "ok"), "not ok") })
    )
    expect(() => admit('{"a":"ask"}')).toThrow("The schema is asynchronous")
    expect(() => admit('{"a":"no"}')).toThrow("not ok")
    expect(admit('{"a":"ok"}')).toEqual({ a: "ok" })
  })

  // Sluice validates with a modified copy of a Zod 3 schema only if the schema has refinements or transforms.
  it("decoding uses a recursive Zod 3 schema directly if the schema has no refinements or transforms", () => {
    const tree: z3.ZodTypeAny = z3.lazy(() => z3.object({ children: tree.array() }))
    const { decodeStrict: admit } = codecOf(tree)
    const parse = vi.spyOn(tree, "_parse")
    admit('{"children":[{"children":[]}]}')
    expect(parse).toHaveBeenCalled()
  })

  it("decoding uses a wrapper's own `validate` function rather than that of the Zod 3 schema it wraps", () => {
    const wrapper = { ...refined, "~standard": z3.string()["~standard"] }
    expect(codecOf(wrapper).decodeStrict('"a"')).toBe("a")
  })

  // There must be no unhandled rejection either. Vitest fails if there is one.
  it.each<Row>([
    ["Zod", z.object({ a: z.string().refine(() => Promise.reject(new Error("down"))) }), { a: "a" }],
    [
      "Valibot",
      v.pipeAsync(
        v.string(),
        v.checkAsync(() => Promise.reject(new Error("down")))
      ),
      "a"
    ],
    ["refinements of Zod 3", z3.object({ a: refined, b: refined.array() }), { a: "a", b: ["b"] }],
    ["a transform of Zod 3", z3.record(z3.string().transform(down)), { a: "a" }],
    ["a lazy union of Zod 3", z3.lazy(() => z3.number().or(z3.string().superRefine(down))), "a"],
    ["`custom` of Zod 3", z3.string().pipe(z3.custom(down)), "a"],
    ["two throws in Zod 3", z3.object({ a: throwing, b: throwing }), { a: "a", b: "b" }],
    ["a throw", type("string").narrow((text) => JSON.parse(text)), "a"]
  ])("validation fails with a clear error if the schema is asynchronous or throws (schema: %s)", (_, schema, value) => {
    const { decodeStrict: admit, encode } = codecOf(schema)
    expect(() => encode(value)).toThrow("The schema is asynchronous, or has thrown: do such checks in a state")
    expect(() => admit(JSON.stringify(value))).toThrow("The schema is asynchronous")
  })
})

describe("Standard Schemas in an in-memory workflow", () => {
  it.effect("`decodeInput` applies the input schema's transform, even if the transform cannot be reversed", () =>
    Effect.gen(function* () {
      expect(yield* definitionOf(z.string().transform((text) => text.length)).decodeInput("abc")).toBe(3)
    })
  )

  it.effect("with `check: true`, a payload that does not match its schema causes an `InvalidPayload` defect", () =>
    Effect.gen(function* () {
      const W = Workflow.define("W")
        .state("A", z.int(), ["B"])
        .exit("B", v.object({ n: v.pipe(v.number(), v.minValue(1)) }))
        .start("A")
      const w = W.implement({ A: ({ payload, to }) => to.B({ n: payload }) }, { check: true })
      expect(yield* w.run(1)).toMatchObject({ payload: { n: 1 } })
      expect(yield* Effect.catchDefect(w.run(0), Effect.succeed)).toMatchObject({
        _tag: "InvalidPayload",
        issue: expect.stringContaining('["n"]')
      })
    })
  )
})

describe("definition fingerprints with Zod schemas", () => {
  const of = (schema: StandardSchema) => fingerprint(definitionOf(schema).graph).places.A

  it("a fingerprint does not depend on a default value that a function computes", () => {
    const make = (id: string) => z.object({ id: z.string().default(() => id) })
    expect(of(make("1"))).toEqual(of(make("2")))
  })

  it("the fingerprint depends on a recursive schema's fields, but not on the schema's id", () => {
    const tree = (leaf: z.ZodType, id: string) => {
      const node: z.ZodType = z.object({ leaf, children: z.array(z.lazy(() => node)) }).meta({ id })
      return z.object({ node })
    }
    expect(of(tree(z.string(), "A"))).toEqual(of(tree(z.string(), "B")))
    expect(of(tree(z.string(), "C"))).not.toEqual(of(tree(z.number(), "D")))
  })
})

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .tag("shop", z.int())
  .store({ total: cents, seen: set }, { total: 0 })
  .signal("Approval", type({ at: "string.date.iso.parse" }), { reply: z.coerce.bigint() })
  .events({ Progress: { payload: v.number(), keep: true } })

  .places({
    Price: { payload: z.object({ shop: z.int(), price: cents }), to: { Approve: true } },
    Approve: { payload: v.pipe(v.string(), v.toDate()), to: { Close: true } },
    Close: { payload: z.array(z.coerce.date()), to: { Done: true } },
    Done: { payload: z.object({ dates: z.array(z.coerce.date()), total: cents }) }
  })
  .start("Price") {}

const order = Order.implement({
  Price: Order.split("Price", {
    at: ({ emit, payload, store }) => Effect.as(Effect.all([store.set("total", payload.price), emit.Progress(1)]), at)
  })
    .journal({ at: z.coerce.date() })
    .join(Join.all, ({ results, to }) => to.Approve(results.at)),
  Approve: Order.wait("Approve", {
    Approval: ({ payload, signal, to }) => to.Close([payload, signal.at]).reply(7n)
  }),
  Close: ({ payload, store, to }) => Effect.map(store.get("total"), (total) => to.Done({ dates: payload, total }))
})

it.live.each([
  ["memory", memoryJournal],
  ["SQLite", sqliteJournal]
] as const)(
  "a run keeps Dates, bigints and values transformed by a schema across a worker restart (journal: %s)",
  ([, kind]) =>
    Effect.gen(function* () {
      const layer = Durable.layer(order, { tags: ({ input }) => ({ shop: input.shop }) })
      const process = Effect.provide(Layer.provide(layer, Layer.effect(Journal, yield* kind)), { local: true })
      for (const [id, price] of [
        ["paid", 250],
        ["free", 0]
      ] as const)
        yield* Durable.start(Order, { shop: 5, price }, { id }).pipe(
          Effect.andThen(Durable.wait(Order, id, { until: "Approve" })),
          process
        )
      const approve = (id: string) => Durable.signal(Order, id, { signal: "Approval", payload: { at } })
      yield* Effect.gen(function* () {
        expect(yield* approve("paid")).toBe(7n)
        expect(yield* Durable.wait(Order, "paid")).toEqual({ _tag: "Done", payload: { dates: [at, at], total: 250 } })
        yield* approve("free")
        expect(yield* Durable.wait(Order, "free")).toMatchObject({ payload: { total: 0 } })
        expect(yield* Durable.list(Order, { tags: { shop: 5 } })).toMatchObject([
          { events: { Progress: 1 } },
          { events: { Progress: 1 } }
        ])
      }).pipe(process)
    })
)
