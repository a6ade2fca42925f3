/** Finds what `Durable.once` has done in the visits that a retry repeats. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { EarlierWork } from "../encoding/earlierVisits.ts"
import type { Journal } from "../journal/Journal.ts"
import { earlierCell } from "../journal/names.ts"
import { type NotedResult, resultsIn } from "./OnceResults.ts"

/** Returns the earlier work that has had a key, the latest first. It is empty if the key is a new one. */
export const workWithKey = (latest: EarlierWork | undefined, key: string): ReadonlyArray<EarlierWork> => {
  const all: Array<EarlierWork> = []
  for (let work = latest; work !== undefined; work = work.before) {
    all.push(work)
    const own = `${work.origin ?? work.id}/${work.seq}`
    if (key === own || key.startsWith(`${own}.`) || key.startsWith(`${own}/`)) return all
  }
  return []
}

/** Returns the result that earlier work has under a key; `unknown` if it may have had one whose row is deleted. */
export const earlierResult = (
  journal: Journal,
  workflow: string,
  all: ReadonlyArray<EarlierWork>,
  key: string
): Effect.Effect<NotedResult | "unknown" | undefined, JournalUnavailable> =>
  Effect.gen(function* () {
    let found: "unknown" | undefined
    for (const { id, seq } of all) {
      const run = yield* journal.find(workflow, id)
      if (run === undefined) return "unknown"
      // A visit in which the run has ended has no transition, so its rows are not deleted.
      if (run.visit.seq === seq) continue
      const after = yield* journal.cellsAt(run.key, seq + 1)
      const noted = resultsIn(after, seq).get(key)
      if (noted !== undefined) return noted.stored === undefined ? found : noted
      const hasEndedThere = after[earlierCell] !== (yield* journal.cellsAt(run.key, seq))[earlierCell]
      if (!hasEndedThere) found = "unknown"
    }
    return found
  })
