/**
 * A number in place of an id, as from JavaScript or a parsed body, stands for its text. Earlier releases have passed it to the journal, and
 * SQLite has made "42.0" of it. What they have stored keeps its id.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { Journal } from "../journal/Journal.ts"
import { withOwnWrites } from "./inTransaction.ts"

export const isNumeric = (id: unknown): boolean => Number.isFinite(id) || typeof id === "bigint"

/** Returns the id that `stored` finds for a number, or else its text. A journal that refuses numbers has stored none. */
export const idOfNumber = (
  id: string,
  stored: () => Effect.Effect<string | undefined, JournalUnavailable>
): Effect.Effect<string, JournalUnavailable> =>
  Effect.suspend(stored).pipe(
    Effect.catchDefect(() => Effect.undefined),
    Effect.map((known) => known ?? String(id))
  )

export const withRunId = <Id extends string | undefined, A, E, R>(
  { graph, journal }: { readonly graph: Graph; readonly journal: Journal },
  id: Id,
  use: (id: Id | string) => Effect.Effect<A, E, R>
): Effect.Effect<A, E | JournalUnavailable, R> => {
  if (id === undefined || !isNumeric(id)) return use(id)
  const stored = () => Effect.map(withOwnWrites(journal, journal.find(graph.name, id, true)), (run) => run?.id)
  return Effect.flatMap(idOfNumber(id, stored), use)
}
