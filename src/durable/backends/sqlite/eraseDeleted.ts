/**
 * Removes what `secure_delete` leaves of deleted rows. SQLite can keep a stray copy of a row that it has moved between
 * pages, which only `vacuum` removes. And the write-ahead log still has the earlier versions of pages.
 */
import type { DatabaseSync } from "node:sqlite"
import { Clock, Effect } from "effect"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { tryFileOperation, untilUnlocked } from "./connection.ts"

/** `vacuum` blocks every write, for about a second per 70 MB, and a write fails after waiting five seconds. */
const maxVacuumBytes = 32 * 1024 * 1024

/** `vacuum` may change the row ids in an application's own tables, so we leave that decision to the application. */
const mayVacuumSql = `select page_count * page_size <= ${maxVacuumBytes} and not exists (
    select 1 from sqlite_schema where type = 'table' and name not glob 'sluice_*' and name not glob 'sqlite_*'
  ) as mayVacuum from pragma_page_count, pragma_page_size`

/** Returns what the operator must still do, if anything. */
export const eraseDeleted = (
  db: DatabaseSync,
  filename: string
): Effect.Effect<string | undefined, JournalUnavailable> =>
  Effect.gen(function* () {
    const { mayVacuum } = yield* tryFileOperation(filename, () => db.prepare(mayVacuumSql).get()!)
    if (mayVacuum)
      yield* Effect.retry(
        tryFileOperation(filename, () => db.exec("vacuum")),
        untilUnlocked
      )
    yield* truncateLog(db, filename)
    return mayVacuum
      ? undefined
      : `'${filename}' may still have stray copies of deleted data. It is large or has tables of your own, so Sluice has not rewritten it. To erase them, stop your service and execute \`vacuum; pragma wal_checkpoint(truncate)\``
  }).pipe(Effect.provideService(Clock.Clock, Clock.Clock.defaultValue()))

/** Waits for other connections to end their transactions, and fails if that takes too long. */
const truncateLog = (db: DatabaseSync, filename: string): Effect.Effect<void, JournalUnavailable> => {
  const reason = `The runs are deleted, but their data is still in '${filename}-wal', because another program has a transaction open. End it, and then execute \`pragma wal_checkpoint(truncate)\``
  return tryFileOperation(filename, () => db.prepare("pragma wal_checkpoint(truncate)").get()!.busy === 0).pipe(
    Effect.flatMap((isEmpty) => (isEmpty ? Effect.void : Effect.fail(new JournalUnavailable({ reason })))),
    Effect.retry(untilUnlocked)
  )
}
