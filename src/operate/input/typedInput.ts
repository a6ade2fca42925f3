/**
 * Decodes what a person has typed into the CLI or the dashboard. This is stricter than the schema alone, which would
 * drop a misspelt `dryrun`, or guess the meaning of `04.03.2027`. The run would then do something that nobody asked for.
 */
import { Result, Schema, SchemaIssue } from "effect"
import { boundIssues, maxFullyCheckedLength } from "../../core/base/boundedIssues.ts"
import { formatErrorLine, getErrorMessage } from "../../core/base/formatErrorLine.ts"
import { rememberRawRequest } from "../../core/graph/rawRequests.ts"
import { getSourceSchema } from "../../core/graph/standardSchema/convert.ts"
import { strictCoercion } from "../../core/graph/standardSchema/strictRequests.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { findDroppedKeys } from "./droppedKeys.ts"
import { withIsoDates } from "./isoDates.ts"
import { findNestingIssue } from "./nesting.ts"

/** `previous` is the JSON that the person has edited, if any. */
export const decodeTypedInput = (
  schema: PayloadSchema,
  json: unknown,
  previous?: unknown
): Result.Result<unknown, Schema.SchemaError> => {
  const fail = (issue: SchemaIssue.Issue) => Result.fail(new Schema.SchemaError(boundIssues(issue)))
  const nestingIssue = findNestingIssue(json)
  if (nestingIssue !== undefined) return fail(nestingIssue)
  // The cast is safe because a durable workflow has only schemas that need no services.
  const codec = withIsoDates(Schema.toCodecJson(schema as Schema.Codec<unknown, unknown>))
  const decoded = Schema.decodeUnknownResult(codec, {
    ...strictCoercion,
    errors: (JSON.stringify(json) ?? "").length <= maxFullyCheckedLength ? "all" : "first",
    onExcessProperty: "error"
  })(json)
  if (Result.isFailure(decoded)) return fail(decoded.failure.issue)
  const source = getSourceSchema(schema)
  const [first, ...rest] = (source === undefined ? [] : findDroppedKeys(source, json, previous)).map(unexpectedKey)
  return first === undefined
    ? Result.succeed(rememberRawRequest(json, decoded.success))
    : fail(new SchemaIssue.Composite(codec.ast, [first, ...rest]))
}

/** The same issue that Effect's own schemas report. */
export const unexpectedKey = (path: ReadonlyArray<PropertyKey>): SchemaIssue.Issue =>
  new SchemaIssue.Pointer(path, new SchemaIssue.UnexpectedKey(Schema.Unknown.ast, undefined))

/** Parses JSON, or returns the runtime's description of the mistake. */
export const parseJson = (text: string): Result.Result<unknown, string> =>
  Result.try({
    try: (): unknown => JSON.parse(text),
    catch: (error) => getErrorMessage(error) ?? formatErrorLine(error)
  })
