/** Builds the rows of the signals that a worker consumes without handling them. */
import type { LeftOverReason, ReceivedSignal } from "../../../core/engine/model/signals.ts"
import { hasRedacted } from "../../encoding/redaction.ts"
import type { Part } from "../../journal/Journal.ts"
import { toLeftOverPart } from "../../journal/leftOverSignals.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"

export const leftOverPartOf = (
  { host, seq }: OwnedRun,
  { at, json = "null", name, number }: ReceivedSignal,
  reason: LeftOverReason
): Part => {
  const isSecret = host.code.graph.signals.some((signal) => signal.name === name && hasRedacted(signal.payload))
  return toLeftOverPart({ at, isSecret, n: number, name, payload: json, reason, seq })
}
