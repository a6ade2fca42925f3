/** Reads what its descendants need to know about a run that this process is not executing. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { parseCheckpoint } from "../../../core/engine/parking/checkpointData.ts"
import type { Journal, LoadedRun, Message } from "../../journal/Journal.ts"
import { endsRun, isExecuting, isSignal, rollbackOf } from "../../journal/runStatus.ts"
import { readLastFinalVisit, wasMovedFrom } from "../../records/entries.ts"
import { readHandlers } from "../../records/journalNotes.ts"
import { currentUndoRecord, undoingParts } from "../../records/parts.ts"
import { readFingerprint } from "../../versions/fingerprint.ts"
import { type Agenda, isRace } from "./parentFirst.ts"
import { type Ancestor, isPauseByParent } from "./stopRule.ts"
import { BranchDeadlines, limitTimes, timerTimes } from "./storedDeadlines.ts"

/** `isStarting` is true while the worker is so new that the run may still be recovering from downtime. */
export const readAncestor = Effect.fnUntraced(function* (
  journal: Journal,
  key: number,
  isStarting: boolean
): Effect.fn.Return<Ancestor | undefined, JournalUnavailable> {
  // Read the inbox first, because a run consumes a cancellation only after its status shows the rollback.
  const inbox = yield* journal.inbox([key])
  const [run] = yield* journal.list({}, key + 1, 1, true)
  if (run?.key !== key) return undefined
  const { caller, deadline, id, status, visit, waitsFor, wakeAt } = run
  const canTimeOut = status === "blocked" ? wakeAt !== undefined : status !== "paused"
  const isMovedToRollback = yield* wasMovedToRollback(journal, run)
  const undoing = new Set(undoingParts(run).flatMap(({ kind, name }) => (kind === "run" ? name : [])))
  const { stoppedAt = Infinity } = currentUndoRecord(run) ?? {}
  return {
    id,
    caller,
    status,
    deadline: canTimeOut ? deadline : undefined,
    isCancelled: inbox.some(endsRun),
    isRollingBack: rollbackOf(run) !== undefined || isMovedToRollback,
    isPausedByParent: inbox.some(isPauseByParent),
    stoppedAt: isMovedToRollback ? visit.at : inbox.find(endsRun)?.at,
    gaveUpAt: (childId) => (undoing.has(childId) ? stoppedAt : undefined),
    agenda: yield* readAgenda(journal, run, inbox, isStarting),
    firstUndoableSeq: readLastFinalVisit(run),
    protectedChildren: isExecuting(run) ? waitsFor : []
  }
})

const wasMovedToRollback = (journal: Journal, run: LoadedRun): Effect.Effect<boolean, JournalUnavailable> =>
  wasMovedFrom(run, run.visit.seq - 1)
    ? Effect.map(
        readFingerprint(journal, run.workflow, run.version),
        (fingerprint) => fingerprint?.places[run.visit.place]?.rollback === true
      )
    : Effect.succeed(false)

const readAgenda = Effect.fnUntraced(function* (
  journal: Journal,
  run: LoadedRun,
  inbox: ReadonlyArray<Message>,
  isStarting: boolean
): Effect.fn.Return<Agenda | undefined, JournalUnavailable> {
  const { status, visit, waitsFor, workflow } = run
  const isUnloaded = !isExecuting(run)
  if ((status !== "running" && status !== "waiting") || !(isUnloaded || isStarting)) return undefined
  const checkpoint = parseCheckpoint(run.notes)
  const lastEnd = isUnloaded ? inbox.findLast(({ kind }) => kind === "ended") : undefined
  const branches = new BranchDeadlines(checkpoint)
  const firstBranchDeadline = branches.earliest(run.since)
  // Only a waiting run has stored the signals that it listens for, and is sure to have stored its timers.
  const needsHandler =
    lastEnd !== undefined ||
    firstBranchDeadline < Infinity ||
    (status === "running" && (isStarting || inbox.some(isSignal)))
  const handler = needsHandler ? (yield* readHandlers(journal, workflow))(visit.place) : undefined
  const signalNames =
    status === "waiting" ? waitsFor : [...(handler?.hears ?? []), ...Object.values(handler?.branchSignals ?? {})]
  const hasUnstoredTimer = checkpoint.heard === undefined && handler?.policies.some(({ kind }) => kind === "after")
  const stateTimes = [
    ...limitTimes(Object.entries(checkpoint.limits)),
    ...(hasUnstoredTimer ? [visit.at] : timerTimes(checkpoint.heard)),
    ...(lastEnd && handler && isRace(handler) ? [lastEnd.at] : []),
    ...(handler?.strategy?._tag === "all" ? [firstBranchDeadline] : [])
  ]
  return {
    workflow,
    version: run.version,
    loadedAt: isUnloaded ? "unloaded" : "elsewhere",
    signalTimes: inbox.flatMap((message) =>
      isSignal(message) && signalNames.includes(message.name) ? message.at : []
    ),
    otherTimes: (childId) => [...stateTimes, branches.ofChild(childId)]
  }
})
