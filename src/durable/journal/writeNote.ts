/** Avoids needless writes of the named records (journal notes) that every worker stores on startup. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Journal } from "./Journal.ts"

/**
 * Stores `text` under `name`, unless it is already stored. A write costs more than a read, and some platforms bill for
 * each write.
 */
export const writeNote = (journal: Journal, name: string, text: string): Effect.Effect<void, JournalUnavailable> =>
  Effect.flatMap(journal.note(name), (stored) =>
    stored === text ? Effect.void : Effect.asVoid(journal.note(name, text))
  )
