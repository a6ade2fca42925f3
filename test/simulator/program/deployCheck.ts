/** Runs the same comparison as `sluice check --against`, but in memory rather than on published files. */
import { Option } from "effect"
import type { AnyMigration } from "../../../src/durable/versions/Migration.ts"
import { getWorkflowParts } from "../../../src/operate/cli/shadowedHandlers.ts"
import { unsafeChanges } from "../../../src/operate/deploy/changedHandlers.ts"
import { compareDefinition, type Deployed } from "../../../src/operate/deploy/compareDefinition.ts"
import { type Published, toPublished } from "../../../src/operate/deploy/publishedDefinitions.ts"
import type { Application } from "./application.ts"

/** The first workflow is the root, which alone has migrations. The casts restore the types that untyped.ts removed. */
const deployedOf = ({ migrations, workflows }: Application): ReadonlyArray<Deployed> =>
  workflows.map((workflow, index) => {
    const { shared, specs } = Option.getOrThrow(getWorkflowParts(workflow))
    const { graph } = workflow as Pick<Deployed, "graph">
    return {
      graph,
      specs,
      shared: shared.policies,
      migrations: index === 0 ? (migrations as ReadonlyArray<AnyMigration>) : []
    }
  })

/**
 * Summarizes what a definition stores. Schemas are left out, because in a scenario they only change together with the
 * version.
 */
const storedParts = ({ compensated, graph, kept, undone }: Published): string =>
  JSON.stringify([graph.version, undone, compensated, Object.values(kept).map(Object.keys)])

/** Returns the problems that would make `sluice check` exit with an error. */
export const objectionsTo = (before: Application, now: Application): ReadonlyArray<string> => {
  const served = deployedOf(now)
  return deployedOf(before).flatMap(({ graph, specs }, index) => {
    const deployed = served.find((one) => one.graph.name === graph.name)!
    const published = toPublished(graph, specs)
    // The full comparison generates sample runs, which takes as long as a whole scenario. It finds nothing if both
    // versions store the same data, so skip it.
    if (storedParts(published) === storedParts(toPublished(deployed.graph, deployed.specs)))
      return unsafeChanges(published.handlers, deployed.graph).map(({ problem }) => problem)
    const { unchecked: leftOut, problems, unsafe } = compareDefinition(published, deployed, index > 0)
    return [...problems, ...unsafe, ...leftOut].map(({ problem }) => problem)
  })
}
