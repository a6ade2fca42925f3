/** Records what a rollback has undone, from which `fork` knows what it may do again. */
import { Record } from "effect"
import { workUnitName } from "../../../core/engine/idempotency/keyUsage.ts"
import type { CompletedStep } from "../../../core/engine/model/work.ts"
import type { Over } from "../../journal/Journal.ts"

/**
 * Lists the states and branches that a rollback undoes, by visit (execution of a state). The rollback begins in visit
 * `seq`, and only earlier visits are listed. Child runs are omitted because they record their own rollback.
 */
export const workUndoneInEarlierVisits = (
  seq: number,
  steps: ReadonlyArray<CompletedStep>,
  over: Over | undefined
): Over["undone"] => {
  // A rollback lists all its steps in its first write, so reuse that list if it exists.
  if (over !== undefined && over.from < seq) return over.undone
  const undone: Record<number, Array<string>> = {}
  for (const { generation, storedAs, undo } of steps) {
    if (storedAs === undefined || storedAs.seq === seq) continue
    undone[storedAs.seq] ??= []
    if (undo.kind !== "run") undone[storedAs.seq]!.push(workUnitName(generation))
  }
  return Record.isEmptyRecord(undone) ? undefined : undone
}
