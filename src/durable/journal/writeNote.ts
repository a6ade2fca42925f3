/** Avoids needless writes of the journal notes that every worker sets on startup. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Journal } from "./Journal.ts"

/**
 * Writes a note unless it already has this value. A write costs more than a read, and some platforms bill for each one.
 */
export const writeNote = (journal: Journal, name: string, text: string): Effect.Effect<void, JournalUnavailable> =>
  Effect.flatMap(journal.note(name), (stored) =>
    stored === text ? Effect.void : Effect.asVoid(journal.note(name, text))
  )
