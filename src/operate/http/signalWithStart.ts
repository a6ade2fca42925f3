/** The query parameter `start` of a signal. The body of that request is the payload of the signal, so the input of the run cannot be there. */
import { Effect, Result, Schema, SchemaAST } from "effect"
import { HttpApiError } from "effect/http-api"
import { priorities } from "../../core/base/status.ts"
import type { Graph, GraphSignal } from "../../core/graph/Graph.ts"
import { strictCoercion } from "../../core/graph/standardSchema/strictRequests.ts"
import { findStartProblem, type SignalStart } from "../../durable/client/signalWithStart.ts"
import { type Exposure, exposedEndpoints } from "./exposure.ts"
import { hasLatest, NewRunId } from "./requestSchemas.ts"

/** Returns why the endpoint of a signal starts no run; `undefined` if it does. */
export const whyNotOffered = (graph: Graph, signal: GraphSignal, exposure: Exposure): string | undefined =>
  findStartProblem(signal, hasLatest(graph)) ??
  (exposedEndpoints(graph, exposure).has("startBySignal")
    ? undefined
    : 'these signals start no runs: remove `start`, or add "startBySignal" to `endpoints` on the server')

/** Returns a function that reads the parameter from a URL. A value that is no object belongs to the client, as in the URL of a webhook. */
export const startReader = (
  graph: Graph,
  signal: GraphSignal,
  exposure: Exposure
): ((id: string, url: string) => Effect.Effect<SignalStart | undefined>) => {
  const why = whyNotOffered(graph, signal, exposure)
  // The Layer has checked that each payload has a schema, and that it needs no services.
  const input = graph.places.find(({ name }) => name === graph.start)!.payload as Schema.Codec<unknown>
  const options = Schema.Struct({
    input: SchemaAST.isVoid(input.ast) ? Schema.optionalKey(input) : input,
    priority: Schema.optionalKey(Schema.Literals(priorities))
  })
  const text = Schema.String.check(Schema.makeFilter(() => why))
  const start = text.pipe(Schema.decodeTo(Schema.fromJsonString(Schema.toCodecJson(options))))
  const read = Schema.decodeUnknownResult(Schema.Struct({ id: NewRunId, start }), {
    ...strictCoercion,
    errors: "all",
    onExcessProperty: "error"
  })
  return (id, url) => {
    const given = new URL(url, "http://localhost").searchParams.get("start")
    if (!given?.trimStart().startsWith("{")) return Effect.undefined
    return Result.match(read({ id, start: given }), {
      onSuccess: ({ start }) => Effect.succeed(start),
      // The server responds to this error, so no endpoint declares it.
      onFailure: (cause) =>
        Effect.fail(new HttpApiError.HttpApiSchemaError({ kind: "Query", cause })) as Effect.Effect<never>
    })
  }
}
