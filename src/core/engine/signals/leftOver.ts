/** A sender is told nothing once its signal has been accepted, so a signal that is never handled must leave a trace. */
import { Array, Effect } from "effect"
import { count } from "../../base/displayText.ts"
import { escapeControlChars } from "../../base/escapeControlChars.ts"
import { logWarning } from "../logging/logWarning.ts"
import type { LeftOverReason } from "../model/signals.ts"

export const leftOverExplanations: Readonly<Record<LeftOverReason, string>> = {
  ended: "the run has ended",
  failed: "the handler has failed, and will not be called again",
  unjoined: "no join function has used what the branches had taken",
  unaccepted: "none of the waiting branches accepts it",
  removed: "a migration has removed the signal from the definition",
  skipped: "the handler has failed, and an operator has skipped it"
}

/** Logs the name of each signal, but never its payload. `advice` is added to the message. */
export const logLeftOver = (
  { id, state, workflow }: { readonly id: string; readonly state?: string; readonly workflow: string },
  reason: LeftOverReason,
  signals: ReadonlyArray<string>,
  advice = ""
): Effect.Effect<void> => {
  if (signals.length === 0) return Effect.void
  const names = Array.dedupe(signals.map((name) => `'${escapeControlChars(name)}'`)).join(", ")
  const summary = `${count(signals.length, "signal")} left over`
  const what =
    reason === "ended"
      ? `has ended with ${summary}: ${names}. See the run's \`leftOver\`, and check`
      : `has ${summary}${state === undefined ? "" : ` in state '${state}'`}, because ${leftOverExplanations[reason]}: ${names}. Check`
  return logWarning(
    "signals-left-over",
    state === undefined ? { id, workflow } : { id, state, workflow },
    `Run '${escapeControlChars(id)}' of workflow '${workflow}' ${what} whether the senders need a follow-up${advice}`
  )
}
