/**
 * A journal in the SQLite storage of a Durable Object. Cloudflare runs only one instance of an object at a time, so
 * this journal needs no locks or leases.
 */
import { Effect, Latch } from "effect"
import { isError } from "../../../core/base/formatErrorLine.ts"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { interruptAsClosed } from "../../../core/base/selfInterruption.ts"
import { EndWaiters } from "../../journal/EndWaiters.ts"
import { type Codecs, encodedJournal } from "../../journal/encodedJournal.ts"
import { rejectOpenTransaction } from "../../journal/foreignTransactions.ts"
import type { Counts, Journal } from "../../journal/Journal.ts"
import { checkFormat, latestFormat, readFormat, upgrade } from "../sqlite/shared/formats.ts"
import { makeOperations } from "../sqlite/shared/index.ts"
import { makeJournalMethods, type SqliteHost } from "../sqlite/shared/journalMethods.ts"
import type { Sql } from "../sqlite/shared/Sql.ts"
import { oversizedParts } from "./oversizedParts.ts"
import type { Subscribers } from "./Subscribers.ts"

/** The methods that Sluice uses from a Durable Object's `ctx.storage`. */
export interface ObjectStorage {
  readonly sql: {
    exec(text: string, ...values: Array<string | number | null>): { toArray(): Array<Record<string, unknown>> }
  }
  transactionSync<A>(transaction: () => A): A
  sync(): Promise<void>
  setAlarm(at: number): Promise<void>
  deleteAlarm(): Promise<void>
}

export interface OpenStorage {
  readonly journal: Journal
  /** Whether the tables were created just now, when the storage was opened. */
  readonly isNew: boolean
  /**
   * Call this after a write from outside the Durable Object. It wakes the loops that execute runs, and any caller that
   * is waiting for a run to end.
   */
  notify(): void
  /** Returns a string that changes with every write. It is cheap because it reads no rows. */
  revision(): string
  /**
   * Checks whether Cloudflare's `deleteAll()` has removed the tables. If so, this journal stays closed for good,
   * because in new tables the same row numbers would refer to different runs.
   */
  isDeleted(): boolean
  /** Waits until a journal operation or `isDeleted` notices that the tables have been removed. */
  readonly whenDeleted: Effect.Effect<void>
}

export const openStorage = (storage: ObjectStorage, codec?: Codecs, subscribers?: Subscribers): OpenStorage => {
  const db = adaptSql(storage)
  const format = readFormat(db)
  checkFormat(db, format)
  // The object is its own worker, and no older instance of it can still be running.
  if (format < latestFormat) storage.transactionSync(() => upgrade(db))
  const operations = makeOperations(db, () => {}, oversizedParts(db))
  const { ownership, reader, tables } = operations
  const endWaiters = new EndWaiters()
  const owners = new Set<{ readonly changed: () => void; readonly lost: (() => void) | undefined }>()
  const ownerState: { held: Set<number> | undefined } = { held: undefined }
  const deletedLatch = Latch.makeUnsafe()
  const isDeleted = (): boolean => {
    if (!deletedLatch.isOpen() && !hasTables(storage)) {
      deletedLatch.openUnsafe()
      for (const { lost } of owners) lost?.()
      for (const run of endWaiters.runs) endWaiters.notify(run)
    }
    return deletedLatch.isOpen()
  }
  const database = makeDatabase(
    storage,
    () => subscribers?.afterWrite(journal),
    (operation) =>
      Effect.suspend(() =>
        deletedLatch.isOpen()
          ? interruptAsClosed
          : Effect.catchDefect(tryStorage(operation), (defect) =>
              isDeleted() ? interruptAsClosed : Effect.die(defect)
            )
      )
  )
  const instanceId = crypto.randomUUID()
  const revision = (): string => `${instanceId}/${db.prepare("select total_changes() as n").get()!.n}`
  const methods = makeJournalMethods({
    database,
    endWaiters,
    inCallerTransaction: (_, otherwise) => Effect.andThen(rejectOpenTransaction(), otherwise),
    operations,
    owner: ownerState
  })

  const journal: Journal = {
    ...methods,
    counts: cacheCounts(methods.counts, revision),
    // Always true, because every write that makes a run due also sets the alarm that wakes the Durable Object.
    hasWorkers: Effect.succeed(true),
    awaitEnd: (run) =>
      endWaiters.wait(
        run,
        database.read(() => reader.filterEnded([run]).length > 0)
      ),
    own: (changed, lost) => {
      const owner = { changed, lost }
      const acquire = database.write(() => {
        // `changeOwner` writes rows, which Cloudflare bills. So only call it if a crashed instance has left runs to
        // recover.
        if (ownerState.held === undefined && db.prepare("select 1 from sluice_run where held = 1 limit 1").get())
          ownership.changeOwner(tables.epoch(), tables.epoch() + 1)
        database.afterCommit(() => {
          ownerState.held ??= new Set()
          owners.add(owner)
        })
      })
      const release = Effect.sync(() => {
        owners.delete(owner)
        if (owners.size === 0) ownerState.held = undefined
      })
      return Effect.acquireRelease(acquire, () => release)
    }
  }
  return {
    journal: codec === undefined ? journal : encodedJournal(journal, codec),
    isNew: format === 0,
    revision,
    isDeleted,
    whenDeleted: deletedLatch.await,
    notify: () => {
      for (const { changed } of owners) changed()
      if (endWaiters.runs.length > 0) for (const run of reader.filterEnded(endWaiters.runs)) endWaiters.notify(run)
    }
  }
}

