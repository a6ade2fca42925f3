/**
 * The HTTP API accepts the values that its OpenAPI document describes, and those that a schema deliberately converts. A
 * schema that coerces must not let other values through.
 */
import { expect, it } from "@effect/vitest"
import { type } from "arktype"
import { Effect, Layer } from "effect"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import type { StandardSchema } from "sluice/types"
import * as v from "valibot"
import { z } from "zod"
import { z as z3 } from "zod/v3"
import { send, served } from "./shop.ts"

const dates = ["2099-03-04T00:00:00Z", "2099-03-04T09:00:00.123+01:00"]
const noDates = [null, "04.03.2099", 0, true, ""]

/** The form that the manual recommends. */
const date = z.codec(z.iso.datetime({ offset: true }), z.date(), {
  decode: (text) => new Date(text),
  encode: (date) => date.toISOString()
})

const date3 = z3
  .string()
  .datetime({ offset: true })
  .transform((text) => new Date(text))

const recommended: ReadonlyArray<readonly [string, StandardSchema]> = [
  ["Zod", date],
  ["Zod 3", date3],
  ["Valibot", v.pipe(v.string(), v.isoTimestamp(), v.toDate())],
  ["ArkType", type("string.date.iso.parse")]
]

it.each(recommended)(
  "with the date schema that the manual recommends, a workflow's `decodeInput` accepts only ISO timestamps (schema library: %s)",
  (_, schema) => {
    const W = Workflow.durable("W", { timeout: Infinity }).state("A", schema, ["B"]).exit("B").start("A")
    const reads = (json: unknown) => Effect.runSync(Effect.isSuccess(W.decodeInput(json)))
    expect([dates.filter(reads), noDates.filter(reads)]).toEqual([dates, []])
  }
)

const inObject = (values: ReadonlyArray<unknown>) => values.map((a) => ({ a }))

it.live.each<readonly [string, StandardSchema, allowed: ReadonlyArray<unknown>, refused: ReadonlyArray<unknown>]>([
  ["the recommended date codec", z.object({ a: date }), inObject(dates), inObject(noDates)],
  [
    "a coerced date",
    z.object({ a: z.coerce.date() }),
    inObject([...dates, "2099-03-04t00:00:00z"]),
    inObject([...noDates, "2099-02-30T00:00:00Z", "2099-03-04T00:00:00"])
  ],
  [
    "a coerced date, given ambiguous and unambiguous formats",
    z.coerce.date(),
    [
      "2099-03-04",
      "2099-03-04T00:00Z",
      "2099-03-04T01:00:00.000+0100",
      "2099-03-04 01:00:00+01",
      "Wed, 04 Mar 2099 00:00:00 GMT",
      Date.UTC(2099, 2, 4)
    ],
    ["2099-02-30", "2099-03-04 01:00", "03/04/2099", "2", Date.UTC(2099, 2, 4) / 1000]
  ],
  [
    "a coerced number, given strings",
    z.coerce.number().int().optional(),
    ["2", "-2", " 02 ", "1e3"],
    [" ", "0x10", "1.5", "1,5"]
  ],
  ["a coerced string, given numbers or booleans", z.coerce.string(), [1, true], [[1]]],
  ["a coerced bigint, given numbers", z.coerce.bigint(), [12], [2 ** 60]],
  ["a coerced boolean, given form values", z.coerce.boolean(), ["true", "on", 1, 0], ["0", "no"]],
  ["a union of a coerced date and a string", z.union([z.coerce.date(), z.string()]), ["soon"], [0]],
  ["a coerced date at the top level", z.coerce.date(), dates, noDates],
  [
    "an array of nullable coerced dates",
    z.array(z.coerce.date().nullable()),
    [[null, dates[0]]],
    [[0], ["04.03.2099"]]
  ],
  [
    "an object with a coerced number",
    z.object({ a: z.coerce.number() }),
    [{ a: 1.5, more: 1 }],
    inObject([null, "", true, []])
  ],
  ["a record of coerced booleans", z.record(z.string(), z.coerce.boolean()), [{ a: false }], inObject(["false", null])],
  ["a coerced string", z.coerce.string(), ["a"], [null, {}]],
  ["a tuple with a coerced bigint", z.tuple([z.coerce.bigint()]), [["-12"]], [[""], [true], ["0x10"]]],
  ["an object with a Zod fallback", z.object({ a: z.int().min(1).catch(1) }), [{}, ...inObject([2, 0, 1.5, "2"])], [1]],
  [
    "an object with a Valibot fallback",
    v.object({ a: v.fallback(v.picklist(["x"]), "x") }),
    inObject(["x", "y", 1]),
    [1]
  ],
  ["a trimmed Zod string", z.string().trim().length(2), [" DE "], ["DEU"]],
  ["a trimmed Valibot string", v.pipe(v.string(), v.trim(), v.length(2)), [" DE "], ["DEU"]],
  ["a preprocessed string", z.preprocess((a) => String(a).toUpperCase(), z.enum(["EUR"])), ["eur"], ["usd"]],
  [
    "a preprocessed list beside a coerced number",
    z.object({
      a: z
        .preprocess((a) => [a ?? []].flat(), z.array(z.string()))
        .describe("Tags")
        .readonly()
        .nullable(),
      b: z.coerce.number()
    }),
    [{ b: 1 }, { a: "x", b: 1 }],
    [{ a: "x", b: "" }, { a: 1, b: 1 }, { a: "x" }]
  ],
  [
    "an object with defaults",
    z.object({ a: z.coerce.number().default(1), b: z.enum(["x"]).optional() }),
    [{}, { b: "x" }],
    [{ a: null }]
  ],
  ["a regular expression with flags", z.string().regex(/^a$/i), ["a", "A"], ["b"]],
  ["an optional string", z.string().optional(), [null, "a"], [1]]
])(
  "the start and signal endpoints accept values that match the schema, and reject the others with 400 (schema: %s)",
  ([, schema, allowed, refused]) => {
    const W = Workflow.durable("W", { timeout: Infinity })
      .signal("S", schema)
      .state("A", schema, ["B"])
      .exit("B")
      .start("A")
    const Api = HttpApi.make("Api").add(Http.group(W, { path: "/w", endpoints: ["start", "signalS"], showData: true }))
    const runs = Layer.provide(
      Durable.layer(W.implement({ A: W.wait("A", { S: ({ to }) => to.B() }) })),
      MemoryJournal.layer
    )
    const routes = HttpApiBuilder.layer(Api).pipe(Layer.provide(Http.layer(Api, W)), Layer.provide(runs))
    return Effect.gen(function* () {
      for (const [id, input] of [...allowed, ...refused].entries()) {
        const answers = [
          yield* send("POST", "/w", { input, id: `${id}` }),
          yield* send("POST", `/w/${id}/signals/S`, input)
        ]
        const status = allowed.includes(input) ? 202 : 400
        expect(answers, JSON.stringify(input)).toMatchObject([{ status }, { status }])
      }
    }).pipe(Effect.provide(served(routes)))
  }
)
