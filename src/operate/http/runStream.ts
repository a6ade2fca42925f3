/** The stream of a run, as server-sent events. The id of each event is the number of its entry. */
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
import { remoteObjects } from "../../durable/journal/remoteObjects.ts"
import type { Served } from "./readRuns.ts"
import { entryOf } from "./responseSchemas.ts"
import { eventStream, whileUnavailable } from "./sseResponse.ts"

/** A browser sends `Last-Event-ID` with the query of its first request, so the header takes precedence. */
export const streamOf = (
  definition: Served,
  id: string,
  { unlessBlocked, ...query }: ReadOptions,
  { accept, "last-event-id": last }: Headers.Headers
): Effect.Effect<HttpServerResponse.HttpServerResponse, RunNotFound, ServiceOf<AnyDefinition>> =>
  withClient(definition, (client) =>
    Effect.gen(function* () {
      let options = last === undefined ? query : { after: Number.parseInt(last, 10) }
      let run: LoadedRun | undefined
      const found = Effect.gen(function* () {
        run ??= yield* findRunForStream(client, id, options)
        return run
      })
      const entries = Stream.unwrap(
        Effect.map(found, (run) => streamEntries(client, run, { ...options, unlessBlocked }))
      )
      // The typed client sends neither header, and expects a stream.
      const reconnects = last !== undefined || accept?.includes("text/event-stream")
      const hasAll = Effect.flatMap(found, ({ status }) =>
        isEnded(status) && reconnects ? Effect.map(Stream.runHead(entries), Option.isNone) : Effect.succeed(false)
      )
      // A browser reconnects until a response has no content, or is an error. So the stream waits until the journal is available.
      if (yield* Effect.catchTag(hasAll, ["JournalUnavailable", "RunNotReady"], () => Effect.succeed(false)))
        return HttpServerResponse.empty({ status: 204 })
      const write = writerOf(definition.graph)
      const texts = Stream.mapArray(entries, (page) => {
        options = { after: page.at(-1)!.n }
        return [page.map((entry) => write(entry)).join("")]
      })
      // A Cloudflare Worker may have used up the calls of its request, so the browser has to send a new one.
      const retried = remoteObjects.has(client.journal) ? texts : Stream.retry(texts, whileUnavailable)
      const ended = Stream.catchTag(retried, "RunNotReady", (error) => Stream.succeed(blockedText(error, reconnects)))
      const all = Stream.concat(reconnects && run ? positionIn(run, options) : Stream.empty, ended)
      return eventStream(Stream.provideContext(all, yield* Effect.context<never>()))
    })
  )

/**
 * Names the blocked run or child, but not the reason, which may quote private data. The typed client would try to decode an event as an
 * entry, so it gets a comment, which it ignores.
 */
const blockedText = ({ runId, workflow }: RunNotReady, isBrowser: boolean | undefined): string => {
  const data = JSON.stringify({ workflow, runId })
  return isBrowser ? `event: blocked\ndata: ${data}\n\n` : `: blocked ${data}\n\n`
}

/** Gives a browser an id without an event, if it has to wait for its first one. It would otherwise apply `from` to the next run of the id. */
const positionIn = ({ stream, visit }: LoadedRun, { after, from = 0 }: StreamOptions): Stream.Stream<string> =>
  after === undefined && stream !== undefined && stream.next > 0 && stream.seq < from && from <= visit.seq
    ? Stream.succeed(`id: ${stream.next - 1}\n\n`)
    : Stream.empty

/** The readers of a run share its entries, and so their texts. */
const writerOf = Function.memoize((graph: Graph) => {
  const encode = Schema.encodeSync(entryOf(graph))
  return Function.memoize((entry: AnyEntry): string => `id: ${entry.n}\ndata: ${JSON.stringify(encode(entry))}\n\n`)
})
