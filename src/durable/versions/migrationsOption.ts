/** The functions that a message names when it asks for a migration. */
import { isAsync } from "../../core/engine/call/performing.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { Spec } from "../../core/graph/Spec.ts"
import { sourceOf } from "../../core/graph/standard/convert.ts"

/** Names the option for migrations. A program with async tasks, or with schemas of another library such as Zod, probably calls `open`. */
export const migrationsOption = ({ places }: Graph, specs: ReadonlyMap<string, Spec> = new Map()): string =>
  places.some(({ payload }) => sourceOf(payload) !== undefined) ||
  [...specs.values()].some(({ work }) => work._tag === "task" && isAsync(work.run))
    ? "`migrations` of `open` or `Durable.layer`"
    : "`migrations` of `Durable.layer`"
