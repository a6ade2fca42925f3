/** Schemas of responses about the runs of a workflow. `types/HttpGroup` and `types/DurableRun` contain their types. */
import { Function, Record, Schema, SchemaTransformation } from "effect"
import { runStatuses } from "../../core/base/status.ts"
import type { Graph, GraphPlace } from "../../core/graph/Graph.ts"
import type { AnyDefinition } from "../../core/types/Table.ts"
import type { AnyEntry } from "../../durable/client/readStream.ts"
import type { HttpEvent } from "./HttpData.ts"
import { dataFields, named, shownEventOf, shownPayloadOf, tagFields } from "./payloadSchemas.ts"

const Time = Schema.String.annotate({ format: "date-time" }).pipe(
  Schema.decodeTo(Schema.DateTimeUtc, SchemaTransformation.dateTimeUtcFromString)
)

/** Statuses of runs that have an outcome. */
const WithOutcome = Schema.Literals(["done", "undone"])
const Status = Schema.Literals(runStatuses)

/** State or exit that the present definition cannot read. Its payload is not shown, because the definition does not say what to hide. */
const unread = { state: Schema.Undefined, stored: Schema.Struct({ state: Schema.String }) }

/** Returns the fields of a run. `where` contains the fields for its status and its state or exit. */
const runFields = (graph: Graph, where: Schema.Struct.Fields) => ({
  id: Schema.String,
  ...where,
  tags: Schema.Struct(tagFields(graph)),
  seq: Schema.Int,
  waitsFor: Schema.Array(Schema.String),
  callee: Schema.UndefinedOr(Schema.String),
  wakeAt: Schema.UndefinedOr(Time),
  reason: Schema.UndefinedOr(Schema.String),
  stalled: Schema.UndefinedOr(Schema.String),
  queuedFor: Schema.optional(Schema.String),
  attempt: Schema.Int,
  since: Time,
  startedAt: Time,
  version: Schema.Int
})

/** Returns the schema of a run in its present state, with its data. */
export const runOf = (graph: Graph): Schema.Top => {
  const { name: workflow, places, start } = graph
  const input = shownPayloadOf(graph, start)
  const signal = Schema.Struct({ signal: Schema.String, at: Time, reason: Schema.String, payload: Schema.Json })
  const left = Schema.Struct({ signal: Schema.String, at: Time, payload: Schema.Json })
  const data = {
    ...dataFields(graph),
    setAside: Schema.optionalKey(Schema.Array(named(`${workflow}SignalSetAside`, signal))),
    leftOver: Schema.optionalKey(Schema.Array(named(`${workflow}SignalLeftOver`, left)))
  }
  const run = (name: string, where: Schema.Struct.Fields) =>
    named(`${workflow}${name}`, Schema.Struct(runFields(graph, { ...where, ...data })))
  const runsAt = ({ kind, name }: GraphPlace) => {
    const payload = shownPayloadOf(graph, name)
    const state = Schema.Literal(name)
    const other = run(`At${name}`, { status: Status, state, payload, input })
    if (kind === "state") return [other]
    const outcome = Schema.Struct({ _tag: Schema.Literal(name), payload })
    return [run(`EndedAt${name}`, { status: WithOutcome, state, payload, outcome, input }), other]
  }
  const foreign = run("Unread", { status: Status, ...unread })
  return named(`${workflow}Run`, Schema.Union([...places.flatMap(runsAt), foreign]))
}

/** Returns the schema of a run in a list. */
const listedRunOf = Function.memoize((graph: Graph): Schema.Top => {
  const state = Schema.UndefinedOr(Schema.Literals(graph.places.map(({ name }) => name)))
  return named(`${graph.name}Listed`, Schema.Struct(runFields(graph, { status: Status, state })))
})

/** Returns the schema of a page of runs. */
export const runPageOf = (graph: Graph) =>
  Schema.Struct({ runs: Schema.Array(listedRunOf(graph)), next: Schema.optionalKey(Schema.String) })

/** Schemas of the responses that can contain data of a run. A response has only the fields of its schema. */
interface Answers {
  readonly run: Schema.Top
  readonly visit: Schema.Top
  readonly listedVisit: Schema.Top
  readonly event: EventSchema
}

/** Returns the schemas of runs, visits and events, with or without their data. */
export const answersOf = (graph: Graph, showData: boolean): Answers => (showData ? withData(graph) : withoutData(graph))

const withData = Function.memoize((graph: Graph): Answers => {
  const listedVisit = visits(graph, "ListedVisit", (payload) => ({ payload: Schema.optionalKey(payload) }))
  const visit = visits(graph, "Visit", (payload) => ({ payload }))
  return { run: runOf(graph), visit, listedVisit, event: eventOf(graph, listedVisit) }
})

const withoutData = Function.memoize((graph: Graph): Answers => {
  const visit = visits(graph, "VisitWithoutData", () => ({}))
  return { run: listedRunOf(graph), visit, listedVisit: visit, event: eventOf(graph, visit) }
})

const visits = (graph: Graph, name: string, data: (payload: Schema.Top) => Schema.Struct.Fields): Schema.Top => {
  const visit = (where: Schema.Struct.Fields) =>
    Schema.Struct({ seq: Schema.Int, ...where, at: Time, version: Schema.Int })
  const members = graph.places.map(({ name }) =>
    visit({ state: Schema.Literal(name), ...data(shownPayloadOf(graph, name)) })
  )
  // The history has hidden the secrets of such a payload. Servers of older releases do not send it.
  const stored = Schema.Struct({
    state: Schema.String,
    ...Record.map(data(Schema.Json), () => Schema.optionalKey(Schema.Json))
  })
  return named(`${graph.name}${name}`, Schema.Union([...members, visit({ ...unread, stored })]))
}

/** Returns the JSON schema of an entry in the stream of a run. An unread event has no payload, as the definition does not say what to hide. */
export const entryOf = Function.memoize((graph: Graph): Schema.Codec<AnyEntry, unknown> => {
  const entry = (tag: AnyEntry["_tag"], fields?: Schema.Struct.Fields) =>
    Schema.Struct({ _tag: Schema.Literal(tag), n: Schema.Int, group: Schema.Int, ...fields })
  const events = graph.events
    .filter(({ isStreamed }) => isStreamed)
    .map((event) => entry("Emitted", { event: Schema.Literal(event.name), payload: shownEventOf(graph, event) }))
  const unread = entry("Emitted", { event: Schema.Undefined, stored: Schema.Struct({ event: Schema.String }) })
  const all = named(`${graph.name}StreamEntry`, Schema.Union([...events, unread, entry("Kept"), entry("Discarded")]))
  // The schemas of stored values need no services.
  return Schema.toCodecJson(all) as Schema.Top as Schema.Codec<AnyEntry, unknown>
})

/** Schema of an event, with the types before and after encoding. */
export interface EventSchema
  extends Schema.Codec<HttpEvent<AnyDefinition>, { id: string; event: string; data: string }> {}

/** Returns the schema of an event of a run, in the format of server-sent events. */
const eventOf = (graph: Graph, visit: Schema.Top): EventSchema => {
  const events = { visit, ended: listedRunOf(graph) }
  const members = Object.entries(events).map(([event, data]) => {
    const json = Schema.fromJsonString(Schema.toCodecJson(data))
    return Schema.Struct({ id: Schema.String, event: Schema.Literal(event), data: json })
  })
  // The schemas of stored values need no services.
  return Schema.Union(members) as Schema.Top as EventSchema
}
