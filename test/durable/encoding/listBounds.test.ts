/** Tests which schemas allow items appended to a list to be validated without reading the rest of the list. */
import { toStandardJsonSchema } from "@valibot/to-json-schema"
import { type } from "arktype"
import { Schema } from "effect"
import * as v from "valibot"
import { expect, it } from "vitest"
import { z } from "zod"
import * as mini from "zod/mini"
import { z as z3 } from "zod/v3"
import { toEffectSchema } from "../../../src/core/graph/standardSchema/convert.ts"
import { listBoundsOf } from "../../../src/durable/encoding/lists/listBounds.ts"
import { untyped } from "../../support/loose.ts"

const bounds = (schema: unknown) => listBoundsOf(untyped(toEffectSchema(schema)))
const texts = Schema.Array(Schema.String)
const items = v.array(v.pipe(v.string(), v.maxLength(3), v.trim()))
const yes = () => true
const lastTwo = (list: Array<string>) => list.slice(-2)

it.each(
  Object.entries<unknown>({
    Effect: texts,
    "Effect, mutable": Schema.mutable(texts),
    Zod: z.array(z.string().max(3).refine(yes)).readonly().default([]),
    "Zod 3": z3.array(z3.string()).optional(),
    Valibot: v.optional(items),
    "Valibot, wrapped": toStandardJsonSchema(items),
    ArkType: type({ at: "string.date.iso.parse" }).array()
  })
)(
  "`listBoundsOf` returns 0 and infinity for an array schema with no length limits (schema library: %s)",
  (_, schema) => {
    expect(bounds(schema)).toEqual({ min: 0, max: Number.POSITIVE_INFINITY })
  }
)

it.each(
  Object.entries<unknown>({
    Effect: texts.check(Schema.isMinLength(1), Schema.isMaxLength(50)),
    "Effect, not empty": Schema.NonEmptyArray(Schema.String).check(Schema.isBetweenLength(0, 50)),
    Zod: z.array(z.string()).min(1).max(50).max(60),
    "zod/mini": mini.array(mini.string()).check(mini.minLength(1), mini.maxLength(50)),
    "Zod 3": z3.array(z3.string()).min(1).max(50),
    Valibot: v.pipe(v.pipe(items, v.nonEmpty()), v.description("Lines"), v.maxLength(50)),
    "Valibot, wrapped": toStandardJsonSchema(v.pipe(items, v.minLength(1), v.maxLength(50))),
    ArkType: type("1 <= string[] <= 50")
  })
)("`listBoundsOf` reads the minimum and maximum length of an array schema (schema library: %s)", (_, schema) => {
  expect(bounds(schema)).toEqual({ min: 1, max: 50 })
})

it.each(
  Object.entries<unknown>({
    "Effect, unique": texts.check(Schema.isUnique()),
    "Effect, a refinement": texts.check(Schema.makeFilter(yes)),
    "Effect, a tuple with a rest": Schema.TupleWithRest(Schema.Tuple([Schema.Int]), [Schema.String]),
    "Effect, a JSON string": Schema.fromJsonString(texts),
    "Effect, a union": Schema.Union([texts, Schema.Array(Schema.Int)]),
    "Zod, a refinement": z.array(z.string()).optional().refine(yes),
    "Zod, a transform": z.array(z.string()).transform(lastTwo),
    "Zod, overwrite": z.array(z.string()).overwrite(lastTwo),
    "Zod, catch": z.array(z.string()).catch([]),
    "Zod 3, a refinement": z3.array(z3.string()).refine(yes),
    "Valibot, checkItems": v.pipe(items, v.checkItems<Array<string>>(yes)),
    "Valibot, a fallback": v.fallback(items, []),
    "Valibot, a wrapped refinement": toStandardJsonSchema(v.pipe(items, v.check<Array<string>>(yes))),
    "Valibot, a wrapped transform": toStandardJsonSchema(v.pipe(items, v.transform(lastTwo))),
    "ArkType, a refinement": type("string[]").narrow(yes),
    "ArkType, a transform": type("string[]").pipe(lastTwo),
    "ArkType, a tuple with a rest": type(["number", "...", "string[]"]),
    "ArkType, a union": type("string[] | number[]"),
    "not an array": z.string().max(3)
  })
)(
  "`listBoundsOf` returns `undefined` if a list's items cannot be validated one at a time (schema: %s)",
  (_, schema) => {
    expect(bounds(schema)).toBeUndefined()
  }
)
