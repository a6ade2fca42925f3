/**
 * The HTTP client for the external systems: mail, billing and the forum.
 *
 * Each request creates a resource under a key that the service chooses, such as `PUT /forum/ada`. If the process dies
 * before the response arrives, the service repeats the same request, and the other system acts only once.
 */
import { Context, Effect, Layer, Schema } from "effect"
import { HttpClient, HttpClientRequest } from "effect/http"

export type Neighbour = "mails" | "billing" | "forum"

/** An external system did not answer, or had an error. A retry may succeed. */
export class Unavailable extends Schema.TaggedError<Unavailable>()("Unavailable", { message: Schema.String }) {}

/** An external system rejected the request, so retrying would not help. */
export class Refused extends Schema.TaggedError<Refused>()("Refused", { message: Schema.String }) {}

export class Neighbours extends Context.Service<
  Neighbours,
  {
    make(neighbour: Neighbour, key: string, what: unknown): Effect.Effect<void, Refused | Unavailable>
    /** Removes a resource. It does not fail if the resource never existed, or is already removed. */
    remove(neighbour: Neighbour, key: string): Effect.Effect<void, Refused | Unavailable>
  }
>()("onboarding/Neighbours") {
  static readonly layer = (url: string) =>
    Layer.effect(
      Neighbours,
      Effect.map(HttpClient.HttpClient, (client) => {
        const send = Effect.fnUntraced(
          function* (request: HttpClientRequest.HttpClientRequest) {
            const { status, text } = yield* client.execute(request)
            if (status === 409) return yield* new Refused({ message: yield* text })
            if (status >= 300) return yield* new Unavailable({ message: `${request.url} answers ${status}` })
          },
          Effect.catchTag("HttpClientError", ({ message }) => new Unavailable({ message }))
        )
        const urlOf = (neighbour: Neighbour, key: string) => `${url}/${neighbour}/${encodeURIComponent(key)}`
        return {
          make: (neighbour, key, what) =>
            send(HttpClientRequest.put(urlOf(neighbour, key)).pipe(HttpClientRequest.bodyJsonUnsafe(what))),
          remove: (neighbour, key) => send(HttpClientRequest.delete(urlOf(neighbour, key)))
        }
      })
    )
}
