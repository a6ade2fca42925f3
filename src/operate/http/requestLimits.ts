/**
 * Gives a request that is beyond a limit a quick 4xx that names the limit. A 500 would blame the server, and would make
 * the sender of a webhook repeat the request.
 */
import { Effect, Result, Schema, type SchemaIssue } from "effect"
import { HttpIncomingMessage, type HttpServerRequest, ProblemDetails } from "effect/http"
import { type HttpApiEndpoint, HttpApiError } from "effect/http-api"
import { boundIssues, maxFullyCheckedLength } from "../../core/base/boundedIssues.ts"
import { strictCoercion } from "../../core/graph/standardSchema/strictRequests.ts"
import { describeExceededLimit } from "../input/exceededLimits.ts"
import { findNestingIssue, maxDepth } from "../input/nesting.ts"
import { parseJson } from "../input/typedInput.ts"

type Request = HttpServerRequest.HttpServerRequest
type Endpoint = Pick<HttpApiEndpoint.Top, "payload">

/** An endpoint's options cannot depend on the request, so they must suit the largest body. */
export const payloadParsing = { ...strictCoercion, errors: "first", onExcessProperty: "error" } as const

/** Fails with a validation error, which the server turns into a 400. */
export const rejectRequest = (
  kind: HttpApiError.HttpApiSchemaError["kind"],
  issue: SchemaIssue.Issue
): Effect.Effect<never> =>
  // The cast is safe because the server handles validation errors itself, so endpoints need not declare them.
  Effect.fail(
    new HttpApiError.HttpApiSchemaError({ kind, cause: new Schema.SchemaError(issue) })
  ) as Effect.Effect<never>

/** Effect caches the body. If it cannot be read, the endpoint reports that. */
export const readBody = (request: Request): Effect.Effect<string> => Effect.orElseSucceed(request.text, () => "")

/** Checks the size and the nesting of a request's body, and limits the size of its validation error. */
export const withBoundedWork = <A, E, R>(
  request: Request,
  endpoint: Endpoint,
  respond: Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> =>
  Effect.flatMap(endpoint.payload.size === 0 ? Effect.succeed("") : readLimitedBody(request), (text) => {
    // Each level takes two brackets, so a short body need not be parsed here.
    const nestingIssue = text.length > 2 * maxDepth ? findNestingIssue(Result.getOrNull(parseJson(text))) : undefined
    if (nestingIssue !== undefined) return rejectRequest("Payload", nestingIssue)
    return Effect.catch(respond, (error) => {
      if (!HttpApiError.HttpApiSchemaError.is(error)) return Effect.fail(error)
      const { cause, kind } = error
      if (kind === "Body" || kind === "ResponseHeaders") return Effect.fail(error)
      const allIssues = kind === "Payload" ? findAllIssues(endpoint, text) : undefined
      return rejectRequest(kind, boundIssues(allIssues ?? cause.issue))
    })
  })

const readLimitedBody = (request: Request): Effect.Effect<string> =>
  Effect.catch(request.text, (error) =>
    error.reason._tag === "RequestParseError" && error.reason.reason === "BodyTooLarge"
      ? Effect.flatMap(HttpIncomingMessage.MaxBodySize, (limit) =>
          respondWithProblem(413, `The body is too large: the limit is ${limit} bytes`)
        )
      : Effect.succeed("")
  )

/** Decodes a short body again, so that the sender of an ordinary form learns of all its mistakes together. */
const findAllIssues = ({ payload }: Endpoint, text: string): SchemaIssue.Issue | undefined => {
  const json = text.length <= maxFullyCheckedLength ? parseJson(text) : undefined
  const schemas = payload.get("application/json")?.schemas
  if (json === undefined || Result.isFailure(json) || schemas === undefined) return undefined
  // The cast is safe because `Http.group` only accepts schemas that need no services.
  const schema = (schemas.length === 1 ? schemas[0] : Schema.Union(schemas)) as Schema.Codec<unknown, unknown>
  const decoded = Schema.decodeUnknownResult(schema, { ...payloadParsing, errors: "all" })(json.success)
  return Result.isFailure(decoded) ? decoded.failure.issue : undefined
}

/** Responds with a 4xx if the journal rejects a value of the request, such as a payload or a tag that is too long. */
export const rejectIfBeyondLimit = <A, E, R>(effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
  Effect.catchDefect(effect, (defect) => {
    const exceeded = describeExceededLimit(defect)
    return exceeded === undefined ? Effect.die(defect) : respondWithProblem(exceeded.status, exceeded.message)
  })

/** Effect's server sends a response that it finds among the defects. */
const respondWithProblem = (status: 400 | 413, detail: string): Effect.Effect<never> => {
  const title = status === 413 ? "Content Too Large" : "Bad Request"
  return Effect.die(ProblemDetails.toResponse({ type: ProblemDetails.blankType, status, title, detail }))
}
