/**
 * Deletes runs for the CLI and the dashboard, and reports what remains of them. Children and forks hold copies of a
 * run's data, so an operator who erases a customer must learn about every one that is left.
 */
import { Array, Clock, Effect } from "effect"
import { count } from "../../core/base/displayText.ts"
import { isEnded } from "../../core/base/status.ts"
import { findByKey } from "../journal/findByKey.ts"
import { rejectOpenTransaction } from "../journal/foreignTransactions.ts"
import { elsewhere, type Journal } from "../journal/Journal.ts"
import { limitsNoteName } from "../journal/storedNames.ts"
import { readLimits } from "../journal/tagLimits.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { forgetFormResults } from "../records/formReceipts.ts"
import { relativesNote } from "../records/journalNotes.ts"
import { findLeftWork } from "../worker/maintenance/leftWork.ts"
import { batchSize, type SkippedRun } from "./bulkOperations.ts"
import { descendsFromAny, findAllDescendants, type RunHeader } from "./descendants.ts"

interface DeletionOptions {
  /** Only predicts the result. */
  readonly isDry?: boolean | undefined
  /** Deletes the selected runs, but no descendant, even if they still count towards a rate limit. */
  readonly ignoresRate?: boolean | undefined
  /** Also deletes the descendants that ended before this time. */
  readonly descendantsEndedBefore?: number | undefined
}

export interface DeletionResult {
  readonly deleted: ReadonlyArray<RunHeader>
  /** The selected runs that were not deleted. */
  readonly kept: ReadonlyArray<SkippedRun>
  /** The other descendants and forks of the deleted runs that still exist. */
  readonly leftBehind: ReadonlyArray<SkippedRun>
}

export const deleteRuns = (
  journal: Journal,
  selected: ReadonlyArray<RunHeader>,
  { descendantsEndedBefore, isDry = false, ignoresRate = false }: DeletionOptions = {}
): JournalEffect<DeletionResult> =>
  Effect.gen(function* () {
    const deletion = new Deletion(journal, isDry)
    const roots = yield* deletion.findDeletable(selected, ignoresRate)
    // Search before deleting. If the slow search were interrupted afterwards, nothing would lead to the children.
    const candidates = yield* findAllDescendants(journal, roots)
    yield* deletion.remove(roots)
    const deletedOrigins = new Set([...deletion.deleted.values()].map(({ id, origin = id }) => origin))
    const descendants = candidates.filter(
      (run) => !deletion.deleted.has(run.key) && descendsFromAny(run, deletedOrigins)
    )
    if (descendantsEndedBefore !== undefined) yield* deletion.removeDescendants(descendants, descendantsEndedBefore)
    else for (const run of descendants) deletion.keep(run, `it is a child of a deleted run, and is ${run.status}`)
    const deleted = [...deletion.deleted.values()]
    yield* Effect.forEach(deleted, (run) => deletion.forgetRelatives(run), { concurrency: batchSize, discard: true })
    if (deleted.length > 0 && !isDry) yield* forgetFormResults(journal)
    const selectedKeys = new Set(selected.map(({ key }) => key))
    return {
      deleted,
      kept: selected.flatMap(({ key }) => deletion.remaining.get(key) ?? []),
      leftBehind: [...deletion.remaining].flatMap(([key, run]) => (selectedKeys.has(key) ? [] : run))
    }
  })

/** Predicts which of the runs `deleteRuns` would keep. Unlike a dry run, it does not search for their relatives. */
export const findKeptRuns = (
  journal: Journal,
  selected: ReadonlyArray<RunHeader>
): JournalEffect<ReadonlyArray<SkippedRun>> =>
  Effect.gen(function* () {
    const deletion = new Deletion(journal, true)
    yield* deletion.remove(yield* deletion.findDeletable(selected, false))
    return [...deletion.remaining.values()]
  })

const parentExists = "its parent still exists"

/** Tracks, by run key, what one operation has deleted and what it has left. */
class Deletion {
  readonly deleted = new Map<number, RunHeader>()
  readonly remaining = new Map<number, SkippedRun>()
  /** The parents that a dry run has found, so that it reads each only once. One in another journal always counts. */
  private readonly existingParents = new Set([elsewhere])
  private readonly journal: Journal
  private readonly isDry: boolean

  constructor(journal: Journal, isDry: boolean) {
    this.journal = journal
    this.isDry = isDry
  }

  /** Records why a run remains. The first reason wins. */
  keep({ id, key, workflow }: RunHeader, why: string): void {
    if (!this.deleted.has(key) && !this.remaining.has(key)) this.remaining.set(key, { workflow, id, why })
  }

  findDeletable(runs: ReadonlyArray<RunHeader>, ignoresRate: boolean): JournalEffect<ReadonlyArray<RunHeader>> {
    return Effect.gen({ self: this }, function* () {
      yield* this.keepLeftWork(runs)
      if (!ignoresRate) yield* this.keepRateLimited(runs)
      return runs.filter(({ key }) => !this.remaining.has(key))
    })
  }

