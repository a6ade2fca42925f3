/** Tells operators what a run has been sent but has not acted on yet, so that they do not send it again. */
import { DateTime, Effect } from "effect"
import { isEnded } from "../../core/base/status.ts"
import { tryOr } from "../../core/base/tryOr.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { Journal, LoadedRun, Message } from "../journal/Journal.ts"
import { isRetryNowRequest } from "../journal/retryNowRequest.ts"
import { runEntries } from "../journal/runEntries.ts"
import { isSignal } from "../journal/runStatus.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { readHandlers } from "../records/journalNotes.ts"
import { asLeftOver, toRedactedSignal } from "./unconsumedSignals.ts"

export interface PendingCancellation {
  readonly at: DateTime.Utc
  /** False if the run is to end without undoing. */
  readonly compensate: boolean
  readonly waitsForFinalWork: boolean
}

export interface PendingMessages {
  readonly pendingCancellation?: PendingCancellation
  /** Oldest first, with their secrets redacted. */
  readonly pendingSignals?: ReadonlyArray<ReturnType<typeof toRedactedSignal>>
}

export const readPendingMessages = (journal: Journal, graph: Graph, run: LoadedRun): JournalEffect<PendingMessages> =>
  Effect.gen(function* () {
    if (isEnded(run.status)) return {}
    const inbox = yield* journal.inbox([run.key])
    const messages = inbox.filter((message) => isSignal(message) && !isRetryNowRequest(message))
    // They are redacted as they would be if the run ended now.
    const signals = yield* asLeftOver(journal, run, messages, "ended")
    const pendingSignals = signals.map((signal) => toRedactedSignal(graph, signal, signal.isSecret))
    const pendingCancellation = findPendingCancellation(run, inbox, yield* isExecutingFinalWork(journal, graph, run))
    return { ...(pendingCancellation && { pendingCancellation }), ...(signals.length > 0 && { pendingSignals }) }
  })

/** Applies the rule of `hasFinalWork` to the stored handler, because the CLI may not have the workflow's code. */
export const isExecutingFinalWork = (journal: Journal, graph: Graph, run: LoadedRun): JournalEffect<boolean> =>
  Effect.gen(function* () {
    const { place } = run.visit
    if (run.status !== "running" || !graph.places.some(({ final, name }) => final && name === place)) return false
    const work = (yield* readHandlers(journal, run.workflow))(place)
    if (work?.kind !== "task" && work?.kind !== "split" && work?.kind !== "forEach") return false
    return (work.callee ?? work.signals ?? work.branchCallees ?? work.branchSignals) === undefined
  })

export const findPendingCancellation = (
  run: LoadedRun,
  inbox: ReadonlyArray<Message>,
  isInFinalWork: boolean
): PendingCancellation | undefined => {
  const termination = inbox.find(({ kind }) => kind === "terminate")
  if (termination !== undefined)
    return { at: DateTime.makeUnsafe(termination.at), compensate: false, waitsForFinalWork: false }
  // A cancellation stays in the inbox during the rollback that it has started.
  if (run.status === "undoing") return undefined
  // Without the journal's codec, the entry cannot be read.
  const [deferredAt, hasTakenEffect] = tryOr(() => runEntries.cancellation.read(run), [] as const)
  const at = deferredAt ?? inbox.find(({ kind }) => kind === "cancel")?.at
  if (at === undefined) return undefined
  // A worker records that it has deferred a cancellation only with its next write, which may follow the final work.
  const waitsForFinalWork = hasTakenEffect === undefined ? isInFinalWork : !hasTakenEffect
  return { at: DateTime.makeUnsafe(at), compensate: true, waitsForFinalWork }
}

export const describePendingCancellation = ({ compensate, waitsForFinalWork }: PendingCancellation): string => {
  if (!compensate) return "The run is about to end without undoing its steps."
  return waitsForFinalWork
    ? "It waits until the run's final work has finished."
    : "The run undoes its steps once its current work has stopped."
}
