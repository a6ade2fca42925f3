/** Works out which of a module's exports would execute runs after a deploy, and which migrations belong to each. */
import { Effect } from "effect"
import { migrationProblems } from "../../durable/versions/migrationProblems.ts"
import type { Deployed } from "../deploy/compareDefinition.ts"
import type { ModuleExports } from "./moduleExports.ts"
import { cliErrors, type UserError } from "./userErrors.ts"

/**
 * Returns every exported workflow with its migrations. If a module exports only the definitions of a workflow and no
 * implementation, the latest definition is used.
 */
export const findDeployedWorkflows = ({
  found,
  migrations
}: ModuleExports): Effect.Effect<ReadonlyArray<Deployed>, UserError> => {
  const deployed = found.filter(
    ({ graph, kind }) =>
      kind === "workflow" ||
      !found.some(
        (other) => other.graph.name === graph.name && (other.kind === "workflow" || other.graph.version > graph.version)
      )
  )
  return Effect.forEach(deployed, ({ graph, specs }) => {
    // A module may export both version 1 and version 2 of a workflow. Version 1 then keeps executing its own runs, so
    // it must not get the migration to version 2.
    const applicableMigrations = migrations.filter(({ to }) => to.name === graph.name && to.version <= graph.version)
    const problems = migrationProblems(graph, applicableMigrations)
    return problems.length > 0
      ? Effect.fail(cliErrors.invalidMigrations(graph.name, problems))
      : Effect.succeed({ graph, migrations: applicableMigrations, specs })
  })
}