  keepLeftWork(runs: ReadonlyArray<RunHeader>): JournalEffect<void> {
    const ended = runs.filter(({ status }) => isEnded(status))
    return Effect.map(findLeftWork(this.journal, ended), (reasons) => {
      for (const run of ended) if (reasons.has(run.key)) this.keep(run, reasons.get(run.key)!)
    })
  }

  /** Keeps the runs that may still count towards a rate limit. */
  keepRateLimited(runs: ReadonlyArray<RunHeader>): JournalEffect<void> {
    return Effect.gen({ self: this }, function* () {
      const now = yield* Clock.currentTimeMillis
      const windows = new Map<string, number>()
      for (const { workflow } of runs)
        if (!windows.has(workflow)) windows.set(workflow, yield* readRateWindowMillis(this.journal, workflow))
      for (const run of runs)
        if (run.since > now - windows.get(run.workflow)!) this.keep(run, "it still counts towards a rate limit")
    })
  }

  remove(runs: ReadonlyArray<RunHeader>): JournalEffect<void> {
    return Effect.gen({ self: this }, function* () {
      const parentsFirst = runs.toSorted((a, b) => a.key - b.key)
      const areAllGone = !this.isDry && (yield* removeAll(this.journal, parentsFirst)) === runs.length
      for (const run of parentsFirst) {
        const survivor = areAllGone ? undefined : yield* this.findSurvivor(run)
        if (survivor === undefined) this.deleted.set(run.key, run)
        else this.keep(run, isEnded(survivor.status) ? parentExists : `it is ${survivor.status}`)
      }
    })
  }

  removeDescendants(runs: ReadonlyArray<RunHeader>, endedBefore: number): JournalEffect<void> {
    return Effect.gen({ self: this }, function* () {
      for (const run of runs) {
        // A selected grandchild was kept because of its parent, which may be deleted now.
        this.remaining.delete(run.key)
        if (!isEnded(run.status)) this.keep(run, `it is ${run.status}`)
        else if (run.since >= endedBefore) this.keep(run, "it ended too recently")
      }
      yield* this.keepLeftWork(runs)
      yield* this.keepRateLimited(runs)
      // The journal protects only called children. But a run that remains may repeat a step, which would then start a
      // deleted run a second time.
      const keptOrigins = new Set(runs.flatMap(({ id, key, origin = id }) => (this.remaining.has(key) ? origin : [])))
      for (const run of runs) if (descendsFromAny(run, keptOrigins)) this.keep(run, parentExists)
      yield* this.remove(runs.filter(({ key }) => !this.remaining.has(key)))
    })
  }

  /** Reports a deleted run's forks, and empties the note that lists them, because an id may be personal data. */
  forgetRelatives(run: RunHeader): JournalEffect<void> {
    return Effect.gen({ self: this }, function* () {
      const note = relativesNote(this.journal, run)
      const relatives = yield* note.read
      for (const { id, kind, workflow } of relatives) {
        const fork = kind === "fork" ? yield* this.journal.find(workflow, id, true) : undefined
        if (fork !== undefined) this.keep(fork, `it is a fork of '${run.id}'`)
      }
      if (relatives.length > 0 && !this.isDry) yield* note.write([])
    })
  }

  /** Returns the run if the journal has not removed it or, in a dry run, would not. */
  private findSurvivor(run: RunHeader): JournalEffect<RunHeader | undefined> {
    if (!this.isDry) return findByKey(this.journal, run.key)
    if (!isEnded(run.status)) return Effect.succeed(run)
    const { caller } = run
    if (caller === undefined || this.deleted.has(caller)) return Effect.undefined
    if (this.existingParents.has(caller)) return Effect.succeed(run)
    return Effect.map(findByKey(this.journal, caller), (parent) => {
      if (parent !== undefined) this.existingParents.add(caller)
      return parent && run
    })
  }
}

export const readRateWindowMillis = (journal: Journal, workflow: string): JournalEffect<number> =>
  Effect.map(journal.note(limitsNoteName(workflow)), (note) => readLimits(note).rate?.window ?? 0)

/**
 * Returns how many runs were deleted. It makes several passes, because a child can only be deleted after its parent.
 */
const removeAll = (journal: Journal, runs: ReadonlyArray<RunHeader>): JournalEffect<number> =>
  Effect.gen(function* () {
    yield* rejectOpenTransaction()
    const keys = runs.map(({ key }) => key)
    let removed = 0
    for (let removedInPass = 1; removedInPass > 0 && removed < keys.length; removed += removedInPass) {
      removedInPass = 0
      for (const chunk of Array.chunksOf(keys, batchSize)) removedInPass += yield* journal.remove(chunk)
    }
    return removed
  })

export const describeRemoved = (removed: number, total: number): string => {
  const remaining = total - removed
  const why = "because of steps to undo, a rate limit or a caller that exists"
  return `${count(removed, "run")} deleted${remaining === 0 ? "" : `, ${remaining} kept ${why}`}`
}
