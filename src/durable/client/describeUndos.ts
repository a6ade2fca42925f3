/** The words in which the CLI and the dashboard describe undos, and work that is still in effect. */
import { Cause } from "effect"
import type { RunStatus } from "../../core/base/status.ts"
import type { StepWork, UndoRecord } from "../../core/types/UndoRecord.ts"

/** Returns a label such as `Charge`, `Book, branch hotel` or `Pay, item ada`. It does not name a child. */
export const nameWork = (state: string, { branch, child, index }: StepWork): string => {
  if (branch === undefined) return state
  if (index === undefined) return `${state}, ${child === undefined ? "branch " : ""}${branch}`
  // An object without a `name` is named after its JSON, which is harder to read than its position.
  return `${state}, item ${/^[[{]/.test(branch) ? index : branch}`
}

const resultLabels = {
  done: "undone",
  failed: "undo failed",
  resolved: "marked as undone",
  skipped: "not fully undone"
} as const satisfies Record<UndoRecord["result"], string>

export const describeUndoResult = ({ result }: UndoRecord): string => resultLabels[result]

export const describeEffect = ({ unfinished }: StepWork): string => (unfinished ? "may be in effect" : "in effect")

export const undosUnknownMessage = "Sluice 0.12.0 or earlier stored no undos, so it is unknown what it has undone"

export const undoneByParentMessage = "its parent has undone it"

/** A finished child stores the cause of its parent's rollback. If that was an interruption, the child itself had none. */
export const describeUndoByParent = (status: RunStatus, cause: Cause.Cause<unknown>): string | undefined =>
  status === "undone" && Cause.hasInterruptsOnly(cause) ? undoneByParentMessage : undefined
