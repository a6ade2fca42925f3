/** Workflows of a module that continue runs after a deploy, with their migrations. */
import { Effect } from "effect"
import { migrationProblems } from "../../durable/versions/migrationProblems.ts"
import type { Deployed } from "../deploy/compareDefinition.ts"
import type { Exports } from "./moduleExports.ts"
import { refusal, type UserError } from "./userErrors.ts"

/** Returns the workflows of a module. For a name without a workflow, it returns the latest definition. */
export const servedBy = ({ found, migrations }: Exports): Effect.Effect<ReadonlyArray<Deployed>, UserError> => {
  const serving = found.filter(
    ({ graph, kind }) =>
      kind === "workflow" ||
      !found.some(
        (other) => other.graph.name === graph.name && (other.kind === "workflow" || other.graph.version > graph.version)
      )
  )
  return Effect.forEach(serving, ({ graph, shared, specs }) => {
    // A workflow of an older version may be exported beside its successor. It then continues its own runs.
    const own = migrations.filter(({ to }) => to.name === graph.name && to.version <= graph.version)
    const problems = migrationProblems(graph, own)
    return problems.length > 0
      ? Effect.fail(refusal.migrationsRefused(graph.name, problems))
      : Effect.succeed({ graph, migrations: own, shared, specs })
  })
}
