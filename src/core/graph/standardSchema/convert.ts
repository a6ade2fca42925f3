/** Converts Standard Schemas to schemas of Effect, so that the rest of the package knows one kind of schema. */

import { Effect, Function, Predicate, Result, Schema, type SchemaAST, SchemaTransformation } from "effect"
import { relaxedArkType } from "../refinements/arktype.ts"
import { relaxedValibot } from "../refinements/valibot.ts"
import { relaxedZod } from "../refinements/zod.ts"
import { relaxedZod3 } from "../refinements/zod3.ts"
import type { Checked, Foreign } from "./safeCalls.ts"
import { check, read, write } from "./storedJson.ts"
import { undocumented } from "./strictRequests.ts"
import { descriptionOf } from "./toJsonSchema.ts"

const sourceKey = "sluice/standard"
const relaxedKey = "sluice/relaxed"

const isForeign = (schema: unknown): schema is Foreign =>
  !Schema.isSchema(schema) && Predicate.hasProperty(schema, "~standard")

/** Converts a Standard Schema, once. Any other value stays as it is. */
export const convert = <S>(schema: S): S =>
  // The parameters of the builder have the type of the result already.
  isForeign(schema) ? (converted(schema) as S) : schema

/** Converts the schema of a tag. In a URL, a number or a boolean arrives as a text. */
export const convertTag = <S>(schema: S): S => {
  if (!isForeign(schema)) return schema
  const readText = (schema: Foreign, json: unknown): Checked =>
    Result.orElse(read(schema, json), (issue) =>
      Result.mapError(
        Result.flatMap(
          Result.try(() => JSON.parse(String(json))),
          (parsed) => read(schema, parsed)
        ),
        () => issue
      )
    )
  // As in `convert`.
  return codecOf(schema, readText) as S
}

/** Returns the Standard Schema from which a schema was converted, if it was. */
export const sourceOf = (schema: unknown): Foreign | undefined => {
  const source = Schema.isSchema(schema) ? schema.ast.annotations?.[sourceKey] : undefined
  // Only `codecOf` writes this annotation.
  return (source as (() => Foreign) | undefined)?.()
}

/** For a converted schema, returns a function that makes its form without rules. That form is `undefined` if there are no rules. */
export const relaxedStandardOf = ({ annotations }: SchemaAST.AST): (() => SchemaAST.AST | undefined) | undefined =>
  // Only `codecOf` writes this annotation.
  annotations?.[relaxedKey] as (() => SchemaAST.AST | undefined) | undefined

const converted = Function.memoize((schema: Foreign): Schema.Top => codecOf(schema, read))

/** Returns a schema without its rules; `undefined` if it has none, or if its library offers no way to remove them. */
const relaxedOf = (schema: Foreign): Foreign | undefined => {
  const relax = { zod: "_zod" in schema ? relaxedZod : relaxedZod3, valibot: relaxedValibot, arktype: relaxedArkType }[
    schema["~standard"].vendor
  ]
  return Result.getOrUndefined(Result.try(() => relax?.(schema)))
}

/** If `relaxed` is given, it gets the values that the schema refuses. The schema comes first, as a rule may choose a member of a union. */
const codecOf = (schema: Foreign, readBy: typeof read, relaxed?: Foreign): Schema.Top => {
  const by = (use: typeof read): ((value: unknown) => Checked) =>
    relaxed === undefined
      ? (value) => use(schema, value)
      : (value) => Result.orElse(use(schema, value), () => use(relaxed, value))
  const [decode, encode, checkAnew] = [by(readBy), by(write), by(check)]
  const withoutRules = Function.memoize((schema: Foreign) => {
    const relaxed = relaxedOf(schema)
    return { ast: relaxed && codecOf(schema, readBy, relaxed).ast }
  })
  // Effect checks each value that it has decoded. After a one-way transform, the schema would refuse its own output.
  let decoded: Checked | undefined
  const checkValue = (value: unknown): Checked => {
    const last = decoded
    decoded = undefined
    return last !== undefined && Result.isSuccess(last) && Object.is(last.success, value) ? last : checkAnew(value)
  }
  const values = Schema.declareConstructor<unknown>()([], () => (value) => Effect.fromResult(checkValue(value)), {
    [sourceKey]: () => schema,
    [relaxedKey]: () => withoutRules(schema).ast
  })
  const transformation = SchemaTransformation.transformEffect<unknown, unknown>({
    decode: (json) => {
      decoded = decode(json)
      return Effect.fromResult(decoded)
    },
    encode: (value) => Effect.fromResult(encode(value))
  })
  const described = Schema.makeFilter((json, _, options) => undocumented(schema, json, options), {
    toJsonSchema: () => descriptionOf(schema)
  })
  return Schema.Any.check(described).pipe(Schema.decodeTo(values, transformation))
}
