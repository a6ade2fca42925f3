/**
 * The rules of the schemas in a request. The schemas of the endpoints ask none: responses share them, and a repeated request has to find
 * its run after a date has passed.
 */

import { Effect, Function, Predicate, Result, Schema, SchemaIssue } from "effect"
import type { HttpServerRequest } from "effect/http"
import { HttpApiError } from "effect/http-api"
import { rememberRawRequest } from "../../core/graph/rawRequests.ts"
import { hasRefinements } from "../../core/graph/refinements/refinements.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { decodeExactly } from "../../durable/encoding/refinementErrors.ts"

/** A value in the body of a request. */
interface Received {
  readonly request: HttpServerRequest.HttpServerRequest
  /** Property of the body that has the value; absent if the whole body is the value. */
  readonly key?: "input" | "payload"
  readonly schema: PayloadSchema
  /** The value as the endpoint has decoded it. */
  readonly value: unknown
}

/**
 * Uses a value of a request. If a rule refuses the value, `use` still gets it, and dies unless it repeats an earlier request. The response
 * is then that for an invalid body.
 */
export const atDoor = <A, E, R>(
  { key, request, schema, value }: Received,
  use: (value: unknown) => Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> =>
  // The endpoint has read this body before. It is no JSON only if it is empty.
  Effect.flatMap(Effect.orElseSucceed(request.json, Function.constNull), (body) => {
    const json = key === undefined ? body : Predicate.hasProperty(body, key) ? body[key] : null
    if (!Schema.isSchema(schema) || !hasRefinements(schema)) return use(rememberRawRequest(json, value))
    const read = decodeExactly(schema, json)
    // A rule may have chosen another member of a union than the endpoint has.
    if (Result.isSuccess(read)) return use(rememberRawRequest(json, read.success))
    const { issue } = read.failure
    const cause = new Schema.SchemaError(key === undefined ? issue : new SchemaIssue.Pointer([key], issue))
    const refusal = new HttpApiError.HttpApiSchemaError({ kind: "Payload", cause })
    // The server responds to this error, so no endpoint declares it.
    const refuse = Effect.fail(refusal) as Effect.Effect<never>
    return Effect.catchDefect(
      Effect.suspend(() => use(rememberRawRequest(json, value))),
      (defect) => (Schema.isSchemaError(defect) ? refuse : Effect.die(defect))
    )
  })
