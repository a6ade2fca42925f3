/**
 * Stores the signals that a run has consumed without handling them, so that `leftOver` can list them. They are no longer
 * in the inbox, so they never become pending again, start a new run or fill the inbox.
 *
 * Each is one `Part` row. It has the key that the signal would have if it were set aside, so it is never loaded with the
 * run, and stays until the run is deleted.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { isEnded } from "../../core/base/status.ts"
import type { LeftOverReason } from "../../core/engine/model/signals.ts"
import { deadLetterKeys, messageNumberOf } from "./deadLetterSignals.ts"
import type { Journal, LoadedRun, Message, Part, PartKey } from "./Journal.ts"
import { runEntries } from "./runEntries.ts"

export interface LeftOverSignal extends Pick<Message, "at" | "n" | "name" | "payload"> {
  readonly reason: LeftOverReason
  /** The number of the visit that consumed the signal. */
  readonly seq: number
  /** Whether the signal's schema contains `Redacted` values. */
  readonly isSecret: boolean
}

export const leftOverKey = (message: number): PartKey => deadLetterKeys(message)[0]

/** Must be written together with the rows. A run without it is read without looking for them. */
export const leftOverMarker = /* @__PURE__ */ runEntries.leftOver.write(true)

export const toLeftOverPart = ({ at, isSecret, n, name, payload, reason, seq }: LeftOverSignal): Part => ({
  ...leftOverKey(n),
  state: "",
  kind: "left",
  name,
  value: payload,
  life: JSON.stringify({ at, isSecret, reason, seq }),
  undo: false
})

/** Leaves out the signals of branches whose join may still come. See `BranchSignalRecords.ts`. */
export const readLeftOverSignals = (
  journal: Journal,
  { cells, key, status, visit }: LoadedRun
): Effect.Effect<ReadonlyArray<LeftOverSignal>, JournalUnavailable> => {
  if (cells[runEntries.leftOver.name] === undefined) return Effect.succeed([])
  return Effect.map(journal.aside.parts(key), (parts) =>
    parts
      .filter(({ kind }) => kind === "left")
      .map(
        (part): LeftOverSignal => ({
          ...JSON.parse(part.life!),
          n: messageNumberOf(part),
          name: part.name,
          payload: part.value
        })
      )
      .filter(({ reason, seq }) => reason !== "unjoined" || seq !== visit.seq || isEnded(status))
  )
}
