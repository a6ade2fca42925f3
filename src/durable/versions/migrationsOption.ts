/** The functions that a message names when it asks for a migration. */
import type { Graph } from "../../core/graph/Graph.ts"
import { sourceOf } from "../../core/graph/standard/convert.ts"

/** Names the option for migrations. A program with schemas of another library, such as Zod, may never import Effect, and then calls `open`. */
export const migrationsOption = ({ places }: Graph): string =>
  places.some(({ payload }) => sourceOf(payload) !== undefined)
    ? "`migrations` of `open` or `Durable.layer`"
    : "`migrations` of `Durable.layer`"
