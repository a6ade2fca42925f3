/**
 * Finds the functions of a migration that are never called, because a store key or signal is converted only if both
 * versions have it. Whoever renames `euros` to `cents` expects otherwise. These are only warnings, because several
 * migrations can share their functions.
 */
import type { Graph } from "../../core/graph/Graph.ts"
import type { AnyMigration } from "./Migration.ts"

export const findUnusedConversions = ({ cases, from, to }: AnyMigration): ReadonlyArray<string> => {
  const find = (section: "cells" | "signals", noun: string, has: (graph: Graph, name: string) => boolean) =>
    Object.entries(cases[section] ?? {}).flatMap(([name, convert]) => {
      const lacking = [from, to].filter((graph) => !has(graph, name)).map(({ version }) => version)
      if (convert === undefined || lacking.length === 0) return []
      const cause = lacking.length === 1 ? `version ${lacking[0]} has no` : "neither version has the"
      return `the migration of '${to.name}' from version ${from.version} to ${to.version} never calls \`${section}.${name}\`, because ${cause} ${noun} '${name}': use the same name in both versions, or remove the function`
    })
  return [
    ...find("cells", "store key", ({ cells }, name) => Object.hasOwn(cells, name)),
    ...find("signals", "signal", ({ signals }, name) => signals.some((signal) => signal.name === name))
  ]
}
