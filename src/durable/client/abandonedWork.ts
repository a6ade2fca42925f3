/** An operator who moves a blocked run decides what its failed step amounts to, so only a later rollback undoes that step. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { pendingDecisionOf } from "../journal/runStatus.ts"
import type { RunReader } from "./duplicateStart.ts"
import { isCompensatedTarget } from "./pendingCompensations.ts"

/** Returns a warning if moving a blocked run to `target` means that its failed step may never be undone. */
export const describeAbandonedWork = Effect.fnUntraced(function* (
  { graph, journal }: RunReader,
  run: LoadedRun,
  target: number | string
): Effect.fn.Return<string | undefined, JournalUnavailable> {
  const hasUnfinished =
    pendingDecisionOf(run)?.cause !== undefined && run.parts.some(({ kind }) => kind === "unfinished")
  if (!hasUnfinished || graph.places.some(({ name, rollback }) => rollback && name === target)) return undefined
  if (yield* isCompensatedTarget(journal, run, target)) {
    // `.undo` covers every target, even one such as `Declined`. So if there is a choice, it proves nothing.
    const { targets = [] } = graph.places.find(({ name }) => name === run.visit.place) ?? {}
    const choices = targets.filter((target) => !graph.places.some(({ name, rollback }) => rollback && name === target))
    const covered = yield* Effect.forEach(targets, (other) => isCompensatedTarget(journal, run, other))
    if (choices.length < 2 || covered.includes(false)) return undefined
  }
  return `Run '${run.id}' of workflow '${run.workflow}' leaves state '${run.visit.place}' without undoing its failed work. If that work took effect and is unwanted, undo it by hand. Only a rollback of the run would undo it`
})
