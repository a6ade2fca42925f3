/** Schemas that serialize errors, causes and other values whose type is not known in advance. */
import { Cause, Redactable, Schema, SchemaTransformation } from "effect"
import { errorFromJson, errorToJson } from "./errorJson.ts"
import { formatErrorLine, isError, readProperty } from "./formatErrorLine.ts"

const makeJsonCodec = (encode: (value: unknown) => Schema.Json) =>
  Schema.Json.pipe(Schema.decodeTo(Schema.Unknown, SchemaTransformation.transform({ decode: errorFromJson, encode })))

/**
 * Serializes any failure or defect. An `Error` is decoded as an `Error` again, with the fields that `errorToJson`
 * keeps.
 */
export const AnyError = makeJsonCodec(errorToJson)

/** Serializes any value as far as JSON can represent it. Errors nested in the value go through `errorToJson`. */
export const AnyValue = makeJsonCodec((value) => {
  if (typeof value === "symbol" || typeof value === "function") return formatErrorLine(value)
  try {
    return JSON.parse(JSON.stringify(toSerializable(value, [])) ?? "null")
  } catch {
    return errorToJson(value)
  }
})

/** Serializes an Effect `Cause`. The in-memory cause keeps its annotations, but they are left out of the JSON. */
export const AnyCause = Schema.toCodecJson(Schema.Cause(AnyError, AnyError)).pipe(
  Schema.decodeTo(Schema.declare<Cause.Cause<unknown>>(Cause.isCause))
)

/** Converts a value to something that `JSON.stringify` accepts. `ancestors` is used to drop circular references. */
const toSerializable = (value: unknown, ancestors: ReadonlyArray<unknown>): unknown => {
  if (isError(value)) return errorToJson(value)
  if (typeof value === "bigint") return `${value}n`
  if (typeof value !== "object" || value === null) return value
  if (ancestors.includes(value)) return undefined
  const redacted = Redactable.redact(value)
  const toJson = readProperty(redacted, "toJSON")
  const serialized: unknown = typeof toJson === "function" ? toJson.call(redacted) : redacted
  if (typeof serialized !== "object" || serialized === null) return serialized
  const childAncestors = [...ancestors, value]
  return Array.isArray(serialized)
    ? serialized.map((entry) => toSerializable(entry, childAncestors))
    : Object.fromEntries(
        Object.entries(serialized).map(([name, field]) => [name, toSerializable(field, childAncestors)])
      )
}
