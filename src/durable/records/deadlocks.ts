/**
 * Deadlocks of queues: a callee waits for a slot, and all runs with a slot wait for such callees. The circle may lead through several
 * workflows.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { isEnded } from "../../core/base/status.ts"
import { isEncoded } from "../journal/encodedJournal.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import { limitsName } from "../journal/storedNames.ts"
import { readLimits, waitsForSlot, withEqualTags } from "../journal/tagLimits.ts"
import { workflowOf } from "./parts.ts"

/** Reason why a run in a deadlock does not continue. */
export const describeDeadlock =
  "callers have all places within the `concurrency` of a tag, and wait for called runs that need one of these places. Cancel a caller, and give called runs another value of the tag"

/** Largest number of runs that are read for one queue. */
const mostRuns = 1000

type Runs = Effect.Effect<ReadonlyArray<LoadedRun>, JournalUnavailable>

/** Returns the keys of those of the given runs that are in a deadlock: as a queued callee, or as a caller with a slot. */
export const deadlocked = (
  journal: Journal,
  runs: ReadonlyArray<LoadedRun>
): Effect.Effect<ReadonlySet<number>, JournalUnavailable> => {
  const candidates = runs.filter((run) => (isQueued(run) ? run.caller !== undefined : run.isFirst))
  if (candidates.length === 0) return Effect.succeed(new Set())
  return Effect.gen(function* () {
    const known = new Map<string, ReadonlyArray<LoadedRun>>()
    /** Returns the runs that a run waits for. All runs in a queue wait for the same ones. */
    const awaitedBy = Effect.fnUntraced(function* (run: LoadedRun) {
      const name = JSON.stringify(isQueued(run) ? [run.workflow, run.queue] : run.key)
      const awaited = known.get(name) ?? (yield* isQueued(run) ? slotHolders(journal, run) : openCallees(journal, run))
      known.set(name, awaited)
      return awaited
    })
    /** Whether a run waits only for runs that wait for others, too. */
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

/** Reads the runs with a slot of the queue of a run. Returns none if a slot is free, or if its run is neither running nor waiting. */
const slotHolders = (journal: Journal, run: LoadedRun): Runs =>
  Effect.gen(function* () {
    const limits = readLimits(yield* journal.note(limitsName(run.workflow)))
    const { concurrency = Number.POSITIVE_INFINITY } = limits
    if (concurrency > mostRuns) return []
    const filter = { ...withEqualTags(limits, run), statuses: ["running", "waiting"] } as const
    const open = yield* journal.list(filter, undefined, mostRuns, true)
    const holders = open.filter(({ isFirst, queue }) => isFirst && queue === run.queue)
    return holders.length < concurrency ? [] : holders
  })

/** Reads the callees of the present visit of a run that have not ended. */
const openCallees = (journal: Journal, { parts, status }: LoadedRun): Runs => {
  const isAtWork = status === "running" || status === "waiting"
  const calls = isAtWork ? parts.filter(({ kind, value }) => kind === "run" && !isEncoded(value)) : []
  return Effect.map(
    Effect.forEach(calls, (call) => journal.find(workflowOf(call), call.name, true)),
    (callees) => callees.flatMap((callee) => (callee === undefined || isEnded(callee.status) ? [] : callee))
  )
}
