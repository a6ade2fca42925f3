/** Signals that a run has set aside, in the form that may be shown. */
import { DateTime, Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { RunData } from "../../core/types/Snapshot.ts"
import type { AnyDefinition } from "../../core/types/Table.ts"
import { hasRedacted, hidden } from "../encoding/redaction.ts"
import { isEncoded } from "../journal/encodedJournal.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import { readSetAside } from "../journal/setAside.ts"

/** The property `setAside` of a run, if it has such signals. */
export type ShownAside = Pick<RunData<AnyDefinition>, "setAside">

/** Reads the signals. A payload that does not match its schema does not show which parts are secret, so it is hidden as a whole. */
export const showSetAside = (
  journal: Journal,
  { signals }: Graph,
  run: LoadedRun
): Effect.Effect<ShownAside, JournalUnavailable> =>
  Effect.map(readSetAside(journal, run), (all) => {
    const secret = signals.filter(({ payload }) => hasRedacted(payload)).map(({ name }) => name)
    const setAside = all.map(({ isSecret, message: { at, name, payload }, reason }) => ({
      signal: name,
      at: DateTime.makeUnsafe(at),
      reason: isEncoded(reason) ? hidden : reason,
      payload: isSecret || secret.includes(name) || isEncoded(payload) ? hidden : JSON.parse(payload)
    }))
    return setAside.length === 0 ? {} : { setAside }
  })
