/** Finds the errors that a schema's refinements would report for a stored value if they were checked now. */

import { Function, Predicate, Result, Schema, type SchemaAST, SchemaIssue } from "effect"
import { identityOf } from "../../core/base/valueIdentity.ts"
import { getSourceSchema } from "../../core/graph/standardSchema/convert.ts"
import { decodeJson } from "../../core/graph/standardSchema/storedJson.ts"
import { parseStored } from "../journal/encodedText.ts"

/** Decodes JSON with all refinements enforced. Properties that the schema would drop are errors too. */
export const decodeExactly = (
  schema: Schema.Top,
  json: unknown,
  options?: Pick<SchemaAST.ParseOptions, "errors">
): Result.Result<unknown, Schema.SchemaError> => decoderOf(schema)(json, options)

const decoderOf = Function.memoize((schema: Schema.Top) =>
  // The cast is safe because `Durable.layer` only accepts schemas that need no services.
  Schema.decodeUnknownResult(Schema.toCodecJson(schema as Schema.Codec<unknown>), {
    onExcessProperty: "error"
  })
)

/**
 * Returns the refinement errors for a stored value. Each error includes the offending data instead of its path, so that
 * the error stays the same if the data moves to another field.
 */
export const refinementErrors = (schema: Schema.Top, text: string): ReadonlyArray<string> => {
  const json: unknown = parseStored(text)
  const read = Result.try(() => decodeWithAllIssues(schema, JSON.parse(text)))
  // A refinement that throws gives no path, so blame the whole value.
  if (Result.isFailure(read)) return [identityOf(json)]
  if (Result.isSuccess(read.success)) return []
  return SchemaIssue.makeFormatterStandardSchemaV1()(read.success.failure).issues.map(
    ({ message, path = [] }) => `${message}\n${identityOf(path.reduce(followPathSegment, json))}`
  )
}

/** The list must be complete, or an error that the run has accepted could later look like a new one. */
const decodeWithAllIssues = (schema: Schema.Top, json: unknown): Result.Result<unknown, SchemaIssue.Issue> => {
  const source = getSourceSchema(schema)
  return source === undefined
    ? Result.mapError(decodeExactly(schema, json, { errors: "all" }), ({ issue }) => issue)
    : decodeJson(source, json, true)
}

/**
 * Follows one segment of an error's path into the JSON. If the JSON lacks that property, because a transformation
 * stored the value in another shape, returns the JSON unchanged.
 */
const followPathSegment = (json: unknown, key: PropertyKey | { readonly key: PropertyKey }): unknown => {
  const name = typeof key === "object" ? key.key : key
  return Predicate.hasProperty(json, name) ? json[name] : json
}
