/**
 * Handlers that a module exports, singly or in records, and lost handlers among them. Two records may each have a handler for the same
 * state. If they are spread into one record, `implement` sees only the last of these handlers.
 */
import { Array, Option, Predicate } from "effect"
import { HandlerTypes, isHandler } from "../../core/builder/Handler.ts"
import { PartsKey, type WorkflowParts } from "../../core/builder/Implementation.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { HandlerSpec, HandlerValue } from "../../core/graph/HandlerSpec.ts"

/** Returns the parts of a workflow; none for any other value. */
export const partsOf = (value: unknown): Option.Option<WorkflowParts> =>
  Predicate.hasProperty(value, PartsKey) ? Option.some(value[PartsKey] as WorkflowParts) : Option.none()

/**
 * Returns the problems of the workflow with a graph. A state has a problem if the module exports several handlers for it, and its
 * workflows do not use all of them.
 */
export const overlaps = (
  graph: Graph,
  workflows: ReadonlyMap<Graph, WorkflowParts>,
  module: Readonly<Record<string, unknown>>
): ReadonlyArray<string> => {
  const parts = workflows.get(graph)
  if (parts === undefined) return []
  const used = [...workflows.values()]
  const isUsed = ({ state, work }: Exported) =>
    used.some(({ specs }) => Option.exists(Option.fromUndefinedOr(specs.get(state)), (spec) => workOf(spec) === work))
  const handlers = handlersIn(module, parts.definition)
  return [...parts.specs.keys()].flatMap((state) => {
    const own = handlers.filter((handler) => handler.state === state)
    const different = Array.dedupeWith(own, (one, other) => one.work === other.work)
    const lost = different.filter((handler) => !isUsed(handler)).map(({ name }) => name)
    if (different.length < 2 || lost.length === 0) return []
    const all = different.map(({ name }) => name).join(", ")
    return [`state '${state}' has ${different.length} handlers (${all}), and no workflow uses ${lost.join(", ")}`]
  })
}

/** Handler of a state, with the name of its export. */
interface Exported {
  readonly name: string
  readonly state: string
  readonly work: unknown
}

const handlersIn = (module: Readonly<Record<string, unknown>>, definition: Graph): ReadonlyArray<Exported> =>
  Object.entries(module).flatMap(([name, value]) =>
    isHandler(value)
      ? ofDefinition(name, value[HandlerTypes], definition)
      : recordEntries(value, definition).flatMap(([state, handler]) =>
          isHandler(handler)
            ? ofDefinition(`${name}.${state}`, handler[HandlerTypes], definition)
            : [{ name: `${name}.${state}`, state, work: handler }]
        )
  )

const ofDefinition = (name: string, value: HandlerValue, definition: Graph): ReadonlyArray<Exported> =>
  value.definition === definition ? [{ name, state: value.state, work: workOf(value.spec) }] : []

/**
 * Returns the entries of a record of handlers. Such a record contains only functions and handlers, by state. Any other value gives no
 * entries.
 */
const recordEntries = (value: unknown, { places }: Graph): ReadonlyArray<[string, unknown]> => {
  const states = new Set(places.filter(({ kind }) => kind === "state").map(({ name }) => name))
  const entries = Option.getOrElse(entriesOf(value), () => [])
  return entries.every(([key, value]) => states.has(key) && (Predicate.isFunction(value) || isHandler(value)))
    ? entries
    : []
}

/** Returns the properties of a value. The value can be any export of a module, and may throw when it is read. */
const entriesOf = Option.liftThrowable((value: unknown) => (Predicate.isObject(value) ? Object.entries(value) : []))

/** Returns a value that identifies the work of a handler, regardless of its policies. */
const workOf = ({ work }: HandlerSpec): unknown => {
  if (work._tag === "task") return work.run
  return work._tag === "wait" ? work.cases : work
}
