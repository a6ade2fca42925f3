/** Finds the service of a definition in the context of a fiber. */
import { Context, type Effect } from "effect"
import type { Graph } from "../graph/Graph.ts"
import { oneCopy } from "./duplicatePackageCheck.ts"
import { type Service, serviceOf } from "./service.ts"
import { warnIfAwaited } from "./warnIfAwaited.ts"

/** Returns a key without the number that makes it unique. */
const labelOf = (key: string): string => key.replace(/#\d+$/, "")

/** Returns a function that uses the service of a definition. If only a namesake is provided, its defect says how that happens. */
export const serviceUser = (
  graph: Graph
): (<A, E, R>(use: (service: Service) => Effect.Effect<A, E, R>) => Effect.Effect<A, E, R>) => {
  const tag = serviceOf(graph)
  return (use) =>
    warnIfAwaited(graph.name, ({ context }) => {
      const service = Context.getOrUndefined(context, tag)
      if (service === undefined && [...context.mapUnsafe.keys()].some((key) => labelOf(key) === labelOf(tag.key)))
        throw new Error(
          `Service not found: ${tag.key}. The Layer of '${graph.name}' belongs to another definition with this name, or to another copy of Sluice. After a hot reload, build the Layer again. With two bundles, let both import one module with the definition. ${oneCopy}`
        )
      return use(service ?? Context.getUnsafe(context, tag))
    })
}
