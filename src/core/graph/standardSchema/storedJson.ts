/**
 * Serializes values of a Standard Schema for the journal. A Standard Schema can only decode, so we convert the value to
 * JSON ourselves, and verify that decoding that JSON gives the same value back.
 */
import { Result, type SchemaIssue } from "effect"
import { type DataLoss, explainSerializationError, findDataLoss, jsonRoundTrip } from "../jsonDataLoss.ts"
import { outputTypeOf } from "./outputType.ts"
import { encodeWithZod, type ForeignSchema, makeIssue, type ValidationResult, validate } from "./safeCalls.ts"
import { stripUndeclared } from "./stripUndeclared.ts"

/** Decodes a request or stored JSON. A top-level `null` is also tried as `undefined`, which JSON cannot represent. */
export const decodeJson = (schema: ForeignSchema, json: unknown, isComplete?: boolean): ValidationResult => {
  const result = validate(schema, json, isComplete)
  return json === null ? Result.orElse(result, () => Result.orElse(validate(schema, undefined), () => result)) : result
}

/**
 * Validates an already decoded value. It passes if the schema can do any of these: accept the value as input, encode
 * it, or decode it from its JSON.
 */
export const checkDecoded = (schema: ForeignSchema, value: unknown): ValidationResult => {
  const checked = validate(schema, value)
  if (Result.isSuccess(checked) || encodeWithZod(schema, value) !== undefined) return Result.succeed(value)
  const stored = encodeAndVerify(schema, value)
  if (Result.isSuccess(stored)) return Result.succeed(value)
  // If the JSON round trip lost data, report that loss. The error in `checked` can mislead. For example, a
  // string-to-Date schema rejects even a valid Date as input.
  return "_tag" in stored.failure ? checked : Result.fail(issueOf(stored.failure))
}

/** Encodes a value as JSON. Fails if the value would come back different after a restart. */
export const encodeJson = (schema: ForeignSchema, value: unknown): ValidationResult =>
  Result.mapError(encodeAndVerify(schema, value), issueOf)

const issueOf = (failure: DataLoss | SchemaIssue.Issue): SchemaIssue.Issue =>
  "_tag" in failure ? failure : makeIssue(failure.message, failure.path)

const encodeAndVerify = (
  schema: ForeignSchema,
  value: unknown
): Result.Result<unknown, DataLoss | SchemaIssue.Issue> => {
  const untyped = new Set<unknown>()
  try {
    const data = stripUndeclared(outputTypeOf(schema), value, untyped)
    const { input } = encodeWithZod(schema, data) ?? { input: data }
    return Result.flatMap(jsonRoundTrip(input), (json) =>
      Result.flatMap(decodeJson(schema, json), (decoded) => {
        const loss = findDataLoss(data, decoded, untyped)
        return loss === undefined ? Result.succeed(json) : Result.fail(loss)
      })
    )
  } catch (error) {
    return Result.fail(explainSerializationError(value, error))
  }
}
