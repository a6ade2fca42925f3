/** Log lines for signals that a durable run has accepted and never takes. They outlast the retention of the run. */
import { Effect } from "effect"
import { count } from "../../../core/base/displayText.ts"
import { escapeControlChars } from "../../../core/base/escapeControlChars.ts"
import type { Run } from "../../../core/engine/model.ts"
import {
  areBranchSignalsSettled,
  mayLoseSignals,
  warnAboutUnjoinedSignals
} from "../../../core/engine/signals/unconsumedBranchSignals.ts"
import { logUnconsumedSignals } from "../../../core/engine/signals/unconsumedSignals.ts"
import { isDoneByWork } from "../../encoding/storedBranches.ts"
import type { LoadedRun } from "../../journal/Journal.ts"
import { formerId } from "../../journal/signalWithStart.ts"
import type { Host } from "../WorkerHost.ts"

/** Logs the signals of a run whose end is written. The last ones may not have come to this process, so it reads the journal. */
export const reportLeftOver = (host: Host, run: LoadedRun, executed?: Run): Effect.Effect<void> => {
  const { id, key, workflow } = run
  const { graph, machine } = host.code
  if (graph.signals.length === 0) return Effect.void
  return Effect.flatMap(host.waitFor(host.journal.inbox([key])), (inbox) => {
    // The sender of a request gets `NotWaiting`.
    const signals = inbox.filter(({ kind, name }) => kind === "signal" && !machine.signalsWithReply.has(name))
    const unjoined =
      executed !== undefined && areBranchSignalsSettled(executed) ? Effect.void : reportUnjoined(host, run)
    return Effect.andThen(logUnconsumedSignals(workflow, id, signals) ?? Effect.void, unjoined)
  })
}

const reportUnjoined = (host: Host, { id, key, workflow }: LoadedRun): Effect.Effect<void> => {
  const { specs } = host.code.machine
  if (![...specs.values()].some(({ work }) => mayLoseSignals(work))) return Effect.void
  const find = (id: string) => host.waitFor(host.journal.find(workflow, id, true))
  return Effect.gen(function* () {
    const present = yield* find(id)
    const ended = present?.key === key ? present : yield* find(formerId(id, key))
    if (ended === undefined) return
    const { place: state } = ended.visit
    const branches = ended.parts.filter(isDoneByWork).map(({ name }) => name)
    yield* warnAboutUnjoinedSignals({ id, state, workflow }, specs.get(state)?.work, branches) ?? Effect.void
  })
}

/** Logs that a run has dropped signals which its migration removes. */
export const warnOfRemoved = ({ id, workflow }: LoadedRun, signals: number): Effect.Effect<void> =>
  Effect.logWarning(
    `Run '${escapeControlChars(id)}' of workflow '${workflow}' has dropped ${count(signals, "signal")} that it had accepted: a migration has removed their name. Check what their senders still expect`
  )
