/** Log lines for signals that a durable run has accepted and never takes. They outlast the retention of the run. */
import { Effect } from "effect"
import { visible } from "../../core/base/visible.ts"
import { count } from "../../core/base/words.ts"
import { warnOfLeftOver } from "../../core/engine/signals/leftOver.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import type { Host } from "./Host.ts"

/** Logs the signals of a run whose end is written. The last ones may not have come to this process, so it reads the journal. */
export const reportLeftOver = (host: Host, { id, key, workflow }: LoadedRun): Effect.Effect<void> => {
  const { graph, machine } = host.code
  if (graph.signals.length === 0) return Effect.void
  return Effect.flatMap(host.waitFor(host.journal.inbox([key])), (inbox) => {
    // The sender of a request gets `NotWaiting`.
    const signals = inbox.filter(({ kind, name }) => kind === "signal" && !machine.answered.has(name))
    return warnOfLeftOver(workflow, id, signals) ?? Effect.void
  })
}

/** Logs that a run has dropped signals which its migration removes. */
export const warnOfRemoved = ({ id, workflow }: LoadedRun, signals: number): Effect.Effect<void> =>
  Effect.logWarning(
    `Run '${visible(id)}' of workflow '${workflow}' has dropped ${count(signals, "signal")} that it had accepted: a migration has removed their name. Check what their senders still expect`
  )
