/** Notes that each start of a worker sets. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Journal } from "./Journal.ts"

/** Stores a text under a name, unless it is stored already. A write costs more than a read, and some platforms bill each one. */
export const writeNote = (journal: Journal, name: string, text: string): Effect.Effect<void, JournalUnavailable> =>
  Effect.flatMap(journal.note(name), (kept) => (kept === text ? Effect.void : Effect.asVoid(journal.note(name, text))))
