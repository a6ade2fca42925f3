/** Encodes errors as RFC 9457 problem details, from which a client can decode the original error. */
import { Function, Schema, SchemaTransformation } from "effect"
import { ProblemDetails } from "effect/http"
import { HttpApiSchema } from "effect/http-api"
import * as Errors from "../../core/base/Errors.ts"
import { shortenId } from "../../core/base/idLength.ts"
import { JournalUnavailable as Unavailable } from "../../core/base/JournalUnavailable.ts"
import * as durable from "../../durable/journal/durableErrors.ts"

const asProblem = <E extends Error>(
  error: Schema.Codec<E, unknown> & { readonly identifier: string },
  status: number,
  title: string,
  sanitize: (error: E) => E = Function.identity
) => {
  const type = `urn:sluice:${error.identifier}`
  return Schema.Struct({
    type: Schema.tag(type),
    status: Schema.Literal(status),
    title: Schema.String,
    detail: Schema.String,
    error
  }).pipe(
    Schema.annotate({ identifier: `${error.identifier}Problem`, description: title }),
    Schema.decodeTo(
      Schema.toType(error),
      SchemaTransformation.transform({
        decode: ({ error }) => error,
        encode: (error) => ({ type, status, title, detail: sanitize(error).message, error: sanitize(error) })
      })
    ),
    HttpApiSchema.asJson({ contentType: ProblemDetails.contentType }),
    HttpApiSchema.status(status)
  )
}

export const RunNotFound = asProblem(Errors.RunNotFound, 404, "The run does not exist", (error) =>
  shortenId(error.runId) === error.runId ? error : new Errors.RunNotFound({ ...error, runId: shortenId(error.runId) })
)
export const VisitNotFound = asProblem(durable.VisitNotFound, 404, "The run has no step with this number")
export const RunIdInUse = asProblem(Errors.RunIdInUse, 409, "A run with this id already exists, with a different input")
export const RunNotReady = asProblem(durable.RunNotReady, 409, "The status of the run does not allow this")
export const NotWaiting = asProblem(Errors.NotWaiting, 409, "The run is not currently waiting for this signal")
export const InboxFull = asProblem(durable.InboxFull, 429, "The run has too many pending signals")
export const JournalUnavailable = asProblem(
  Unavailable,
  503,
  "The journal is not available",
  // Hide the real reason, because it may name files and servers.
  () => new Unavailable({ reason: "try again later" })
)
