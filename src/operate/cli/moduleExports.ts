/** Definitions and workflows that a module exports. */
import { Array, Effect, Option, Predicate, Schema } from "effect"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { HandlerSpec, Policy } from "../../core/graph/HandlerSpec.ts"
import { definitionProblems } from "../../core/graph/validate.ts"
import type { AnyMigration } from "../../durable/versions/Migration.ts"
import { load, type Source } from "./loadModule.ts"
import { overlaps, partsOf } from "./shadowedHandlers.ts"
import { refusal, type UserError } from "./userErrors.ts"

/** Definition or workflow, with the names of its exports. */
export interface Found {
  /** Name of the export; `default` only if it has no other name. */
  readonly name: string
  /** Names of all exports with this value. */
  readonly names: ReadonlyArray<string>
  readonly kind: "definition" | "workflow"
  readonly graph: Graph
  /** Handlers of a workflow as data, by state. */
  readonly specs: ReadonlyMap<string, HandlerSpec> | undefined
  /** Policies that the handlers share. */
  readonly shared: ReadonlyArray<Policy> | undefined
  /** Problems of the definition, and exported handlers that no workflow uses. */
  readonly problems: ReadonlyArray<string>
}

export interface Exports {
  readonly file: string
  readonly names: ReadonlyArray<string>
  readonly found: Array.NonEmptyReadonlyArray<Found>
  /** Migrations that the module exports, singly or in lists. */
  readonly migrations: ReadonlyArray<AnyMigration>
}

/** Loads a module, and finds its definitions and workflows. Fails if there are none. */
export const findIn = Effect.fnUntraced(function* (source: Source) {
  const { file } = source
  const module = yield* load(source)
  // Node 24 repeats the default export of a CommonJS module under this name.
  const names = Object.keys(module).filter((name) => name !== "module.exports")
  const graphs = names.flatMap((name) => Option.toArray(graphOf(module[name])).map((graph) => ({ name, graph })))
  const workflows = new Map(
    graphs.flatMap(({ graph, name }) => Option.toArray(partsOf(module[name])).map((parts) => [graph, parts] as const))
  )
  const found = [...new Set(graphs.map(({ graph }) => graph))].map((graph): Found => {
    const own = graphs.filter((other) => other.graph === graph).map(({ name }) => name)
    return {
      name: own.find((name) => name !== "default") ?? "default",
      names: own,
      kind: graph.policies === undefined ? "definition" : "workflow",
      graph,
      specs: workflows.get(graph)?.specs,
      shared: workflows.get(graph)?.shared.policies,
      problems: [...definitionProblems(graph), ...overlaps(graph, workflows, module)]
    }
  })
  if (!Array.isReadonlyArrayNonEmpty(found)) return yield* refusal.nothingFound(file, names)
  const migrations = names.flatMap((name) => Array.ensure(module[name])).filter(isMigration)
  return { file, names, found, migrations: [...new Set(migrations)] } satisfies Exports
})

/** Returns the definition or workflow with a name. Without a name, the module must have only one. */
export const choose = (
  { file, found, names }: Exports,
  name: Option.Option<string>
): Effect.Effect<Found, UserError> => {
  const described = found.map(describeFound)
  if (Option.isSome(name)) {
    const chosen = found.find((one) => one.names.includes(name.value))
    return chosen === undefined
      ? Effect.fail(refusal.exportNotFound(file, name.value, names.includes(name.value), described))
      : Effect.succeed(chosen)
  }
  // A workflow contains all data of its definition. So the definition is not a second choice.
  const [first = found[0], ...others] = found.filter((one) => workflowsOf(one, found).length === 0)
  return others.length === 0 ? Effect.succeed(first) : Effect.fail(refusal.severalFound(file, described))
}

/** Returns the workflows that implement a definition. */
export const workflowsOf = ({ graph, kind }: Found, found: ReadonlyArray<Found>): ReadonlyArray<Found> =>
  kind === "workflow"
    ? []
    : // The graph of a workflow is a copy, but its `entries` are the same object as in the definition.
      found.filter((other) => other.kind === "workflow" && other.graph.entries === graph.entries)

/** Name of an export in the output of the command. */
export const describeFound = ({ graph, kind, name }: Found): string =>
  `${escapeControlChars(name)} (${kind} '${escapeControlChars(graph.name)}')`

/**
 * Returns the graph of a definition or a workflow. The value may come from another copy of this package, so only its structure is checked.
 */
export const graphOf = (value: unknown): Option.Option<Graph> => Option.filter(graphProperty(value), isGraph)

/** Returns the `graph` of a value. The value can be any export of a module, and may throw when it is read. */
const graphProperty = Option.liftThrowable((value: unknown) => Predicate.hasProperty(value, "graph") && value.graph)

/** Returns whether a value is a migration. The value can be any export of a module, and may throw when it is read. */
const isMigration = (value: unknown): value is AnyMigration => Option.getOrElse(migrationShape(value), () => false)

const migrationShape = Option.liftThrowable(
  (value: unknown) =>
    Predicate.hasProperty(value, "cases") &&
    Predicate.hasProperty(value, "from") &&
    Predicate.hasProperty(value, "to") &&
    isShape(value.from) &&
    isShape(value.to)
)

const Shape = Schema.Struct({
  name: Schema.String,
  start: Schema.String,
  entries: Schema.Array(Schema.String),
  places: Schema.Array(
    Schema.Struct({
      kind: Schema.Literals(["state", "exit"]),
      name: Schema.String,
      targets: Schema.Array(Schema.String)
    })
  ),
  fallback: Schema.Array(Schema.String),
  signals: Schema.Array(Schema.Struct({ name: Schema.String })),
  cells: Schema.Record(Schema.String, Schema.Unknown)
})

const isShape = Schema.is(Shape)

const isGraph = (value: unknown): value is Graph => isShape(value)
