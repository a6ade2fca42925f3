/** The comparison of `sluice check --against`, without its files. */
import { Option } from "effect"
import type { AnyMigration } from "../../../src/durable/versions/Migration.ts"
import { getWorkflowParts } from "../../../src/operate/cli/shadowedHandlers.ts"
import { unsafeChanges } from "../../../src/operate/deploy/changedHandlers.ts"
import { compareDefinition, type Deployed } from "../../../src/operate/deploy/compareDefinition.ts"
import { type Published, toPublished } from "../../../src/operate/deploy/publishedDefinitions.ts"
import type { Application } from "./application.ts"

/** The order comes first. The casts restore the types that untyped.ts has removed. */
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

/** In a life, a schema changes only with the version. */
const storedParts = ({ compensated, graph, kept, undone }: Published): string =>
  JSON.stringify([graph.version, undone, compensated, Object.values(kept).map(Object.keys)])

/** Returns the findings for which the command would not exit with 0. */
export const objectionsTo = (before: Application, now: Application): ReadonlyArray<string> => {
  const served = deployedOf(now)
  return deployedOf(before).flatMap(({ graph, specs }, index) => {
    const deployed = served.find((one) => one.graph.name === graph.name)!
    const published = toPublished(graph, specs)
    // To make up runs takes as long as a whole life, and finds nothing if they have the same parts.
    if (storedParts(published) === storedParts(toPublished(deployed.graph, deployed.specs)))
      return unsafeChanges(published.handlers, deployed.graph).map(({ problem }) => problem)
    const { unchecked: leftOut, problems, unsafe } = compareDefinition(published, deployed, index > 0)
    return [...problems, ...unsafe, ...leftOut].map(({ problem }) => problem)
  })
}
