import { logLeftOver } from "../../../core/engine/signals/leftOver.ts"
import type { Inbox } from "../inbox/Inbox.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"

/**
 * Before a run leaves memory, drops the `"drop"` signals that it does not wait for. They would otherwise keep waking the
 * run. A signal that was waiting for its handler's next attempt is listed as left over.
 */
export const dropUnawaitedSignals = (
  { host, run }: OwnedRun,
  inbox: Inbox,
  waitsFor: ReadonlyArray<string>,
  wakeAt = Number.POSITIVE_INFINITY
): void => {
  const signals = run.signalsIfAny
  if (signals === undefined) return
  const failed = signals.fleetingFailedSignal
  if (failed !== undefined && !failed.isForLater && !waitsFor.includes(failed.name)) {
    signals.mailbox.take(run.node.waitsFor)
    inbox.leaveOver(failed, "failed")
    host.fork(logLeftOver(run, "failed", [failed.name]))
  }
  signals.dropUnawaited(new Set(waitsFor), wakeAt <= host.now() ? wakeAt : undefined)
}
