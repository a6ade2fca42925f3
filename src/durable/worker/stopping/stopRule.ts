/**
 * The rule that says whether a child run may start work. If a batch of orders is cancelled, hours may pass before a
 * process executes its rollback. An order that shipped meanwhile would leave its customer with the parcel and the refund.
 */
import { isEnded, type RunStatus } from "../../../core/base/status.ts"
import { parseCallingVisit } from "../../../core/engine/idempotency/idempotencyKeys.ts"
import { elsewhere, type LoadedRun, type Message } from "../../journal/Journal.ts"
import { sentByParent } from "../../journal/storedNames.ts"

export type Descendant = Pick<LoadedRun, "caller" | "id">

/** What a run's descendants need to know about it. */
export interface Ancestor extends Descendant {
  readonly status: RunStatus
  /** When the run times out, or `undefined` if it cannot, for example because it is paused. */
  readonly deadline: number | undefined
  /** Whether the run has been cancelled or terminated, even if no process has acted on that yet. */
  readonly isCancelled: boolean
  /** Whether its rollback has begun, or an operator has moved it to an exit that rolls back. */
  readonly isRollingBack: boolean
  readonly isPausedByParent: boolean
  /** The earliest step that a rollback would undo. Those before it are final. */
  readonly firstUndoableSeq: number
  /** The ids of the children that the run still waits for after it was stopped, because the calls are uninterruptible. */
  readonly protectedChildren: ReadonlyArray<string>
}

/** With `inherit`, the child has to stop only if its parent has to, because of a more distant ancestor. */
export const verdictOn = (
  child: Descendant,
  parent: Ancestor | undefined,
  now: number
): "start" | "stop" | "inherit" => {
  if (parent === undefined || isEnded(parent.status)) return "start"
  if (parent.firstUndoableSeq > 0 && parseCallingVisit(child.id) < parent.firstUndoableSeq) return "start"
  if (parent.protectedChildren.includes(child.id)) return "start"
  const hasTimedOut = parent.deadline !== undefined && parent.deadline <= now
  return parent.isCancelled || hasTimedOut || parent.isRollingBack || parent.isPausedByParent ? "stop" : "inherit"
}

/** Returns the journal key of a run's parent, unless it has none in the same journal. */
export const parentKeyOf = ({ caller }: Descendant): number | undefined => (caller === elsewhere ? undefined : caller)

/** Whether a message tells a child to stop and wait for its turn to be undone. */
export const isPauseByParent = ({ kind, name }: Message): boolean => kind === "pause" && name === sentByParent
