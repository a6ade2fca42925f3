/**
 * Detects a request whose body was consumed by the application's body parser. Such a request looks like one without a
 * body, which can mean something else: a retry that names no state repeats the step that the operator wanted to skip.
 */
import { Effect, Predicate, SchemaAST } from "effect"
import type { HttpServerRequest } from "effect/http"
import type { HttpApiEndpoint } from "effect/http-api"
import { log } from "../../core/base/log.ts"

type Request = HttpServerRequest.HttpServerRequest

export const lostBodyMessage: string =
  "The request's body did not reach Sluice, probably because a body parser read it first: mount Sluice before the parser, or pass on the raw body (see docs/production/frameworks.md). In `authorize`, read only `request.clone()`"

/**
 * Returns whether the body was lost, and logs an error if so. Effect caches the body, so the caller can still read it.
 * A body with fewer than `minBytes` does not count.
 */
export const detectLostBody = (request: Request, minBytes: number = 1): Effect.Effect<boolean> =>
  Effect.suspend(() => {
    const { headers, source } = request
    // This alone proves nothing, because an Effect middleware may have read the body into the cache.
    const wasUsed = Predicate.hasProperty(source, "bodyUsed") && source.bodyUsed === true
    return Effect.match(request.arrayBuffer, {
      onFailure: ({ reason }) => wasUsed && !(reason._tag === "RequestParseError" && reason.reason === "BodyTooLarge"),
      onSuccess: ({ byteLength }) => {
        if (byteLength > 0) return false
        const sentBytes = Number(headers["content-length"])
        return Number.isNaN(sentBytes) ? hadChunks(request, wasUsed) : sentBytes >= minBytes
      }
    })
  }).pipe(Effect.tap((isLost) => (isLost ? log("Error", lostBodyMessage) : Effect.void)))

/** The size of `{"id":"a"}`. An optional body that is shorter, such as `{}` or `null`, cannot set any option. */
const minOptionBytes: number = 10

/** Like `detectLostBody`, but ignores a body that could not have changed what the endpoint does. */
export const detectLostPayload = (
  request: Request,
  { payload }: Pick<HttpApiEndpoint.Top, "payload">
): Effect.Effect<boolean> => {
  const alternatives = [...payload.values()].flatMap(({ schemas }) =>
    schemas.map(({ ast }) => SchemaAST.toEncoded(ast))
  )
  // Effect decodes a missing body as `null` if one of the alternatives is `null`.
  if (alternatives.every(SchemaAST.isNull)) return Effect.succeed(false)
  return detectLostBody(request, alternatives.some(SchemaAST.isNull) ? minOptionBytes : 1)
}

/**
 * A chunked body may really be empty, and only Node's stream knows. Without the stream, we assume that a request with a
 * content type had content, because an error does less harm than the wrong action.
 */
const hadChunks = ({ headers, source }: Request, wasUsed: boolean): boolean => {
  const stream = findNodeStream(source)
  if (stream !== undefined) return stream.readableDidRead === true
  return (wasUsed || headers["transfer-encoding"] !== undefined) && headers["content-type"] !== undefined
}

/** On Effect's Node server, the source is the stream. Adapters such as Hono's keep it in a property of their `Request`. */
export const findNodeStream = (
  source: object
): { readonly readableDidRead: unknown; readonly url?: unknown } | undefined =>
  [source, ...Reflect.ownKeys(source).map((key): unknown => Reflect.getOwnPropertyDescriptor(source, key)?.value)].find(
    Predicate.hasProperty("readableDidRead")
  )
