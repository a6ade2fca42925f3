/** Responds with 405 when a request has an endpoint's path but the wrong method. */
import { Array, Effect, type Layer } from "effect"
import { HttpRouter, HttpServerError, HttpServerRequest, HttpServerResponse, ProblemDetails } from "effect/http"

interface Route {
  readonly method: string
  readonly path: string
}

/** Responds with 405 only after the router has found no match, so that the application's own routes take precedence. */
export const rejectWrongMethods = (routes: ReadonlyArray<Route>): Layer.Layer<never, never, HttpRouter.HttpRouter> =>
  HttpRouter.middleware(
    (app) =>
      Effect.catchIf(app, isRouteNotFound, (error) =>
        Effect.flatMap(HttpServerRequest.HttpServerRequest, ({ method, url }) => {
          const allowed = allowedMethods(routes, url)
          return allowed.length === 0 || allowed.includes(method)
            ? Effect.fail(error)
            : Effect.succeed(methodNotAllowedResponse(allowed))
        })
      ),
    { global: true }
  )

const isRouteNotFound = (error: unknown): boolean =>
  HttpServerError.isHttpServerError(error) && error.reason._tag === "RouteNotFound"

const allowedMethods = (routes: ReadonlyArray<Route>, url: string): ReadonlyArray<string> => {
  const requestedSegments = segmentsOf(url.split("?", 1)[0]!)
  const matches = ({ path }: Route) => {
    const segments = segmentsOf(encodeURI(path).replaceAll("%25", "%"))
    return (
      segments.length === requestedSegments.length &&
      segments.every((segment, index) => segment.startsWith(":") || segment === requestedSegments[index])
    )
  }
  // The router serves HEAD requests with the GET route.
  const methods = routes.filter(matches).flatMap(({ method }) => (method === "GET" ? ["GET", "HEAD"] : [method]))
  return Array.dedupe(methods).toSorted()
}

/** Splits a path the way the router does by default, ignoring case and extra slashes. */
const segmentsOf = (path: string): ReadonlyArray<string> =>
  path
    .toLowerCase()
    .split("/")
    .filter((segment) => segment !== "")

const methodNotAllowedResponse = (allowed: ReadonlyArray<string>): HttpServerResponse.HttpServerResponse => {
  const allow = allowed.join(", ")
  const detail = `This path accepts only ${allow}`
  const problem = { type: ProblemDetails.blankType, status: 405, title: "Method Not Allowed", detail }
  return HttpServerResponse.setHeader(ProblemDetails.toResponse(problem), "allow", allow)
}
