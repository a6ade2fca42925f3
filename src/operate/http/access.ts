/**
 * Applies the options `hosts` and `authorize`. A request gets in only if `authorize` answers exactly `true`, so that a
 * mistake in a login locks everybody out instead of letting everybody in.
 */
import { Cause, Effect, Predicate } from "effect"
import { HttpServerRequest, type HttpServerResponse, ProblemDetails } from "effect/http"
import { logWarning } from "../../core/engine/logging/logWarning.ts"

type Request = HttpServerRequest.HttpServerRequest
type Response = HttpServerResponse.HttpServerResponse

interface Access {
  readonly hosts: ReadonlyArray<string> | undefined
  readonly authorize: ((request: Request) => unknown) | undefined
}

/** Responds with 403 instead of running `app`, unless the request passes both checks. */
export const restrictAccess =
  ({ authorize, hosts }: Access) =>
  <E, R>(app: Effect.Effect<Response, E, R>): Effect.Effect<Response, E, R | Request> =>
    Effect.flatMap(HttpServerRequest.HttpServerRequest, (request) => {
      if (hosts !== undefined && !hosts.includes(hostOf(request)))
        return forbid(
          `The host '${hostOf(request)}' is not in \`hosts\`: add it, or let your proxy forward the Host header`
        )
      if (authorize === undefined) return app
      return Effect.flatMap(isAuthorized(authorize, request), (isAllowed) =>
        isAllowed ? app : forbid("The server's `authorize` function did not allow this request")
      )
    })

/** HTTP/2 has no `Host` header, and a `Request` need not have one either. */
const hostOf = ({ headers, originalUrl }: Request): string =>
  headers.host ?? headers[":authority"] ?? (URL.canParse(originalUrl) ? new URL(originalUrl).host : "")

const isAuthorized = (authorize: (request: Request) => unknown, request: Request): Effect.Effect<boolean> =>
  Effect.suspend(() => toEffect(authorize(request))).pipe(
    Effect.filterOrElse(Predicate.isBoolean, (answer) =>
      // Name only the type, because the value may be a session or a token.
      Effect.die(
        new TypeError(`\`authorize\` must return true or false, but returned a value of type ${typeof answer}`)
      )
    ),
    Effect.catchCause((cause) =>
      Cause.hasInterruptsOnly(cause)
        ? Effect.interrupt
        : Effect.as(
            logWarning("authorize-failed", undefined, "`authorize` failed, so the request got 403", cause),
            false
          )
    )
  )

const toEffect = (answer: unknown): Effect.Effect<unknown, unknown> => {
  // The cast is safe because the type of `authorize` allows only the services that every request has.
  if (Effect.isEffect(answer)) return answer as Effect.Effect<unknown, unknown>
  return Predicate.isPromiseLike(answer) ? Effect.promise(() => answer) : Effect.succeed(answer)
}

export const forbid = (detail: string): Effect.Effect<Response> =>
  Effect.succeed(ProblemDetails.toResponse({ type: ProblemDetails.blankType, status: 403, title: "Forbidden", detail }))
