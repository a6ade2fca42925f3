/** Responses with server-sent events. They reach the client at once, even through a proxy with default settings. */
import { Effect, Schedule, Stream } from "effect"
import { HttpServerResponse } from "effect/http"
import { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { StreamsEnd } from "./StreamShutdown.ts"

const headers = {
  // A proxy that compresses a response would collect it first.
  "cache-control": "no-store, no-transform",
  // nginx collects a response, unless the response has this header.
  "x-accel-buffering": "no",
  // The page serves its views and their events at the same address.
  vary: "accept"
}

/** Comments that clients ignore. They keep the connection open, because proxies close a connection that is silent for a minute. */
const heartbeats = Stream.map(Stream.tick("15 seconds"), () => ":\n\n").pipe(
  Stream.interruptWhen(Effect.flatMap(StreamsEnd, (end) => end?.await ?? Effect.never))
)

/** A stream may read its closed journal before it notices the end. */
const quietAtEnd = <E>(texts: Stream.Stream<string, E>): Stream.Stream<string, E> =>
  Stream.catchCause(texts, (cause) =>
    Stream.unwrap(Effect.map(StreamsEnd, (end) => (end?.isOpen() ? Stream.empty : Stream.failCause(cause))))
  )

/** Schedule for a stream that outlasts an outage of its journal. */
export const whileUnavailable = Schedule.spaced("1 second").pipe(
  Schedule.while(({ input }: { readonly input: unknown }) => input instanceof JournalUnavailable)
)

/** Returns a response with server-sent events, given their texts. */
export const eventStream = <E>(texts: Stream.Stream<string, E>): HttpServerResponse.HttpServerResponse =>
  HttpServerResponse.stream(
    Stream.encodeText(Stream.merge(quietAtEnd(texts), heartbeats, { haltStrategy: "either" })),
    {
      contentType: "text/event-stream",
      headers
    }
  )
