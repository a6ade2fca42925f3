/** Status 405 for requests that have the path of an endpoint, but another method. */
import { Array, Effect, type Layer } from "effect"
import { HttpRouter, HttpServerError, HttpServerRequest, HttpServerResponse, ProblemDetails } from "effect/http"

interface Route {
  readonly method: string
  readonly path: string
}

/** Answers only after the router has found no route, so that other routes of the program take precedence. */
export const rejectWrongMethods = (routes: ReadonlyArray<Route>): Layer.Layer<never, never, HttpRouter.HttpRouter> =>
  HttpRouter.middleware(
    (app) =>
      Effect.catchIf(app, isRouteNotFound, (error) =>
        Effect.flatMap(HttpServerRequest.HttpServerRequest, ({ method, url }) => {
          const allowed = methodsAt(routes, url)
          return allowed.length === 0 || allowed.includes(method)
            ? Effect.fail(error)
            : Effect.succeed(refusal(allowed))
        })
      ),
    { global: true }
  )

const isRouteNotFound = (error: unknown): boolean =>
  HttpServerError.isHttpServerError(error) && error.reason._tag === "RouteNotFound"

const methodsAt = (routes: ReadonlyArray<Route>, url: string): ReadonlyArray<string> => {
  const asked = segmentsOf(url.split("?", 1)[0]!)
  const matches = ({ path }: Route) => {
    const segments = segmentsOf(encodeURI(path).replaceAll("%25", "%"))
    return segments.length === asked.length && segments.every((one, at) => one.startsWith(":") || one === asked[at])
  }
  // The router answers HEAD by the route for GET.
  const methods = routes.filter(matches).flatMap(({ method }) => (method === "GET" ? ["GET", "HEAD"] : [method]))
  return Array.dedupe(methods).toSorted()
}

/** By default, the router ignores case and additional slashes. */
const segmentsOf = (path: string): ReadonlyArray<string> =>
  path
    .toLowerCase()
    .split("/")
    .filter((segment) => segment !== "")

const refusal = (allowed: ReadonlyArray<string>): HttpServerResponse.HttpServerResponse => {
  const allow = allowed.join(", ")
  const detail = `This path accepts only ${allow}`
  const problem = { type: ProblemDetails.blankType, status: 405, title: "Method Not Allowed", detail }
  return HttpServerResponse.setHeader(ProblemDetails.toResponse(problem), "allow", allow)
}
