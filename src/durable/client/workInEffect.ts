/** Lists a run's work that has an undo, and has not been undone. `toUndo`, `history` and `resolve` must agree on it. */
import { Array, Clock, Effect } from "effect"
import type { RunStatus } from "../../core/base/status.ts"
import { describeWork, type UndoableWork, workOfStoredStep } from "../encoding/undoRecords.ts"
import { parseCheckpoint, startLayer } from "../journal/checkpointData.ts"
import { findEncodedValue } from "../journal/encodedText.ts"
import { findWithoutData } from "../journal/findWithoutData.ts"
import type { Journal, LoadedRun, Step } from "../journal/Journal.ts"
import { rollbackOf } from "../journal/runStatus.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { currentUndoRecord, lateWorkNumber, readUnsettled } from "../records/parts.ts"
import type { VisitRange } from "../versions/addedSteps.ts"
import { readGeneration } from "../versions/completedParts.ts"
import { findRunsWithSteps } from "../worker/maintenance/runsWithSteps.ts"
import { workIdName } from "../worker/steps/RecoveredParts.ts"
import { readLateSteps } from "../worker/undo/storedSteps.ts"
import type { Client } from "./Client.ts"
import type { CompletedStep } from "./DurableRun.ts"
import { toHeader } from "./descendants.ts"
import { filterNeedingUndo, readNewlyUndoableSteps } from "./pendingCompensations.ts"

export const allVisitsOf = ({ visit }: LoadedRun): VisitRange => ({ from: 0, to: visit.seq })

/**
 * Lists the steps that a rollback would undo, latest first. Also lists steps that may have taken effect after their
 * compensation ran, which must be undone by hand.
 */
export const readToUndo = (client: Client, run: LoadedRun): JournalEffect<ReadonlyArray<CompletedStep>> =>
  Effect.map(readUndoableSteps(client, run, allVisitsOf(run)), (steps) =>
    [...steps.map(toCompletedStep), ...lateStepsBeside(steps, run)].sort((a, b) => b.seq - a.seq)
  )

/**
 * Like `readToUndo`, but in the terms of `history`. That must also work without the journal's codec, and then lists the
 * stored steps as they are.
 */
export const readWorkInEffect = (
  client: Client,
  run: LoadedRun,
  range: VisitRange
): JournalEffect<ReadonlyArray<UndoableWork>> =>
  findEncodedValue(run) !== undefined
    ? Effect.map(readStoredSteps(client.journal, run, range), (steps) => steps.map(workOfStoredStep))
    : Effect.flatMap(readUndoableSteps(client, run, range), (steps) =>
        markUncertainCalls(
          client.journal,
          withLateWork(steps, run).filter((work) => isWithin(work, range))
        )
      )

/** A child that is blocked in its first charge may have done nothing, so its parent must not claim more than the child does. */
const markUncertainCalls = Effect.fnUntraced(function* (journal: Journal, all: ReadonlyArray<UndoableWork>) {
  const calls = all.flatMap(({ work }) => work.child ?? [])
  if (calls.length === 0) return all
  const children = yield* findWithoutData(journal, calls, toHeader)
  const incomplete = children.filter(({ status }) => status !== "done")
  const withSteps = yield* findRunsWithSteps(journal, incomplete)
  const uncertain = new Set(incomplete.flatMap(({ id, key }) => (withSteps.get(key)?.hasFinishedStep ? [] : id)))
  return all.map((undoable): UndoableWork => {
    const { work } = undoable
    return work.child && uncertain.has(work.child.id) ? { ...undoable, work: { ...work, unfinished: true } } : undoable
  })
})

/** Describes the work that `resolve` marks as undone, given all of the run's `stored` steps. */
export const findWorkToResolve = (
  journal: Journal,
  run: LoadedRun,
  stored: ReadonlyArray<Step>
): JournalEffect<ReadonlyArray<UndoableWork>> =>
  Effect.map(filterNeedingUndo(journal, withoutSuperseded(stored)), (steps) => withLateWork(steps, run))

