/**
 * Serves the events that a run emits as server-sent events. Each event's id is its entry number in the run's stream.
 */
import { Effect, Function, Option, Schema, Stream } from "effect"
import { type Headers, HttpServerResponse } from "effect/http"
import type { RunNotFound } from "../../core/base/Errors.ts"
import { isEnded } from "../../core/base/status.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { AnyDefinition, ServiceOf } from "../../core/types/Table.ts"
import { type AnyEntry, findRunForStream, type ReadOptions, streamEntries } from "../../durable/client/readStream.ts"
import type { StreamOptions } from "../../durable/client/StreamEntry.ts"
import { withClient } from "../../durable/client/service.ts"
import type { RunNotReady } from "../../durable/journal/durableErrors.ts"
import type { LoadedRun } from "../../durable/journal/Journal.ts"
import type { ServedDefinition } from "./readRuns.ts"
import { streamEntrySchema } from "./responseSchemas.ts"
import { sseResponse, whileUnavailable } from "./sseResponse.ts"

/** `Last-Event-ID` overrides the query, because a reconnecting browser repeats the query of its first request. */
export const respondWithStream = (
  definition: ServedDefinition,
  id: string,
  { unlessBlocked, ...query }: ReadOptions,
  { accept, "last-event-id": lastEventId }: Headers.Headers
): Effect.Effect<HttpServerResponse.HttpServerResponse, RunNotFound, ServiceOf<AnyDefinition>> =>
  withClient(definition, (client) =>
    Effect.gen(function* () {
      let options = lastEventId === undefined ? query : { after: Number.parseInt(lastEventId, 10) }
      let run: LoadedRun | undefined
      const loadRun = Effect.gen(function* () {
        run ??= yield* findRunForStream(client, id, options)
        return run
      })
      const entries = Stream.unwrap(
        Effect.map(loadRun, (run) => streamEntries(client, run, { ...options, unlessBlocked }))
      )
      // Detect a browser's `EventSource`, which sends `Last-Event-ID` or `Accept: text/event-stream`. Effect's typed
      // HTTP client sends neither, and must never get a 204.
      const isEventSource = lastEventId !== undefined || accept?.includes("text/event-stream")
      const hasSeenEverything = Effect.flatMap(loadRun, ({ status }) =>
        isEnded(status) && isEventSource ? Effect.map(Stream.runHead(entries), Option.isNone) : Effect.succeed(false)
      )
      // Status 204 tells the browser to stop reconnecting. If the check fails temporarily, open the stream anyway,
      // because the browser would not reconnect after an error status either.
      if (yield* Effect.catchTag(hasSeenEverything, ["JournalUnavailable", "RunNotReady"], () => Effect.succeed(false)))
        return HttpServerResponse.empty({ status: 204 })
      const write = makeEntryWriter(definition.graph)
      const chunks = Stream.mapArray(entries, (page) => {
        options = { after: page.at(-1)!.n }
        return [page.map((entry) => write(entry)).join("")]
      })
      // Do not retry in a Cloudflare Worker, which may have reached its limit of subrequests. The browser will
      // reconnect by itself.
      const retried = client.journal.remote ? chunks : Stream.retry(chunks, whileUnavailable)
      const ended = Stream.catchTag(retried, "RunNotReady", (error) =>
        Stream.succeed(formatBlockedEvent(error, isEventSource))
      )
      const body = Stream.concat(isEventSource && run ? initialPosition(run, options) : Stream.empty, ended)
      return sseResponse(Stream.provideContext(body, yield* Effect.context<never>()))
    })
  )

/**
 * Tells the client which run is blocked, but not why, since the reason may quote private data. Browsers get a `blocked`
 * event. Effect's typed HTTP client would mistake that event for output of the run, so it gets an SSE comment instead.
 */
const formatBlockedEvent = ({ runId, workflow }: RunNotReady, isBrowser: boolean | undefined): string => {
  const data = JSON.stringify({ workflow, runId })
  return isBrowser ? `event: blocked\ndata: ${data}\n\n` : `: blocked ${data}\n\n`
}

/**
 * Sends an event id without data to a browser that is still waiting for its first event. If the browser reconnects, it
 * resumes from that id. Otherwise it would resume from the step number in `from`. By then a newer run may have reused
 * the run id, and the browser would read the wrong run.
 */
const initialPosition = ({ stream, visit }: LoadedRun, { after, from = 0 }: StreamOptions): Stream.Stream<string> =>
  after === undefined && stream !== undefined && stream.next > 0 && stream.seq < from && from <= visit.seq
    ? Stream.succeed(`id: ${stream.next - 1}\n\n`)
    : Stream.empty

/** Memoized so that each entry is serialized only once, however many clients read the run. */
const makeEntryWriter = Function.memoize((graph: Graph) => {
  const encode = Schema.encodeSync(streamEntrySchema(graph))
  return Function.memoize((entry: AnyEntry): string => `id: ${entry.n}\ndata: ${JSON.stringify(encode(entry))}\n\n`)
})
