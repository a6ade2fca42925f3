/**
 * Wraps Standard Schemas (Zod, Valibot, ArkType and others) as Effect schemas, so that the rest of Sluice only deals
 * with one kind.
 */

import { Effect, Function, Predicate, Result, Schema, type SchemaAST, SchemaTransformation } from "effect"
import { relaxArkType } from "../refinements/arktype.ts"
import { relaxValibot } from "../refinements/valibot.ts"
import { relaxZod } from "../refinements/zod.ts"
import { relaxZod3 } from "../refinements/zod3.ts"
import type { ForeignSchema, ValidationResult } from "./safeCalls.ts"
import { checkDecoded, decodeJson, encodeJson } from "./storedJson.ts"
import { findCoercionIssue } from "./strictRequests.ts"
import { toJsonSchema } from "./toJsonSchema.ts"

const sourceKey = "sluice/standard"
const relaxedKey = "sluice/relaxed"

const isStandardSchema = (schema: unknown): schema is ForeignSchema =>
  !Schema.isSchema(schema) && Predicate.hasProperty(schema, "~standard")

/** Converts a Standard Schema and caches the result. Any other value is returned unchanged. */
export const toEffectSchema = <S>(schema: S): S =>
  // The cast is safe because the workflow builder's public types already treat a Standard Schema as the Effect schema
  // that it converts to.
  isStandardSchema(schema) ? (convertCached(schema) as S) : schema

/**
 * Converts the schema of a tag (a searchable value on a run). The converted schema also tries parsing its input as
 * JSON, because numbers and booleans arrive as strings in a URL.
 */
export const convertTagSchema = <S>(schema: S): S => {
  if (!isStandardSchema(schema)) return schema
  const readOrParse = (schema: ForeignSchema, json: unknown): ValidationResult =>
    Result.orElse(decodeJson(schema, json), (issue) =>
      Result.mapError(
        Result.flatMap(
          Result.try(() => JSON.parse(String(json))),
          (parsed) => decodeJson(schema, parsed)
        ),
        () => issue
      )
    )
  // The cast is safe because the workflow builder's public types already treat this Standard Schema as an Effect
  // schema.
  return makeCodec(schema, readOrParse) as S
}

/** Returns the Standard Schema that an Effect schema was converted from, if any. */
export const getSourceSchema = (schema: unknown): ForeignSchema | undefined => {
  const source = Schema.isSchema(schema) ? schema.ast.annotations?.[sourceKey] : undefined
  // The cast is safe because only `makeCodec` writes this annotation.
  return (source as (() => ForeignSchema) | undefined)?.()
}

/**
 * If the AST was converted from a Standard Schema, returns a getter for the same schema without refinements. The getter
 * returns `undefined` if the schema has no refinements.
 */
export const getRelaxedVariant = ({ annotations }: SchemaAST.AST): (() => SchemaAST.AST | undefined) | undefined =>
  // The cast is safe because only `makeCodec` writes this annotation.
  annotations?.[relaxedKey] as (() => SchemaAST.AST | undefined) | undefined

const convertCached = Function.memoize((schema: ForeignSchema): Schema.Top => makeCodec(schema, decodeJson))

/**
 * Returns the schema without its refinements, or `undefined` if it has none or its library offers no way to remove
 * them.
 */
const stripRefinements = (schema: ForeignSchema): ForeignSchema | undefined => {
  const relax = { zod: "_zod" in schema ? relaxZod : relaxZod3, valibot: relaxValibot, arktype: relaxArkType }[
    schema["~standard"].vendor
  ]
  return Result.getOrUndefined(Result.try(() => relax?.(schema)))
}

/**
 * If `schema` rejects a value, the codec tries `relaxed`, which is `schema` without its refinements. The order matters,
 * because a refinement may decide which member of a union matches.
 */
const makeCodec = (schema: ForeignSchema, readJson: typeof decodeJson, relaxed?: ForeignSchema): Schema.Top => {
  const withFallback = (operation: typeof decodeJson): ((value: unknown) => ValidationResult) =>
    relaxed === undefined
      ? (value) => operation(schema, value)
      : (value) => Result.orElse(operation(schema, value), () => operation(relaxed, value))
  const [decode, encode, checkAgain] = [withFallback(readJson), withFallback(encodeJson), withFallback(checkDecoded)]
  const getRelaxedCodec = Function.memoize((schema: ForeignSchema) => {
    const relaxed = stripRefinements(schema)
    return { ast: relaxed && makeCodec(schema, readJson, relaxed).ast }
  })
  // Effect validates each value again after decoding it, but a schema with a one-way transform would reject its own
  // output. So we remember the last decoded value and let it pass.
  let lastDecoded: ValidationResult | undefined
  const checkValue = (value: unknown): ValidationResult => {
    const last = lastDecoded
    lastDecoded = undefined
    return last !== undefined && Result.isSuccess(last) && Object.is(last.success, value) ? last : checkAgain(value)
  }
  const values = Schema.declareConstructor<unknown>()([], () => (value) => Effect.fromResult(checkValue(value)), {
    [sourceKey]: () => schema,
    [relaxedKey]: () => getRelaxedCodec(schema).ast
  })
  const transformation = SchemaTransformation.transformEffect<unknown, unknown>({
    decode: (json) => {
      lastDecoded = decode(json)
      return Effect.fromResult(lastDecoded)
    },
    encode: (value) => Effect.fromResult(encode(value))
  })
  const documentedFilter = Schema.makeFilter((json, _, options) => findCoercionIssue(schema, json, options), {
    toJsonSchema: () => toJsonSchema(schema)
  })
  return Schema.Any.check(documentedFilter).pipe(Schema.decodeTo(values, transformation))
}
