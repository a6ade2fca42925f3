/** Converts Standard Schemas to schemas of Effect, so that the rest of the package knows one kind of schema. */
import { Effect, Function, Predicate, Result, Schema, SchemaTransformation } from "effect"
import { descriptionOf } from "./description.ts"
import type { Checked, Foreign } from "./library.ts"
import { check, read, write } from "./storedJson.ts"

const sourceKey = "sluice/standard"

const isForeign = (schema: unknown): schema is Foreign =>
  !Schema.isSchema(schema) && Predicate.hasProperty(schema, "~standard")

/** Converts a Standard Schema, once. Any other value stays as it is. */
export const convert = <S>(schema: S): S =>
  // The parameters of the builder have the type of the result already.
  isForeign(schema) ? (converted(schema) as S) : schema

/** Converts the schema of a tag. In a URL, a number or a boolean arrives as a text. */
export const convertTag = <S>(schema: S): S => {
  if (!isForeign(schema)) return schema
  const readText = (json: unknown): Checked =>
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

const converted = Function.memoize((schema: Foreign): Schema.Top => codecOf(schema, (json) => read(schema, json)))

const codecOf = (schema: Foreign, decode: (json: unknown) => Checked): Schema.Top => {
  // Effect checks each value that it has decoded. After a one-way transform, the schema would refuse its own output.
  let decoded: Checked | undefined
  const checkValue = (value: unknown): Checked => {
    const last = decoded
    decoded = undefined
    return last !== undefined && Result.isSuccess(last) && Object.is(last.success, value) ? last : check(schema, value)
  }
  const values = Schema.declareConstructor<unknown>()([], () => (value) => Effect.fromResult(checkValue(value)), {
    [sourceKey]: () => schema
  })
  const transformation = SchemaTransformation.transformEffect<unknown, unknown>({
    decode: (json) => {
      decoded = decode(json)
      return Effect.fromResult(decoded)
    },
    encode: (value) => Effect.fromResult(write(schema, value))
  })
  const described = Schema.makeFilter(() => true, { toJsonSchema: () => descriptionOf(schema) })
  return Schema.Any.check(described).pipe(Schema.decodeTo(values, transformation))
}
