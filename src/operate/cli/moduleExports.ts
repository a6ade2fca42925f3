/**
 * Finds the definitions, workflows and migrations that the user's module exports. They may come from another copy of
 * this package, so they are recognized by their shape.
 */
import { Array, Effect, Option, Predicate, Schema } from "effect"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { HandlerSpec } from "../../core/graph/HandlerSpec.ts"
import { definitionProblems } from "../../core/graph/validate.ts"
import { GroupMigrationsKey, type UntypedGroup } from "../../durable/group.ts"
import type { AnyMigration } from "../../durable/versions/Migration.ts"
import { loadModule, type ModuleSource } from "./loadModule.ts"
import { findShadowedHandlers, getWorkflowParts } from "./shadowedHandlers.ts"
import { cliErrors, type UserError } from "./userErrors.ts"

export interface ExportedWorkflow {
  /** The export name to use in messages. It is `default` only if the value has no named export. */
  readonly name: string
  /** Every name under which the module exports this value. */
  readonly names: ReadonlyArray<string>
  readonly kind: "definition" | "workflow"
  readonly graph: Graph
  /** The description of each state's handler, by state name. `undefined` for a definition, which has no handlers. */
  readonly specs: ReadonlyMap<string, HandlerSpec> | undefined
  /** Validation errors in the definition, plus any exported handlers that are shadowed by another handler. */
  readonly problems: ReadonlyArray<string>
}

export interface ModuleExports {
  readonly file: string
  readonly names: ReadonlyArray<string>
  readonly found: Array.NonEmptyReadonlyArray<ExportedWorkflow>
  /** Migrations that the module exports, directly, in arrays or in a `Durable.group`. */
  readonly migrations: ReadonlyArray<AnyMigration>
}

export const loadExports = Effect.fnUntraced(function* (source: ModuleSource) {
  const { file } = source
  const module = yield* loadModule(source)
  // Node exposes a CommonJS module's default export a second time, under the name `module.exports`.
  const names = Object.keys(module).filter((name) => name !== "module.exports")
  const exported = names.map((name) => ({ name, value: module[name] }))
  const values = [...exported, ...exported.flatMap(contentsOfGroup)]
  const graphs = values.flatMap(({ name, value }) =>
    Option.toArray(extractGraph(value)).map((graph) => ({ name, value, graph }))
  )
  const workflows = new Map(
    graphs.flatMap(({ graph, value }) =>
      Option.toArray(getWorkflowParts(value)).map((parts) => [graph, parts] as const)
    )
  )
  const found = [...new Set(graphs.map(({ graph }) => graph))].map((graph): ExportedWorkflow => {
    const exportNames = graphs.filter((candidate) => candidate.graph === graph).map(({ name }) => name)
    return {
      name: exportNames.find((name) => name !== "default") ?? "default",
      names: exportNames,
      kind: graph.policies === undefined ? "definition" : "workflow",
      graph,
      specs: workflows.get(graph)?.specs,
      problems: [...definitionProblems(graph), ...findShadowedHandlers(graph, workflows, module)]
    }
  })
  if (!Array.isReadonlyArrayNonEmpty(found)) return yield* cliErrors.nothingFound(file, names)
  const migrations = values.flatMap(({ value }) => Array.ensure(value)).filter(isMigration)
  return { file, names, found, migrations: [...new Set(migrations)] } satisfies ModuleExports
})

interface NamedValue {
  readonly name: string
  readonly value: unknown
}

/** Returns a group's workflows and migrations as if the module had exported them, or nothing for any other value. */
const contentsOfGroup = ({ name, value }: NamedValue): ReadonlyArray<NamedValue> =>
  isGroup(value)
    ? [
        ...value.workflows.map((workflow, index) => ({ name: `${name}.workflows[${index}]`, value: workflow })),
        { name, value: value[GroupMigrationsKey] }
      ]
    : []

/** Tests for an array, because an exported Proxy may claim to have every property. */
const isGroup = (value: unknown): value is UntypedGroup => Option.exists(tryReadMigrations(value), Array.isArray)

const tryReadMigrations = Option.liftThrowable(
  (value: unknown) => Predicate.hasProperty(value, GroupMigrationsKey) && value[GroupMigrationsKey]
)

/**
 * Returns the export that `--export` names. Without that flag, the module must export exactly one workflow or
 * definition.
 */
export const chooseExport = (
  { file, found, names }: ModuleExports,
  name: Option.Option<string>
): Effect.Effect<ExportedWorkflow, UserError> => {
  const descriptions = found.map(formatExportName)
  if (Option.isSome(name)) {
    const chosen = found.find((exported) => exported.names.includes(name.value))
    return chosen === undefined
      ? Effect.fail(cliErrors.exportNotFound(file, name.value, names.includes(name.value), descriptions))
      : Effect.succeed(chosen)
  }
  // Exporting both a definition and the workflow that implements it is not ambiguous: choose the workflow.
  const [first = found[0], ...others] = found.filter((exported) => findImplementations(exported, found).length === 0)
  return others.length === 0 ? Effect.succeed(first) : Effect.fail(cliErrors.severalFound(file, descriptions))
}

export const findImplementations = (
  { graph, kind }: ExportedWorkflow,
  found: ReadonlyArray<ExportedWorkflow>
): ReadonlyArray<ExportedWorkflow> =>
  kind === "workflow"
    ? []
    : // A workflow's graph is a copy of its definition's graph, but both share the same `entries` array.
      found.filter((candidate) => candidate.kind === "workflow" && candidate.graph.entries === graph.entries)

export const formatExportName = ({ graph, kind, name }: ExportedWorkflow): string =>
  `${escapeControlChars(name)} (${kind} '${escapeControlChars(graph.name)}')`

/**
 * Returns the graph if the value is a definition or workflow. Only the shape is checked, because the value may come
 * from another copy of this package.
 */
export const extractGraph = (value: unknown): Option.Option<Graph> => Option.filter(tryReadGraph(value), isGraph)

/** Reading `graph` from an arbitrary export may throw, so errors become `None`. */
const tryReadGraph = Option.liftThrowable((value: unknown) => Predicate.hasProperty(value, "graph") && value.graph)

/** An export that throws when its properties are read does not count as a migration. */
const isMigration = (value: unknown): value is AnyMigration => Option.getOrElse(tryMatchMigration(value), () => false)

const tryMatchMigration = Option.liftThrowable(
  (value: unknown) =>
    Predicate.hasProperty(value, "cases") &&
    Predicate.hasProperty(value, "from") &&
    Predicate.hasProperty(value, "to") &&
    hasGraphShape(value.from) &&
    hasGraphShape(value.to)
)

const GraphShape = Schema.Struct({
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

const hasGraphShape = Schema.is(GraphShape)

const isGraph = (value: unknown): value is Graph => hasGraphShape(value)
