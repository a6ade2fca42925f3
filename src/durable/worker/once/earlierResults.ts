/** Finds what `Durable.once` has done in the visits that a retry repeats. */
import { Effect } from "effect"
import { earlierVisitsEntryName } from "../../journal/storedNames.ts"
import type { JournalEffect } from "../../records/declareRecord.ts"
import type { EarlierWork } from "../../records/entries.ts"
import { readMetadata } from "../../records/metadata.ts"
import { type OnceRecord, type RecordedResult, readOnceRecord } from "../../records/once.ts"
import type { Host } from "../WorkerHost.ts"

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
  host: Host,
  all: ReadonlyArray<EarlierWork>,
  key: string,
  isTime: boolean
): JournalEffect<RecordedResult | "unknown" | undefined> =>
  Effect.gen(function* () {
    let found: "unknown" | undefined
    for (const work of all) {
      const { hasGaps, results } = work.once ?? (yield* readRecord(host, work, isTime))
      const noted = results?.[key]
      if (noted !== undefined) return noted.stored === undefined ? found : noted
      if (hasGaps) found = "unknown"
    }
    return found
  })

/** Reads the record of work that an earlier release has retried or called again. */
const readRecord = ({ code, journal }: Host, { id, seq }: EarlierWork, isTime: boolean): JournalEffect<OnceRecord> =>
  Effect.gen(function* () {
    const run = yield* journal.find(code.graph.name, id)
    if (run === undefined) return { hasGaps: true }
    const after = run.visit.seq === seq ? run.cells : yield* journal.cellsAt(run.key, seq + 1)
    const record = readOnceRecord(run, seq, after, readMetadata(after))
    if (isTime || !record.hasGaps) return record
    // A visit in which the run has ended has no transition, so the row of its work is not deleted.
    const hasEndedThere =
      after[earlierVisitsEntryName] !== (yield* journal.cellsAt(run.key, seq))[earlierVisitsEntryName]
    return hasEndedThere ? { results: record.results } : record
  })
