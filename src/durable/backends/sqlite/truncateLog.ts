/** Empties the write-ahead log, which still has the earlier versions of pages after their rows were deleted. */
import type { DatabaseSync } from "node:sqlite"
import { Clock, Effect } from "effect"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { tryFileOperation, untilUnlocked } from "./connection.ts"

/** Waits for other connections to end their transactions, and fails if that takes too long. */
export const truncateLog = (db: DatabaseSync, filename: string): Effect.Effect<void, JournalUnavailable> => {
  const reason = `The runs are deleted, but their data is still in '${filename}-wal', because another program has a transaction open. End it, and then execute \`pragma wal_checkpoint(truncate)\``
  return tryFileOperation(filename, () => db.prepare("pragma wal_checkpoint(truncate)").get()!.busy === 0).pipe(
    Effect.flatMap((isEmpty) => (isEmpty ? Effect.void : Effect.fail(new JournalUnavailable({ reason })))),
    Effect.retry(untilUnlocked),
    Effect.provideService(Clock.Clock, Clock.Clock.defaultValue())
  )
}
