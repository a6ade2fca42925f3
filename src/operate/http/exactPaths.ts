/**
 * Serves each route under one spelling only. By default, Effect's router also sends `/RUNS`, `//runs`, `/runs;x` and
 * `/%72uns` to the route `/runs`, so those requests would get past a login that a proxy or framework has put on `/runs`.
 *
 * The application owns the router and its settings. So each of our routes checks the path again, after the router.
 */
import { Array, Effect, Function, Option } from "effect"
import { HttpRouter, HttpServerRequest, HttpServerResponse } from "effect/http"
import { findNodeStream } from "./lostBody.ts"

/**
 * Returns the routes to register in place of `route`. A path such as `/prüfen` needs two, because a lenient router
 * decodes a request's path before it compares it, and a strict router does not.
 */
export const exactRoutes = <E, R>(route: HttpRouter.Route<E, R>): ReadonlyArray<HttpRouter.Route<E, R>> => {
  const handler = Effect.flatMap(HttpServerRequest.HttpServerRequest, (request) =>
    HttpRouter.RouteContext.use((match) => (isExact(request, match) ? route.handler : notFound))
  )
  return Array.dedupe([route.path, encodePath(route.path)]).map((path) =>
    HttpRouter.route(route.method, path, handler, route)
  )
}

/** For routes that are not ours, in a strict router. It covers the one case that such a router cannot see. */
export const rejectDetours = <E, R>(app: Effect.Effect<HttpServerResponse.HttpServerResponse, E, R>) =>
  Effect.flatMap(HttpServerRequest.HttpServerRequest, (request) => (hasDetour(request) ? notFound : app))

/**
 * Whether the path was sent as something like `/public/../runs` or `/runs\Order`. Express compares that text with the
 * path of a login, but a fetch `Request` has already resolved it. So we look at Node's own request, if there is one.
 */
const hasDetour = ({ originalUrl, source }: HttpServerRequest.HttpServerRequest): boolean =>
  /^[^?#]*?(\\|\/(\.|%2e){1,2}([/?#]|$))/i.test(String(findNodeStream(source)?.url ?? originalUrl))

const notFound = Effect.succeed(HttpServerResponse.empty({ status: 404 }))

/** Spells a route's path as a client sends it, and removes repeated and trailing slashes. */
export const encodePath = (path: string): `/${string}` =>
  `/${splitPath(path)
    .map((segment) => (hasParameter(segment) ? segment : encodeSegment(segment)))
    .join("/")}`

const hasParameter = (segment: string): boolean => segment.includes(":")

/** Unlike `encodeURI`, a URL leaves the escapes alone that a segment already has. */
const encodeSegment = (pathname: string): string =>
  Object.assign(new URL("http://localhost"), { pathname }).pathname.slice(1)

export const splitPath = (path: string): ReadonlyArray<string> => path.split("/").filter((segment) => segment !== "")

/** Returns the segments of a request's path as they were sent, including empty ones. */
const segmentsOf = (url: string): ReadonlyArray<string> => {
  const path = url.split(/[?#]/, 1)[0]!
  return path === "/" ? [] : path.split("/").slice(1)
}

/** Unlike `url`, `originalUrl` still has the prefix of a parent router. */
export const originalSegments = ({ originalUrl }: HttpServerRequest.HttpServerRequest): ReadonlyArray<string> =>
  segmentsOf(originalUrl.replace(/^https?:\/\/[^/]*/, ""))

export const ownSegments = ({ url }: HttpServerRequest.HttpServerRequest): ReadonlyArray<string> => segmentsOf(url)

export const decodeSegment = (segment: string): string | undefined => Option.getOrUndefined(tryDecode(segment))

const tryDecode = Option.liftThrowable(decodeURIComponent)

const patternOf = Function.memoize(({ path }: HttpRouter.Route<unknown, unknown>) => splitPath(encodePath(path)))

const isExact = (
  request: HttpServerRequest.HttpServerRequest,
  { params, route }: HttpRouter.RouteContext["Service"]
): boolean => {
  const own = ownSegments(request)
  const all = Option.isSome(route.prefix) ? originalSegments(request) : own
  if (all.includes("") || hasDetour(request)) return false
  // The route's path includes its router's prefix, but not that of an application in which the router is mounted.
  const segments = Array.takeRight(all, splitPath(Option.getOrElse(route.prefix, () => "")).length + own.length)
  const pattern = patternOf(route)
  if (pattern.at(-1) !== "*" && segments.length !== pattern.length) return false
  return pattern.every((expected, index) => {
    const segment = segments[index] ?? ""
    // A lenient router reads `/orders/a;b` as the run `a`.
    if (/^:\w+$/.test(expected)) return decodeSegment(segment) === params[expected.slice(1)]
    return expected === "*" || hasParameter(expected) || segment === expected
  })
}
