/**
 * Checks before the endpoints of a workflow. They reject requests from foreign pages and requests that are too large, and give every error
 * a body.
 */
import { ByteSize, Cause, Effect, Layer } from "effect"
import {
  HttpIncomingMessage,
  HttpRouter,
  HttpServerError,
  HttpServerRequest,
  HttpServerResponse,
  ProblemDetails
} from "effect/http"
import { HttpApiMiddleware } from "effect/http-api"
import { namingOperator } from "./operator.ts"

/** Options for serving a group. */
export interface HttpOptions {
  /** Origins of other pages that may send requests, such as `https://app.example.com`. Default: none. */
  readonly allowedOrigins?: ReadonlyArray<string> | undefined
  /**
   * Returns the name of the person or program that has sent a request. The history of each run that the request changes contains this
   * name. Default: the `Operator` of `sluice/durable`, which a middleware can provide.
   */
  readonly operator?: ((request: HttpServerRequest.HttpServerRequest) => string | undefined) | undefined
}

/** Layer that checks each request before an endpoint reads it, and describes its problems in the response. */
export const gate = ({ allowedOrigins = [], operator }: HttpOptions): Layer.Layer<HttpApiMiddleware.ProblemDetails> =>
  Layer.effect(
    HttpApiMiddleware.ProblemDetails,
    Effect.gen(function* () {
      const explain = yield* HttpApiMiddleware.ProblemDetails
      return HttpApiMiddleware.ProblemDetails.of((endpoint, options) =>
        Effect.flatMap(HttpServerRequest.HttpServerRequest, (request) =>
          isForged(request, allowedOrigins)
            ? Effect.succeed(HttpServerResponse.empty({ status: 403 }))
            : explain(namingOperator(operator, request, withinLimit(endpoint)), options)
        )
      )
    })
  ).pipe(Layer.provide(HttpApiMiddleware.layerProblemDetails({ includeDetails: true })))

/**
 * Returns whether a page of another origin has sent a request. Browsers send simple requests without a check, and include the credentials
 * of the user. But they hide the responses from that page, so only requests that change something are dangerous.
 */
export const isForged = (
  { headers, method }: HttpServerRequest.HttpServerRequest,
  allowed: ReadonlyArray<string>
): boolean => {
  const { host, origin, "sec-fetch-site": site, "x-forwarded-host": forwarded } = headers
  if (method !== "POST" || (origin !== undefined && allowed.includes(origin))) return false
  if (site !== undefined) return site !== "same-origin" && site !== "none"
  // Over plain HTTP, there is only the origin. A proxy that changes the host may report the original one, as the last value of its header.
  const hosts = [host, forwarded?.split(",").at(-1)?.trim()]
  return origin !== undefined && !hosts.includes(origin.replace(/^https?:\/\//, ""))
}

/** Limits the size of a body to what a journal accepts for a payload. A limit of the program takes precedence. */
export const withinLimit = <A, E, R>(endpoint: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
  Effect.updateService(endpoint, HttpIncomingMessage.MaxBodySize, (limit = ByteSize.mebibytes(1)) => limit)

/** Gives a body to errors below a path that have none. An example is the error of the router for an unknown path. */
export const explainErrors = (path: string): Layer.Layer<never, never, HttpRouter.HttpRouter> =>
  HttpRouter.middleware(
    (app) =>
      Effect.flatMap(HttpServerRequest.HttpServerRequest, ({ url }) =>
        url.startsWith(path) && /^([/?]|$)/.test(url.slice(path.length)) ? explained(app) : app
      ),
    { global: true }
  )

const explained = <E, R>(app: Effect.Effect<HttpServerResponse.HttpServerResponse, E, R>) =>
  Effect.matchCauseEffect(app, {
    onSuccess: (response) => Effect.succeed(withBody(response)),
    onFailure: (cause) =>
      Effect.flatMap(HttpServerError.causeResponse(cause), ([response]) =>
        // Only the last response among the reasons is sent. The other reasons are reported.
        Effect.failCause(
          Cause.fromReasons([...cause.reasons, Cause.makeDieReason(withBody(response, whyNoRoute(cause)))])
        )
      )
  })

/** The router describes a missing route only if an id is longer than it allows. */
const whyNoRoute = (cause: Cause.Cause<unknown>): string | undefined => {
  const error = Cause.squash(cause)
  return HttpServerError.isHttpServerError(error) &&
    error.reason._tag === "RouteNotFound" &&
    error.reason.description !== undefined
    ? "The id is too long for the router of this server: raise `maxParamLength` in its `routerConfig`"
    : undefined
}

const withBody = (
  response: HttpServerResponse.HttpServerResponse,
  why?: string
): HttpServerResponse.HttpServerResponse => {
  const { body, headers, status } = response
  const known = errors[status]
  const isExplained = body._tag !== "Empty" && headers["content-type"]?.startsWith("text/plain") !== true
  if (known === undefined || isExplained) return response
  const [title, detail] = known
  const problem = { type: ProblemDetails.blankType, status, title, detail: why ?? detail }
  return HttpServerResponse.setBody(response, ProblemDetails.toResponse(problem).body)
}

/** Texts for errors that nothing else explains. */
const errors: Readonly<Record<number, readonly [title: string, detail: string]>> = {
  400: ["Bad Request", "The request cannot be read"],
  403: ["Forbidden", "Pages of other origins may not send this request"],
  404: ["Not Found", "No endpoint has this path and method"],
  413: ["Content Too Large", "The body is larger than a payload may be"],
  415: ["Unsupported Media Type", "The body has to be JSON, with the content type application/json"],
  500: ["Internal Server Error", "The server failed. The request was not the cause"],
  503: ["Service Unavailable", "The server is about to stop"]
}
