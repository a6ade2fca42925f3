/** Schemas that write failures and values without a known schema as JSON, and read them. */
import { Cause, Redactable, Schema, SchemaTransformation } from "effect"
import { errorFromJson, errorToJson } from "./errorJson.ts"
import { errorLine, isError, readProperty } from "./formatErrorLine.ts"

const asJson = (encode: (value: unknown) => Schema.Json) =>
  Schema.Json.pipe(Schema.decodeTo(Schema.Unknown, SchemaTransformation.transform({ decode: errorFromJson, encode })))

/** Schema for any failure or defect. An error is read as an error again, with what `errorToJson` keeps of it. */
export const AnyError = asJson(errorToJson)

/** Schema for any value, as far as JSON can represent it. The errors in it are written as by `AnyError`. */
export const AnyValue = asJson((value) => {
  if (typeof value === "symbol" || typeof value === "function") return errorLine(value)
  try {
    return JSON.parse(JSON.stringify(plain(value, [])) ?? "null")
  } catch {
    return errorToJson(value)
  }
})

/** Schema for a cause. The cause itself stays unchanged, with the annotations of its reasons. JSON does not contain these annotations. */
export const AnyCause = Schema.toCodecJson(Schema.Cause(AnyError, AnyError)).pipe(
  Schema.decodeTo(Schema.declare<Cause.Cause<unknown>>(Cause.isCause))
)

/** Returns a value that `JSON.stringify` accepts. `path` has the objects that contain the value. */
const plain = (value: unknown, path: ReadonlyArray<unknown>): unknown => {
  if (isError(value)) return errorToJson(value)
  if (typeof value === "bigint") return `${value}n`
  if (typeof value !== "object" || value === null) return value
  if (path.includes(value)) return undefined
  const redacted = Redactable.redact(value)
  const toJson = readProperty(redacted, "toJSON")
  const shown: unknown = typeof toJson === "function" ? toJson.call(redacted) : redacted
  if (typeof shown !== "object" || shown === null) return shown
  const inner = [...path, value]
  return Array.isArray(shown)
    ? shown.map((entry) => plain(entry, inner))
    : Object.fromEntries(Object.entries(shown).map(([name, field]) => [name, plain(field, inner)]))
}
