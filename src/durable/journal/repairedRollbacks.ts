/**
 * Marks a child that became `undone` only after its rollback had failed, through `undoAgain` or `resolve`. Its parent has
 * then seen the failure rather than the child's exit: see `client/undeliveredExits.ts`.
 */
import { type CheckpointData, emptyCheckpoint, parseCheckpoint } from "./checkpointData.ts"
import type { LoadedRun } from "./Journal.ts"
import { isChildRun } from "./runStatus.ts"

export const checkpointAfterRepair = (run: LoadedRun): string | undefined =>
  isChildRun(run) ? JSON.stringify({ ...emptyCheckpoint, isOrdered: true } satisfies CheckpointData) : undefined

export const wasRollbackRepaired = ({ notes, status }: LoadedRun): boolean =>
  status === "undone" && parseCheckpoint(notes).isOrdered === true
