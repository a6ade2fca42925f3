/** Looks up a definition's service in the current fiber's context. */
import { Context, type Effect } from "effect"
import type { Graph } from "../graph/Graph.ts"
import { loadOnceAdvice } from "./duplicatePackageCheck.ts"
import { type Service, serviceOf } from "./service.ts"
import { warnIfAwaited } from "./warnIfAwaited.ts"

const stripUniqueSuffix = (key: string): string => key.replace(/#\d+$/, "")

/**
 * Returns a function that looks up the definition's service and passes it to a callback. After a hot reload, the
 * service may belong to a different definition with the same name. The lookup then dies with an error that explains the
 * mismatch.
 */
export const makeServiceAccessor = (
  graph: Graph
): (<A, E, R>(use: (service: Service) => Effect.Effect<A, E, R>) => Effect.Effect<A, E, R>) => {
  const tag = serviceOf(graph)
  return (use) =>
    warnIfAwaited(graph.name, ({ context }) => {
      const service = Context.getOrUndefined(context, tag)
      if (
        service === undefined &&
        [...context.mapUnsafe.keys()].some((key) => stripUniqueSuffix(key) === stripUniqueSuffix(tag.key))
      )
        throw new Error(
          `Service not found: ${tag.key}. The Layer of '${graph.name}' belongs to another definition with this name, or to another copy of Sluice. After a hot reload, build the Layer again. With two bundles, import the definition from one shared module. ${loadOnceAdvice}`
        )
      return use(service ?? Context.getUnsafe(context, tag))
    })
}
