/** Finds what `Durable.once` has done in the visits that a retry repeats. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Undecided } from "../../../core/engine/waits/notes.ts"
import type { Journal } from "../../journal/Journal.ts"
import { earlierCell } from "../../journal/names.ts"
import type { EarlierWork } from "../../records/entries.ts"
import { metadataIn } from "../../records/metadata.ts"
import { type NotedResult, type OnceRecord, recordOf } from "../../records/once.ts"
import type { Execution } from "../execution/Execution.ts"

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
  key: string,
  isTime: boolean
): Effect.Effect<NotedResult | "unknown" | undefined, JournalUnavailable> =>
  Effect.gen(function* () {
    let found: "unknown" | undefined
    for (const work of all) {
      const { hasGaps, results } = work.once ?? (yield* readRecord(journal, workflow, work, isTime))
      const noted = results?.[key]
      if (noted !== undefined) return noted.stored === undefined ? found : noted
      if (hasGaps) found = "unknown"
    }
    return found
  })

/** Reads the record of work that an earlier release has retried or called again. */
const readRecord = (
  journal: Journal,
  workflow: string,
  { id, seq }: EarlierWork,
  isTime: boolean
): Effect.Effect<OnceRecord, JournalUnavailable> =>
  Effect.gen(function* () {
    const run = yield* journal.find(workflow, id)
    if (run === undefined) return { hasGaps: true }
    const after = run.visit.seq === seq ? run.cells : yield* journal.cellsAt(run.key, seq + 1)
    const record = recordOf(run, seq, after, metadataIn(after))
    if (isTime || !record.hasGaps) return record
    // A visit in which the run has ended has no transition, so the row of its work is not deleted.
    const hasEndedThere = after[earlierCell] !== (yield* journal.cellsAt(run.key, seq))[earlierCell]
    return hasEndedThere ? { results: record.results } : record
  })

/** Blocks a run at a function that may have written its SQL. */
export const blockForDecision = ({ run, stop }: Execution, undecided: Undecided): Effect.Effect<never> =>
  Effect.suspend(() => {
    stop.block(
      `state '${run.state}' repeats \`Durable.once\` under the key '${undecided.key}', and an earlier release has not recorded whether its SQL was written. Check your data. If the SQL was written, use \`Durable.retry\` with \`from\` to continue in the next state. If not, \`Durable.retry\` without options executes it`,
      undecided
    )
    return Effect.interrupt
  })
