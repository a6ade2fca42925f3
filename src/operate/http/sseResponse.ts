/** Builds server-sent event responses that proxies with default settings will neither buffer nor time out. */
import { Effect, Schedule, Stream } from "effect"
import { HttpServerResponse } from "effect/http"
import { isOutage } from "../../durable/journal/retryWhileUnavailable.ts"
import { StreamShutdown } from "./StreamShutdown.ts"

const headers = {
  // `no-transform` stops proxies from compressing the response, which would buffer it.
  "cache-control": "no-store, no-transform",
  // nginx buffers responses unless this header is set.
  "x-accel-buffering": "no",
  // The dashboard serves a page and its event stream at the same URL.
  vary: "accept"
}

/** Empty SSE comments that keep the connection open, because proxies close it after a minute of silence. */
const heartbeats = Stream.map(Stream.tick("15 seconds"), () => ":\n\n").pipe(
  Stream.interruptWhen(Effect.flatMap(StreamShutdown, (shutdown) => shutdown?.await ?? Effect.never))
)

/**
 * Ignores errors during shutdown, when a stream may still try to read from the journal after the journal has closed.
 */
const ignoreErrorsOnShutdown = <E>(chunks: Stream.Stream<string, E>): Stream.Stream<string, E> =>
  Stream.catchCause(chunks, (cause) =>
    Stream.unwrap(
      Effect.map(StreamShutdown, (shutdown) => (shutdown?.isOpen() ? Stream.empty : Stream.failCause(cause)))
    )
  )

/** Retries every second for as long as the database is unavailable. */
export const whileUnavailable = Schedule.spaced("1 second").pipe(
  Schedule.while(({ input }: { readonly input: unknown }) => isOutage(input))
)

export const sseResponse = <E>(chunks: Stream.Stream<string, E>): HttpServerResponse.HttpServerResponse =>
  HttpServerResponse.stream(
    Stream.encodeText(Stream.merge(ignoreErrorsOnShutdown(chunks), heartbeats, { haltStrategy: "either" })),
    {
      contentType: "text/event-stream",
      headers
    }
  )
