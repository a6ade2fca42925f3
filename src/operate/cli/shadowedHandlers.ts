/**
 * Detects handlers that are lost by accident. If two records both have a handler for the same state and are spread into
 * one, as in `implement({ ...payments, ...shipping })`, the last one silently wins. We can notice this when the module
 * exports both handlers, directly or in records.
 */
import { Array, Option, Predicate } from "effect"
import { toStateWork } from "../../core/builder/childCalls.ts"
import { HandlerTypes, isHandler } from "../../core/builder/Handler.ts"
import { PartsKey, type WorkflowParts } from "../../core/builder/Implementation.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { HandlerSpec, HandlerValue } from "../../core/graph/HandlerSpec.ts"
import type { AnyFunction } from "../../core/types/Result.ts"

/**
 * Returns a workflow's internals, or `None` if the value is not a workflow. The cast is safe because only workflows
 * have `PartsKey`.
 */
export const getWorkflowParts = (value: unknown): Option.Option<WorkflowParts> =>
  Predicate.hasProperty(value, PartsKey) ? Option.some(value[PartsKey] as WorkflowParts) : Option.none()

/**
 * Reports each state for which the module exports several handlers, unless the module's workflows use all of those
 * handlers.
 */
export const findShadowedHandlers = (
  graph: Graph,
  workflows: ReadonlyMap<Graph, WorkflowParts>,
  module: Readonly<Record<string, unknown>>
): ReadonlyArray<string> => {
  const parts = workflows.get(graph)
  if (parts === undefined) return []
  const allWorkflows = [...workflows.values()]
  const isUsed = ({ state, work }: ExportedHandler) =>
    allWorkflows.some(({ specs }) =>
      Option.exists(Option.fromUndefinedOr(specs.get(state)), (spec) => workIdentity(spec) === work)
    )
  const handlers = findExportedHandlers(module, parts.definition)
  return [...parts.specs.keys()].flatMap((state) => {
    const stateHandlers = handlers.filter((handler) => handler.state === state)
    const distinctHandlers = Array.dedupeWith(stateHandlers, (a, b) => a.work === b.work)
    const unusedNames = distinctHandlers.filter((handler) => !isUsed(handler)).map(({ name }) => name)
    if (distinctHandlers.length < 2 || unusedNames.length === 0) return []
    const allNames = distinctHandlers.map(({ name }) => name).join(", ")
    return [
      `state '${state}' has ${distinctHandlers.length} handlers (${allNames}), and no workflow uses ${unusedNames.join(", ")}`
    ]
  })
}

/** A handler that the module exports. `name` is the export's name, such as `charge` or `payments.Charge`. */
interface ExportedHandler {
  readonly name: string
  readonly state: string
  readonly work: unknown
}

const findExportedHandlers = (
  module: Readonly<Record<string, unknown>>,
  definition: Graph
): ReadonlyArray<ExportedHandler> =>
  Object.entries(module).flatMap(([name, value]) =>
    isHandler(value)
      ? keepIfForDefinition(name, value[HandlerTypes], definition)
      : handlerRecordEntries(value, definition).flatMap(([state, handler]) =>
          isHandler(handler)
            ? keepIfForDefinition(`${name}.${state}`, handler[HandlerTypes], definition)
            : // The cast is safe because each entry is a handler or a function.
              [{ name: `${name}.${state}`, state, work: workIdentity({ work: toStateWork(handler as AnyFunction) }) }]
        )
  )

const keepIfForDefinition = (name: string, value: HandlerValue, definition: Graph): ReadonlyArray<ExportedHandler> =>
  value.definition === definition ? [{ name, state: value.state, work: workIdentity(value.spec) }] : []

/**
 * Returns the value's entries if it looks like a record of handlers, meaning that every key is a state name and every
 * value is a function or handler. Otherwise returns an empty array.
 */
const handlerRecordEntries = (value: unknown, { places }: Graph): ReadonlyArray<[string, unknown]> => {
  const states = new Set(places.filter(({ kind }) => kind === "state").map(({ name }) => name))
  const entries = Option.getOrElse(tryGetEntries(value), () => [])
  return entries.every(([key, value]) => states.has(key) && (Predicate.isFunction(value) || isHandler(value)))
    ? entries
    : []
}

/** An exported object's getters may throw, so errors become `None`. */
const tryGetEntries = Option.liftThrowable((value: unknown) => (Predicate.isObject(value) ? Object.entries(value) : []))

/**
 * Returns a value that identifies a handler's code. Adding a policy, such as a retry, to the handler does not change
 * this value.
 */
const workIdentity = ({ work }: Pick<HandlerSpec, "work">): unknown => {
  if (work._tag === "task") return work.run
  return work._tag === "wait" || work._tag === "call" ? work.cases : work
}
