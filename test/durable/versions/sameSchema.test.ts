/**
 * Changing a schema's annotations does not count as changing the definition, even if the stored fingerprint includes
 * them.
 */
import { expect, it } from "@effect/vitest"
import { toStandardJsonSchema } from "@valibot/to-json-schema"
import { type } from "arktype"
import { Schema } from "effect"
import { Workflow } from "sluice"
import type { StandardSchema } from "sluice/types"
import * as v from "valibot"
import { z } from "zod"
import { describeChanges, fingerprint } from "../../../src/durable/versions/fingerprint.ts"

type Given = StandardSchema | Schema.Top

const storedOf = (given: Given) => {
  const schema = given as StandardSchema
  const definition = Workflow.define("W").signal("S", schema).store({ schema }).failure(schema)
  return JSON.parse(JSON.stringify(fingerprint(definition.state("A", schema, ["B"]).exit("B").start("A").graph)))
}

const changesOf = (before: Given, now: Given) => describeChanges(storedOf(before), storedOf(now))

const annotations = { description: "d", title: "t", examples: [] }
const annotated = <S extends Schema.Top>(schema: S) => schema.annotate(annotations) as Schema.Top
const { Int, Literal, NullOr, Struct, Union } = Schema

const tree = (identifier: string, leaf: Schema.Top): Schema.Top => {
  const node: Schema.Top = Struct({ leaf, children: Schema.Array(Schema.suspend(() => node)) }).annotate({ identifier })
  return node
}

it.each<readonly [string, Given, Given]>([
  [
    "Zod",
    z.object({ a: z.int() }).describe("one"),
    z.object({ a: z.int().meta({ ...annotations, id: "A", unit: "cent" }) })
  ],
  [
    "Valibot",
    toStandardJsonSchema(v.object({ a: v.string() })),
    toStandardJsonSchema(v.object({ a: v.pipe(v.string(), v.description("d"), v.title("t")) }))
  ],
  ["ArkType", type({ a: "string" }), type({ a: type("string").describe("d") })],
  ["a property of Effect", Struct({ a: Int }), annotated(Struct({ a: annotated(Int).annotateKey(annotations) }))],
  [
    "a check",
    Schema.String.check(Schema.isMinLength(1)),
    Schema.String.annotate(annotations).check(Schema.isMinLength(1, annotations))
  ],
  ["a literal", Schema.Literals(["a", "b"]), Union([annotated(Literal("a")), Literal("b")])],
  [
    "a union in a union",
    Struct({ a: Schema.optional(NullOr(Int)) }),
    Struct({ a: Schema.optional(annotated(NullOr(Int))) })
  ],
  ["literals in a union", NullOr(Schema.Literals(["a", "b"])), NullOr(annotated(Schema.Literals(["a", "b"])))],
  [
    "a literal beside other members",
    NullOr(Schema.Literals(["a", "b"])),
    NullOr(Union([annotated(Literal("a")), Literal("b")]))
  ],
  ["an identifier", Struct({ a: Int }), Struct({ a: Int.annotate({ identifier: "a/b c" }) })],
  ["a schema that contains itself", tree("One", Int), tree("Other", annotated(Int))]
])(
  "changing a schema's annotations does not count as changing the workflow's definition (annotated schema: %s)",
  (_, before, now) => {
    expect([changesOf(before, now), changesOf(now, before)]).toEqual([[], []])
  }
)

it.each<readonly [string, Given, Given]>([
  ["a property named as an annotation", z.object({ description: z.string() }), z.object({ description: z.int() })],
  ["a new property", z.object({}), z.object({ title: z.string().optional() })],
  ["a limit", z.string().describe("d"), z.string().max(3).describe("d")],
  [
    "a second limit",
    Schema.String.check(Schema.isPattern(/a/u)),
    Schema.String.check(Schema.isPattern(/a/u), Schema.isPattern(/b/u))
  ],
  ["a literal", Schema.Literals(["a", "b"]), Union([annotated(Literal("a")), Literal("c")])],
  ["a schema that contains itself", tree("One", Int), tree("One", Schema.String)]
])("`describeChanges` lists a changed schema once for each place that uses it (changed: %s)", (_, before, now) => {
  expect(changesOf(before, now)).toHaveLength(4)
})
