/**
 * The HTTP client for the shop's suppliers: the warehouse, the bank and the courier.
 *
 * Each request creates a resource named after the step's idempotency key, such as `PUT /charges/o-1%2F1`. If the
 * response is lost or the process dies, the shop repeats the same request, and the supplier acts only once.
 */
import { Context, Effect, Layer, Schema } from "effect"
import { HttpClient, HttpClientRequest } from "effect/http"

export type Kind = "reservations" | "charges" | "parcels"

/** A supplier did not answer, or answered with an error. A retry may succeed. */
export class Unavailable extends Schema.TaggedError<Unavailable>()("Unavailable", { reason: Schema.String }) {}

export class Suppliers extends Context.Service<
  Suppliers,
  {
    /** Sends a request to a supplier. Repeating it with the same key has no further effect. */
    request(kind: Kind, key: string, what: string): Effect.Effect<void, Unavailable>
    /** Undoes a request. Nothing happens if the request never arrived, or is already undone. */
    withdraw(kind: Kind, key: string): Effect.Effect<void, Unavailable>
  }
>()("durable-orders/Suppliers") {
  static readonly layer = (url: string) =>
    Layer.effect(
      Suppliers,
      Effect.map(HttpClient.HttpClient, (client) => {
        const send = (request: HttpClientRequest.HttpClientRequest) =>
          HttpClient.filterStatusOk(client)
            .execute(request)
            .pipe(
              Effect.asVoid,
              Effect.mapError(({ message }) => new Unavailable({ reason: message }))
            )
        const urlOf = (kind: Kind, key: string) => `${url}/${kind}/${encodeURIComponent(key)}`
        return {
          request: (kind, key, what) =>
            send(HttpClientRequest.put(urlOf(kind, key)).pipe(HttpClientRequest.bodyText(what))),
          withdraw: (kind, key) => send(HttpClientRequest.delete(urlOf(kind, key)))
        }
      })
    )
}
