/**
 * Handles ids that arrive as numbers, from plain JavaScript or a parsed request body. The id 42 normally means "42".
 * But older releases passed the number to the journal unchanged, and SQLite stored it as "42.0". So we first look for a
 * record stored that way, and use its id if there is one.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { Journal } from "../journal/Journal.ts"
import { withOwnWrites } from "./inTransaction.ts"

export const isNumeric = (id: unknown): boolean => Number.isFinite(id) || typeof id === "bigint"

/**
 * Returns the run id that an older release stored for a numeric id, or else the number as a string. Some journals
 * reject numbers with a defect. Such a journal cannot hold a numeric id, so a defect means "not found".
 */
export const resolveNumericId = (
  id: string,
  findStoredId: () => Effect.Effect<string | undefined, JournalUnavailable>
): Effect.Effect<string, JournalUnavailable> =>
  Effect.suspend(findStoredId).pipe(
    Effect.catchDefect(() => Effect.undefined),
    Effect.map((storedId) => storedId ?? String(id))
  )

export const withRunId = <Id extends string | undefined, A, E, R>(
  { graph, journal }: { readonly graph: Graph; readonly journal: Journal },
  id: Id,
  use: (id: Id | string) => Effect.Effect<A, E, R>
): Effect.Effect<A, E | JournalUnavailable, R> => {
  if (id === undefined || !isNumeric(id)) return use(id)
  const findStoredId = () => Effect.map(withOwnWrites(journal, journal.find(graph.name, id, true)), (run) => run?.id)
  return Effect.flatMap(resolveNumericId(id, findStoredId), use)
}
