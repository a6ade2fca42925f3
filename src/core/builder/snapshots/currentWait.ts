/**
 * Works out the `waitsFor` and `wakeAt` of an in-memory run.
 *
 * A `Waiting` event describes only the state's own work, and only at the moment that it became idle. It knows nothing of
 * `.after` timers, timeouts, or a branch that waits while another works. So we ask whatever is listening right now.
 */
import { DateTime, Option } from "effect"
import type { Run } from "../../engine/run/Run.ts"
import { SignalClaims } from "../../engine/split/branchSignals.ts"
import type { Wait } from "../../engine/telemetry/RunTelemetry.ts"

/** The signals that the run's current state can handle now. `wait` is set while the state's work is idle. */
export const awaitedSignals = ({ node, signals }: Run, wait: Wait | undefined): ReadonlyArray<string> => {
  // A wait state stays registered while it calls a handler, whereas a branch is registered only while it waits.
  const listening = signals.queue.receivers.filter((receiver) => wait !== undefined || receiver instanceof SignalClaims)
  return [...new Set([...listening.flatMap(({ signalNames }) => [...signalNames]), ...node.policySignals])]
}

/** When a waiting run continues if no signal arrives. A time outside the range of `DateTime` never comes. */
export const wakeTime = (run: Run, { until = Infinity, wakeAt }: Wait): DateTime.Utc | undefined =>
  Option.getOrUndefined(DateTime.make(wakeAt ?? earliestDeadline(run, until)))

const earliestDeadline = ({ hooks, signals }: Run, until: number): number => {
  const deadlines = [...signals.queue.receivers.flatMap(({ timers }) => timers), ...(hooks?.timeouts ?? [])]
  return deadlines.reduce((earliest, { at }) => Math.min(earliest, at), until)
}
