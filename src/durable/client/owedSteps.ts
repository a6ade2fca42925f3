/** Steps that a stored run still has to undo. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { readNotes } from "../../core/engine/waits/notes.ts"
import { calledRunOf } from "../encoding/calleeSteps.ts"
import type { Codecs } from "../encoding/codecs.ts"
import { overOf, undoingParts } from "../encoding/overPart.ts"
import { RunNotReady } from "../journal/durableErrors.ts"
import type { Journal, LoadedRun, Step } from "../journal/Journal.ts"
import { addedFor, readAdded } from "../versions/addedCompensations.ts"
import { addedSteps } from "../versions/addedSteps.ts"
import { isCompensationFailed } from "../worker/execution/nextStatus.ts"
import { readSince } from "../worker/undo/Finality.ts"
import { workerOf } from "../worker/Worker.ts"

/** Fails if a run has begun to undo steps, and has not undone all. After a move to another visit, nothing would undo the rest. */
export const refuseIfOwed = (
  { codecs, journal }: { readonly journal: Journal; readonly codecs: Codecs },
  run: LoadedRun
): Effect.Effect<void, JournalUnavailable | RunNotReady> =>
  Effect.gen(function* () {
    const { id: runId, notes, reason, status, visit, workflow } = run
    const over = overOf(run)
    const isRolledBack =
      (over !== undefined && over.from < visit.seq) ||
      readNotes(notes).undoing !== undefined ||
      (status === "failed" && reason !== undefined && codecs.cause.decode(reason).reasons.some(isCompensationFailed))
    const [owed] = isRolledBack ? yield* journal.toUndo(run.key, undefined, 1) : undoingParts(run)
    if (owed === undefined) return
    const advice =
      status === "failed" || status === "cancelled" ? "Use `undoAgain` or `resolve` first" : "Let it undo them first"
    const needs = `\`retry\` needs a run without steps to undo. ${advice}`
    yield* new RunNotReady({ workflow, runId, status, needs })
  })

/** Fails if a blocked run would begin its state again, under a new key, beside work that `unfinished` has yet to undo. */
export const refuseIfUnfinished = (run: LoadedRun, state: string): Effect.Effect<void, RunNotReady> => {
  const { id: runId, notes, parts, status, workflow } = run
  const isUnfinished = parts.some((part) => part.kind === "unfinished" && part.state === state)
  // The operator of an undecided run says what has become of its work.
  if (status !== "blocked" || !isUnfinished || readNotes(notes).undecided !== undefined) return Effect.void
  const needs = `\`retry\` with \`from\` would repeat the unfinished work of state '${state}' under a new key. Leave out \`from\`, or cancel the run first`
  return Effect.fail(new RunNotReady({ workflow, runId, status, needs }))
}

/** Leaves out the calls of runs that are done, and have nothing to undo. */
export const withoutIdleCalls = (
  journal: Journal,
  steps: ReadonlyArray<Step>
): Effect.Effect<ReadonlyArray<Step>, JournalUnavailable> =>
  Effect.filter(steps, (step) => needsUndo(journal, step), { concurrency: 10 })

const needsUndo = (journal: Journal, step: Step): Effect.Effect<boolean, JournalUnavailable> =>
  Effect.gen(function* () {
    const [call] = calledRunOf(step)
    const run = call && (yield* journal.find(JSON.parse(call.value), call.name))
    return run?.status !== "done" || (yield* hasStepsToUndo(journal, run))
  })

/** Whether the rollback of a run that is done may call a compensation, its own or that of a run that it has called. */
export const hasStepsToUndo = (journal: Journal, run: LoadedRun): Effect.Effect<boolean, JournalUnavailable> =>
  Effect.gen(function* () {
    for (const step of yield* journal.toUndo(run.key, undefined, Number.MAX_SAFE_INTEGER))
      if (yield* needsUndo(journal, step)) return true
    return addedFor(yield* addedTo(journal, run), run).length > 0
  })

/** Reads the steps that the rollback of a run would add, for compensations that deploys have added. */
export const addedStepsOf = (
  reading: Parameters<typeof addedSteps>[0],
  run: LoadedRun
): Effect.Effect<ReadonlyArray<Step>, JournalUnavailable> =>
  Effect.flatMap(addedTo(reading.journal, run), (added) =>
    Effect.map(addedSteps(reading, run, added, readSince(run)), ({ parts }) => parts)
  )

const addedTo = (journal: Journal, { workflow }: LoadedRun) =>
  readAdded(journal, workflow, workerOf(journal, workflow)?.code.graph)
