/**
 * Lets a signal request also start the run. The run's input goes in the `start` query parameter, because the body is
 * the signal's payload.
 */
import { Effect, Result, Schema, SchemaAST } from "effect"
import { maxFullyCheckedLength } from "../../core/base/boundedIssues.ts"
import { priorities } from "../../core/base/status.ts"
import type { Graph, GraphSignal } from "../../core/graph/Graph.ts"
import { findStartProblem, type SignalStart } from "../../durable/client/signalWithStart.ts"
import { withIsoDates } from "../input/isoDates.ts"
import { findNestingIssue } from "../input/nesting.ts"
import { type Exposure, exposedEndpoints } from "./exposure.ts"
import { payloadParsing, rejectRequest } from "./requestLimits.ts"
import { hasLatestTag, NewRunId } from "./requestSchemas.ts"

/** Explains why this signal's endpoint cannot start runs, or returns `undefined` if it can. */
export const explainStartUnavailable = (graph: Graph, signal: GraphSignal, exposure: Exposure): string | undefined =>
  findStartProblem(signal, hasLatestTag(graph)) ??
  (exposedEndpoints(graph, exposure).has("startBySignal")
    ? undefined
    : 'these signals start no runs: remove `start`, or add "startBySignal" to `endpoints` on the server')

/**
 * Returns a parser for the `start` parameter. Values that are not JSON objects are ignored, because a webhook URL may
 * use `start` for something else.
 */
export const makeStartParser = (
  graph: Graph,
  signal: GraphSignal,
  exposure: Exposure
): ((id: string, url: string) => Effect.Effect<SignalStart | undefined>) => {
  const unavailableReason = explainStartUnavailable(graph, signal, exposure)
  // The cast is safe because the Layer has checked that every payload has a schema that needs no services.
  const input = graph.places.find(({ name }) => name === graph.start)!.payload as Schema.Codec<unknown>
  const options = Schema.Struct({
    input: SchemaAST.isVoid(input.ast) ? Schema.optionalKey(input) : input,
    priority: Schema.optionalKey(Schema.Literals(priorities))
  })
  const text = Schema.String.check(Schema.makeFilter(() => unavailableReason))
  const json = Schema.Unknown.check(Schema.makeFilter(findNestingIssue))
  const start = text.pipe(
    Schema.decodeTo(Schema.fromJsonString(json)),
    Schema.decodeTo(withIsoDates(Schema.toCodecJson(options)))
  )
  const decode = Schema.decodeUnknownResult(Schema.Struct({ id: NewRunId, start }), payloadParsing)
  return (id, url) => {
    const parameter = new URL(url, "http://localhost").searchParams.get("start")
    if (!parameter?.trimStart().startsWith("{")) return Effect.undefined
    const errors = parameter.length <= maxFullyCheckedLength ? "all" : "first"
    return Result.match(decode({ id, start: parameter }, { errors }), {
      onSuccess: ({ start }) => Effect.succeed(start),
      onFailure: ({ issue }) => rejectRequest("Query", issue)
    })
  }
}
