/**
 * Checks the dates and refinements of incoming payloads. The endpoints' own schemas skip refinements. To see why, take the
 * refinement "the date is in the future", once that date has passed:
 * - Responses use the same schemas, and must still be able to include the date.
 * - A client that resends its request must still get the original run back.
 */

import { Effect, Function, Predicate, Result, Schema, SchemaIssue } from "effect"
import type { HttpServerRequest } from "effect/http"
import { maxFullyCheckedLength } from "../../core/base/boundedIssues.ts"
import { rememberRawRequest } from "../../core/graph/rawRequests.ts"
import { hasRefinements, withoutRefinements } from "../../core/graph/refinements/refinements.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { decodeExactly } from "../../durable/encoding/refinementErrors.ts"
import { withIsoDates } from "../input/isoDates.ts"
import { parseJson } from "../input/typedInput.ts"
import { readBody, rejectRequest } from "./requestLimits.ts"

interface RequestValue {
  readonly request: HttpServerRequest.HttpServerRequest
  /** The body property that holds the value. Absent if the value is the whole body. */
  readonly key?: "input" | "payload"
  readonly schema: PayloadSchema
  /** The value as the endpoint decoded it, without checking refinements. */
  readonly value: unknown
}

/**
 * Validates a value from a request and passes it to `use`. We call `use` even for an invalid value, because the client
 * may be resending a request that was accepted earlier. If the request is new, `use` dies with a schema error, and we
 * respond with a validation error.
 */
export const withValidatedValue = <A, E, R>(
  { key, request, schema, value }: RequestValue,
  use: (value: unknown) => Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> =>
  Effect.flatMap(readBody(request), (text) => {
    // The endpoint has already parsed this body, so parsing can only fail here if it is empty or is not needed.
    const body = Result.getOrNull(parseJson(text))
    const options = { errors: text.length <= maxFullyCheckedLength ? "all" : "first" } as const
    const json = key === undefined ? body : Predicate.hasProperty(body, key) ? body[key] : null
    if (!Schema.isSchema(schema)) return use(rememberRawRequest(json, value))
    const reject = ({ issue }: Schema.SchemaError) =>
      rejectRequest("Payload", key === undefined ? issue : new SchemaIssue.Pointer([key], issue))
    const withDates = dateCheckOf(schema).decode?.(json, options)
    if (withDates !== undefined && Result.isFailure(withDates)) return reject(withDates.failure)
    if (!hasRefinements(schema)) return use(rememberRawRequest(json, value))
    const decoded = decodeExactly(schema, json, options)
    // Do not use `value`, which was decoded without refinements. If the members of a union differ only in their
    // refinements, `value` may come from the wrong member.
    if (Result.isSuccess(decoded)) return use(rememberRawRequest(json, decoded.success))
    return Effect.catchDefect(
      Effect.suspend(() => use(rememberRawRequest(json, value))),
      (defect) => (Schema.isSchemaError(defect) ? reject(decoded.failure) : Effect.die(defect))
    )
  })

/** `decode` rejects ambiguous dates. It is `undefined` if the schema has no dates. */
const dateCheckOf = Function.memoize((schema: Schema.Top) => {
  // The cast is safe because `Http.group` only accepts schemas that need no services.
  const codec = Schema.toCodecJson(withoutRefinements(schema) as Schema.Codec<unknown, unknown>)
  const checked = withIsoDates(codec)
  return { decode: checked === codec ? undefined : Schema.decodeUnknownResult(checked, { onExcessProperty: "error" }) }
})