const hasTables = ({ sql }: ObjectStorage): boolean => {
  try {
    sql.exec("select 1 from sluice_journal limit 0").toArray()
    return true
  } catch (error) {
    return !String(error).includes("no such table")
  }
}

/** Caches run counts until the next write, because Cloudflare bills a row read for each run counted. */
const cacheCounts = (counts: Journal["counts"], revision: () => string): Journal["counts"] => {
  let cache = { revision: "", countsByArgs: new Map<string, Counts>() }
  return (...args) =>
    Effect.suspend(() => {
      if (cache.revision !== revision()) cache = { revision: revision(), countsByArgs: new Map() }
      const { countsByArgs } = cache
      const key = JSON.stringify(args)
      const cached = countsByArgs.get(key)
      return cached === undefined
        ? Effect.tap(counts(...args), (result) => Effect.sync(() => countsByArgs.set(key, { ...result })))
        : Effect.succeed({ ...cached })
    })
}

/**
 * Adapts the Durable Object's SQL API. `prepare` does no work, because Cloudflare caches statements itself. `changes`
 * runs an extra query, because Cloudflare's `rowsWritten` cannot be used: it also counts index rows.
 */
const adaptSql = ({ sql }: ObjectStorage): Sql => {
  const callSqlFunction = (functionName: string) => Number(sql.exec(`select ${functionName}() as n`).toArray()[0]!.n)
  return {
    // Replace SQL comments with a no-op query. The upgrade to format 6 is only a comment, which Cloudflare would
    // reject.
    exec: (text) => void sql.exec(text.replaceAll(/^--.*$/gm, "select 1")).toArray(),
    prepare: (text) => ({
      all: (...values) => sql.exec(text, ...values).toArray(),
      get: (...values) => sql.exec(text, ...values).toArray()[0],
      run: (...values) => {
        sql.exec(text, ...values).toArray()
        return {
          get changes() {
            return callSqlFunction("changes")
          },
          get lastInsertRowid() {
            return callSqlFunction("last_insert_rowid")
          }
        }
      }
    })
  }
}

/**
 * Writes do not wait for the disk here, because Cloudflare holds back a Durable Object's outgoing messages until its
 * earlier writes are durable.
 */
const makeDatabase = (
  storage: ObjectStorage,
  onWritten: () => void,
  read: SqliteHost["database"]["read"]
): SqliteHost["database"] => {
  let commitCallbacks: Array<() => void> = []
  return {
    read,
    write: (write) =>
      read(() => {
        commitCallbacks = []
        const result = storage.transactionSync(write)
        for (const callback of commitCallbacks.splice(0)) callback()
        onWritten()
        return result
      }),
    afterCommit: (callback) => void commitCallbacks.push(callback)
  }
}

const tryStorage = <A>(operation: () => A): Effect.Effect<A, JournalUnavailable> =>
  Effect.suspend(() => {
    try {
      return Effect.succeed(operation())
    } catch (error) {
      return isError(error) && /SQLITE_(FULL|NOMEM|IOERR)/.test(error.message)
        ? Effect.fail(new JournalUnavailable({ reason: error.message }))
        : Effect.die(error)
    }
  })
