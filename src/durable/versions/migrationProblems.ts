/**
 * Validates a workflow's migrations: they must form a chain that leads to the current version, and must cover every
 * removed state.
 */
import type { Graph } from "../../core/graph/Graph.ts"
import type { AnyMigration } from "./Migration.ts"

/** JavaScript may pass anything as `migrations`, such as the names of SQL files. */
export const migrationListProblems = (given: unknown): ReadonlyArray<string> =>
  Array.isArray(given) && given.every((value) => value?.from !== undefined && value.to !== undefined)
    ? []
    : ["`migrations` is not an array of the results of `Durable.migrate`"]

export const migrationProblems = (graph: Graph, migrations: ReadonlyArray<AnyMigration>): ReadonlyArray<string> =>
  migrations.flatMap((migration, index) => {
    const { from, to } = migration
    const isLast = to.version === graph.version
    const problems = [
      ...(from.name === graph.name && to.name === graph.name ? [] : ["it is for another workflow"]),
      ...(from.version < to.version ? [] : ["it does not lead to a later version"]),
      ...(isLast || migrations.some((next) => next.from.version === to.version)
        ? []
        : [
            to.version > graph.version
              ? `it goes beyond version ${graph.version} of the workflow: remove it`
              : `no migration from version ${to.version} to ${graph.version}: add one`
          ]),
      ...(migrations.findIndex((other) => other.from.version === from.version) < index
        ? ["there are two migrations from this version: remove one"]
        : []),
      ...caseProblems(migration),
      ...unusedConversionProblems(migration)
    ]
    return problems.map((problem) => `the migration from version ${from.version} to ${to.version}: ${problem}`)
  })

/**
 * Selects the migrations that form a complete chain to `graph`. A client may share its options with a worker, so they
 * can include migrations for another workflow or to a later version. A chain that stops short would pass off old data as
 * current.
 */
export const migrationsLeadingTo = (graph: Graph, given: ReadonlyArray<AnyMigration>): ReadonlyArray<AnyMigration> => {
  const own = [...new Set(given)].filter(({ from, to }) => from.name === graph.name && to.name === graph.name)
  const chain: Array<AnyMigration> = []
  const leadsToGraph = ({ from, to }: AnyMigration): boolean =>
    from.version < to.version &&
    (to.version === graph.version || chain.some((next) => next.from.version === to.version))
  for (const version of [...new Set(own.map(({ from }) => from.version))].sort((a, b) => b - a)) {
    const [migration, ...rivals] = own.filter((other) => other.from.version === version && leadsToGraph(other))
    if (migration !== undefined && rivals.length === 0 && caseProblems(migration).length === 0) chain.unshift(migration)
  }
  return chain
}

/**
 * Finds missing and unknown state names in a migration. Only the compiler can check whether a changed payload still
 * fits.
 */
const caseProblems = ({
  cases: { states = {}, undo = {}, undoBranches = {} },
  from,
  to
}: AnyMigration): ReadonlyArray<string> => {
  const statesOf = ({ places }: Graph) => places.filter(({ kind }) => kind === "state").map(({ name }) => name)
  const old = statesOf(from)
  const next = statesOf(to)
  return [
    ...old
      .filter((name) => !next.includes(name) && !Object.hasOwn(states, name))
      .map((name) => `state '${name}' no longer exists: add \`states: { ${name}: ({ to }) => ... }\``),
    ...[...Object.keys(states), ...Object.keys(undo), ...Object.keys(undoBranches)]
      .filter((name) => !old.includes(name))
      .map((name) => `'${name}' is not a state of version ${from.version}`)
  ]
}

/** A signal is converted only if both versions have it, so a function for any other signal would never be called. */
export const unusedConversionProblems = ({ cases, from, to }: AnyMigration): ReadonlyArray<string> =>
  Object.entries(cases.signals ?? {}).flatMap(([name, convert]) => {
    const lacking = [from, to].filter(({ signals }) => !signals.some((signal) => signal.name === name))
    if (convert === undefined || lacking.length === 0) return []
    const cause = lacking.length === 1 ? `version ${lacking[0]!.version} has no` : "neither version has the"
    return `\`signals.${name}\` would never be called, because ${cause} signal '${name}': use the same name in both versions, or remove the function`
  })
