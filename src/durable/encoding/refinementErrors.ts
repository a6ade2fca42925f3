/** What the rules of a schema say against a stored value now. */

import { Function, Predicate, Result, Schema, SchemaIssue } from "effect"
import { identityOf } from "../../core/base/valueIdentity.ts"

/** Decodes JSON with all rules. A key that the schema would drop is an error, too. */
export const readWhole = (schema: Schema.Top, json: unknown): Result.Result<unknown, Schema.SchemaError> =>
  decoderOf(schema)(json)

const decoderOf = Function.memoize((schema: Schema.Top) =>
  // The Layer has checked that the schema needs no services.
  Schema.decodeUnknownResult(Schema.toCodecJson(schema as Schema.Codec<unknown>), {
    errors: "all",
    onExcessProperty: "error"
  })
)

/** Returns each message with the part that it is about. So two objections are equal wherever that part is in its value. */
export const objectionsTo = (schema: Schema.Top, text: string): ReadonlyArray<string> => {
  const json: unknown = JSON.parse(text)
  const read = Result.try(() => readWhole(schema, JSON.parse(text)))
  // A rule that throws does not say which part it has examined.
  if (Result.isFailure(read)) return [identityOf(json)]
  if (Result.isSuccess(read.success)) return []
  return SchemaIssue.makeFormatterStandardSchemaV1()(read.success.failure.issue).issues.map(
    ({ message, path = [] }) => `${message}\n${identityOf(path.reduce(partOf, json))}`
  )
}

/** A path may lead on into a converted value. It then ends at the stored form of that value. */
const partOf = (json: unknown, key: PropertyKey | { readonly key: PropertyKey }): unknown => {
  const name = typeof key === "object" ? key.key : key
  return Predicate.hasProperty(json, name) ? json[name] : json
}
