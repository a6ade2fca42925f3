/**
 * Detects deadlocks caused by tag concurrency limits: a child run waits for a slot, while every slot is held by a
 * parent that waits for such a child. The cycle may span several workflows.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { isEnded } from "../../core/base/status.ts"
import { isEncoded } from "../journal/encodedText.ts"
import { findWithoutData } from "../journal/findWithoutData.ts"
import { forEachRun } from "../journal/forEachPage.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import { withoutData } from "../journal/runSize.ts"
import { limitsNoteName } from "../journal/storedNames.ts"
import { readLimits, sameQueueFilter, waitsForSlot } from "../journal/tagLimits.ts"
import { workflowOf } from "./parts.ts"

export const deadlockExplanation =
  "parent runs hold every slot of a tag's `concurrency`, and are waiting for child runs that need one of those slots. Cancel a parent, and give the children a different value for the tag"

const maxRunsPerQueue = 1000

type Runs = Effect.Effect<ReadonlyArray<LoadedRun>, JournalUnavailable>

/**
 * Returns the keys of those `runs` that are deadlocked: children that wait for a concurrency slot, and the parents that
 * hold the slots.
 */
export const findDeadlockedRuns = (
  journal: Journal,
  runs: ReadonlyArray<LoadedRun>
): Effect.Effect<ReadonlySet<number>, JournalUnavailable> => {
  const candidates = runs.filter((run) => (isQueued(run) ? run.caller !== undefined : run.isFirst))
  if (candidates.length === 0) return Effect.succeed(new Set())
  return Effect.gen(function* () {
    const awaitedCache = new Map<string, ReadonlyArray<LoadedRun>>()
    /**
     * Returns the runs that `run` is waiting for. All runs in one queue wait for the same slot holders, so they share a
     * cache entry.
     */
    const awaitedBy = Effect.fnUntraced(function* (run: LoadedRun) {
      const cacheKey = JSON.stringify(isQueued(run) ? [run.workflow, run.queue] : run.key)
      const awaited =
        awaitedCache.get(cacheKey) ??
        (yield* isQueued(run) ? readSlotHolders(journal, run) : readOpenChildren(journal, run))
      awaitedCache.set(cacheKey, awaited)
      return awaited
    })
    /** Whether every run that `first` waits for, directly or indirectly, is itself waiting for another run. */
    const isStuck = Effect.fnUntraced(function* (first: LoadedRun) {
      const reached = new Map([[first.key, first]])
      for (const run of reached.values()) {
        const awaited = yield* awaitedBy(run)
        if (awaited.length === 0) return false
        for (const other of awaited) reached.set(other.key, other)
      }
      return true
    })
    return new Set((yield* Effect.filter(candidates, isStuck)).map(({ key }) => key))
  })
}

const isQueued = (run: LoadedRun): boolean => run.status === "queued" && waitsForSlot(run)

/**
 * Reads the runs that hold the slots of this run's queue. Returns an empty list if a slot is free, or is held by a run
 * that is neither running nor waiting.
 */
const readSlotHolders = (journal: Journal, run: LoadedRun): Runs =>
  Effect.gen(function* () {
    const limits = readLimits(yield* journal.note(limitsNoteName(run.workflow)))
    const { concurrency = Number.POSITIVE_INFINITY } = limits
    if (concurrency > maxRunsPerQueue) return []
    const filter = { ...sameQueueFilter(limits, run), statuses: ["running", "waiting"] } as const
    const open: Array<LoadedRun> = []
    yield* forEachRun(journal, filter, (run) => open.push(withoutData(run)), {
      limit: maxRunsPerQueue,
      withData: false
    })
    const holders = open.filter(({ isFirst, queue }) => isFirst && queue === run.queue)
    return holders.length < concurrency ? [] : holders
  })

const readOpenChildren = (journal: Journal, { parts, status }: LoadedRun): Runs => {
  const isActive = status === "running" || status === "waiting"
  const calls = isActive ? parts.filter(({ kind, value }) => kind === "run" && !isEncoded(value)) : []
  const lookups = calls.map((call) => ({ workflow: workflowOf(call), id: call.name }))
  return Effect.map(findWithoutData(journal, lookups, withoutData), (children) =>
    children.filter(({ status }) => !isEnded(status))
  )
}