const withLateWork = (steps: ReadonlyArray<Step>, run: LoadedRun): ReadonlyArray<UndoableWork> => {
  const late = lateStepsBeside(steps, run).map(({ name, seq, state }, index) => {
    return { seq, n: lateWorkNumber(index), state, work: describeWork(name || undefined, undefined, "unfinished") }
  })
  return [...steps.map(workOfStoredStep), ...late].sort((a, b) => b.seq - a.seq)
}

const lateStepsBeside = (steps: ReadonlyArray<Step>, run: LoadedRun): ReadonlyArray<CompletedStep> => {
  const late = readLateSteps(run)
  return late.length === 0 ? late : Array.difference(late, steps.map(toCompletedStep))
}

const toCompletedStep = ({ kind, name, seq, state }: Step): CompletedStep => ({ kind, name, seq, state })

const isWithin = ({ seq }: Pick<Step, "seq">, { from, to }: VisitRange): boolean => from <= seq && seq <= to

/**
 * Keeps one row for each step. A result that is recovered after a crash is stored beside its step's unfinished row, and so
 * is the record that the step's Promise was still pending when the run was terminated.
 */
const withoutSuperseded = (steps: ReadonlyArray<Step>): ReadonlyArray<Step> => {
  const nameOf = (step: Step) => `${step.seq} ${workIdName(readGeneration(step))}`
  const finished = new Set(steps.filter(({ kind }) => kind === "target").map(nameOf))
  const isUnsettled = (step: Step) => readUnsettled(step) !== undefined
  const begun = new Set(steps.filter((step) => step.kind === "unfinished" && !isUnsettled(step)).map(nameOf))
  const isSuperseded = (step: Step) => finished.has(nameOf(step)) || (isUnsettled(step) && begun.has(nameOf(step)))
  return steps.filter((step) => step.kind !== "unfinished" || !isSuperseded(step))
}

const readStoredSteps = (journal: Journal, { key }: LoadedRun, { from, to }: VisitRange) =>
  Effect.map(journal.toUndo(key, { seq: to + 1, n: 0 }, Number.MAX_SAFE_INTEGER, from), withoutSuperseded)

/**
 * Reads the steps that a rollback would undo. A rollback never goes back past a `final` state. So if a deploy has made
 * the run's current state `final`, earlier steps are left out, although the journal may still list them.
 */
const readUndoableSteps = (client: Client, run: LoadedRun, range: VisitRange): JournalEffect<ReadonlyArray<Step>> =>
  Effect.gen(function* () {
    const { journal } = client
    const stored = yield* readStoredSteps(journal, run, range)
    const added = mayLackAddedSteps(run) ? yield* readNewlyUndoableSteps(client, run, range) : []
    const all = [...stored, ...added].sort((a, b) => b.seq - a.seq || b.n - a.n)
    const steps = yield* filterNeedingUndo(journal, all)
    const { place, seq } = client.views.tryMigrate(run).visit
    const isFinal = client.graph.places.some(({ final, name }) => final && name === place)
    if (!isFinal || !statusesBeforeRollback.includes(run.status)) return steps
    // A run that paused during a delayed transition has not entered the state, even if that delay has since ended.
    const asOf = run.status === "paused" ? run.since : yield* Clock.currentTimeMillis
    const isTransitionDelayed = (parseCheckpoint(run.notes).limits[startLayer] ?? 0) > asOf
    return isTransitionDelayed ? steps : steps.filter((step) => step.seq === seq)
  })

const statusesBeforeRollback: ReadonlyArray<RunStatus> = ["running", "waiting", "queued", "paused", "done"]

/** A rollback writes the steps whose compensation a deploy has added. A blocked or terminated run may have had none. */
const mayLackAddedSteps = (run: LoadedRun): boolean => {
  const { status, visit } = run
  if (status !== "blocked" && status !== "cancelled") return statusesBeforeRollback.includes(status)
  return rollbackOf(run) === undefined && (currentUndoRecord(run)?.from ?? visit.seq) === visit.seq
}
