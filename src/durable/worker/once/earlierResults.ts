/** Finds the result that `Durable.once` committed under an inherited key (see `inheritedKeys.ts`), so that its SQL is not rerun. */
import { Effect } from "effect"
import type { EarlierWork, OnceRecord, RecordedResult } from "../../journal/entryValues.ts"
import { runEntries } from "../../journal/runEntries.ts"
import type { JournalEffect } from "../../records/declareRecord.ts"
import { readMetadata } from "../../records/metadata.ts"
import { readOnceRecord } from "../../records/once.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"

/** Returns the earlier executions of a step that used this idempotency key, latest first. */
export const workWithKey = (latest: EarlierWork | undefined, key: string): ReadonlyArray<EarlierWork> => {
  const history: Array<EarlierWork> = []
  for (let work = latest; work !== undefined; work = work.before) {
    history.push(work)
    const baseKey = `${work.origin ?? work.id}/${work.seq}`
    if (key === baseKey || key.startsWith(`${baseKey}.`) || key.startsWith(`${baseKey}/`)) return history
  }
  return []
}

/**
 * Returns the `once` result that a past execution stored for this idempotency key. Returns `"unknown"` if a result may
 * have existed, but its row has since been deleted.
 */
export const earlierResult = (
  host: WorkerHost,
  history: ReadonlyArray<EarlierWork>,
  key: string,
  isTimer: boolean
): JournalEffect<RecordedResult | "unknown" | undefined> =>
  Effect.gen(function* () {
    let found: "unknown" | undefined
    for (const work of history) {
      const { hasGaps, results } = work.once ?? (yield* readRecord(host, work, isTimer))
      const result = results?.[key]
      if (result !== undefined) return result.stored === undefined ? found : result
      if (hasGaps) found = "unknown"
    }
    return found
  })

/**
 * Reads the `once` results from the run's history. A retry normally copied them into the run, but the first
 * releases did not.
 */
const readRecord = (
  { code, journal }: WorkerHost,
  { id, seq }: EarlierWork,
  isTimer: boolean
): JournalEffect<OnceRecord> =>
  Effect.gen(function* () {
    const run = yield* journal.find(code.graph.name, id)
    if (run === undefined) return { hasGaps: true }
    const after = run.visit.seq === seq ? run.cells : yield* journal.cellsAt(run.key, seq + 1)
    const record = readOnceRecord(run, seq, after, readMetadata(after))
    if (isTimer || !record.hasGaps) return record
    // Only a later step deletes a state's row in `sluice_once`. So if the run ended in this state, no result is
    // missing.
    const hasEndedThere =
      after[runEntries.earlierVisits.name] !== (yield* journal.cellsAt(run.key, seq))[runEntries.earlierVisits.name]
    return hasEndedThere ? { results: record.results } : record
  })
