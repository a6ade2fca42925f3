/** Journal in the SQLite of a Durable Object. The platform lets one instance of an object live, so there are no locks and no leases. */
import { Effect, Latch } from "effect"
import { isError } from "../../../core/base/formatErrorLine.ts"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { EndWaiters } from "../../journal/EndWaiters.ts"
import { type Codecs, encodedJournal } from "../../journal/encodedJournal.ts"
import type { Counts, Journal } from "../../journal/Journal.ts"
import { checkFormat, formatOf, newest, upgrade } from "../sqlite/shared/formats.ts"
import { makeRules } from "../sqlite/shared/index.ts"
import { methodsOf, type SqliteHost } from "../sqlite/shared/journalMethods.ts"
import type { Sql } from "../sqlite/shared/Sql.ts"
import { longParts } from "./oversizedParts.ts"
import type { Subscribers } from "./Subscribers.ts"

/** What Sluice uses of `ctx.storage`. */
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
  /** Whether the object had no tables before. */
  readonly isNew: boolean
  /** Tells the workers and the waiters of the object that a caller from outside has written something. */
  notify(): void
  /** Returns a text that changes with each write. It reads no row. */
  revision(): string
  /** Looks whether `deleteAll()` has removed the tables. This journal then stays closed, as new tables give its keys to other runs. */
  isDeleted(): boolean
  /** Waits until a use of the journal, or `isDeleted`, has noticed that. */
  readonly whenDeleted: Effect.Effect<void>
}

export const openStorage = (storage: ObjectStorage, codec?: Codecs, subscribers?: Subscribers): OpenStorage => {
  const db = sqlOf(storage)
  const format = formatOf(db)
  checkFormat(db, format)
  if (format < newest) storage.transactionSync(() => upgrade(db))
  const rules = makeRules(db, () => {}, longParts(db))
  const { ownership, reader, tables } = rules
  const ends = new EndWaiters()
  const owners = new Set<{ readonly changed: () => void; readonly lost: (() => void) | undefined }>()
  const turns: { held: Set<number> | undefined } = { held: undefined }
  const deleted = Latch.makeUnsafe()
  const isDeleted = (): boolean => {
    if (!deleted.isOpen() && !hasTables(storage)) {
      deleted.openUnsafe()
      for (const { lost } of owners) lost?.()
      for (const run of ends.runs) ends.notify(run)
    }
    return deleted.isOpen()
  }
  const database = databaseOf(
    storage,
    () => subscribers?.afterWrite(journal),
    (use) =>
      Effect.suspend(() =>
        deleted.isOpen()
          ? Effect.interrupt
          : Effect.catchDefect(attempt(use), (defect) => (isDeleted() ? Effect.interrupt : Effect.die(defect)))
      )
  )
  const opening = crypto.randomUUID()
  const revision = (): string => `${opening}/${db.prepare("select total_changes() as n").get()!.n}`
  const methods = methodsOf({ database, ends, join: (_, otherwise) => otherwise, rules, turns })

  const journal: Journal = {
    ...methods,
    counts: remembered(methods.counts, revision),
    // Whatever makes a run due also sets the alarm.
    hasWorkers: Effect.succeed(true),
    awaitEnd: (run) =>
      ends.wait(
        run,
        database.read(() => reader.ended([run]).length > 0)
      ),
    own: (changed, lost) => {
      const owner = { changed, lost }
      const begin = database.write(() => {
        // A new epoch writes rows, which are billed. It is only needed after a death.
        if (turns.held === undefined && db.prepare("select 1 from sluice_run where held = 1 limit 1").get())
          ownership.changeOwner(tables.epoch(), tables.epoch() + 1)
        database.afterCommit(() => {
          turns.held ??= new Set()
          owners.add(owner)
        })
      })
      const end = Effect.sync(() => {
        owners.delete(owner)
        if (owners.size === 0) turns.held = undefined
      })
      return Effect.acquireRelease(begin, () => end)
    }
  }
  return {
    journal: codec === undefined ? journal : encodedJournal(journal, codec),
    isNew: format === 0,
    revision,
    isDeleted,
    whenDeleted: deleted.await,
    notify: () => {
      for (const { changed } of owners) changed()
      if (ends.runs.length > 0) for (const run of reader.ended(ends.runs)) ends.notify(run)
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

/** Keeps counts until the next write, as each counted run is a billed row. */
const remembered = (counts: Journal["counts"], revision: () => string): Journal["counts"] => {
  let last = { revision: "", known: new Map<string, Counts>() }
  return (...given) =>
    Effect.suspend(() => {
      if (last.revision !== revision()) last = { revision: revision(), known: new Map() }
      const { known } = last
      const key = JSON.stringify(given)
      const found = known.get(key)
      return found === undefined
        ? Effect.tap(counts(...given), (counted) => Effect.sync(() => known.set(key, { ...counted })))
        : Effect.succeed({ ...found })
    })
}

/** The platform caches prepared statements. Its `rowsWritten` includes indexes, so `changes` needs a query, which few callers cause. */
const sqlOf = ({ sql }: ObjectStorage): Sql => {
  const ask = (what: string) => Number(sql.exec(`select ${what}() as n`).toArray()[0]!.n)
  return {
    // The platform refuses a text that has only a comment, as the upgrade to format 6 does.
    exec: (text) => void sql.exec(text.replaceAll(/^--.*$/gm, "select 1")).toArray(),
    prepare: (text) => ({
      all: (...values) => sql.exec(text, ...values).toArray(),
      get: (...values) => sql.exec(text, ...values).toArray()[0],
      run: (...values) => {
        sql.exec(text, ...values).toArray()
        return {
          get changes() {
            return ask("changes")
          },
          get lastInsertRowid() {
            return ask("last_insert_rowid")
          }
        }
      }
    })
  }
}

/** No write waits for the disk here. The platform holds back all that the object sends until the writes before it are safe. */
const databaseOf = (
  storage: ObjectStorage,
  written: () => void,
  read: SqliteHost["database"]["read"]
): SqliteHost["database"] => {
  let followUps: Array<() => void> = []
  return {
    read,
    write: (write) =>
      read(() => {
        followUps = []
        const result = storage.transactionSync(write)
        for (const followUp of followUps.splice(0)) followUp()
        written()
        return result
      }),
    afterCommit: (followUp) => void followUps.push(followUp)
  }
}

const attempt = <A>(use: () => A): Effect.Effect<A, JournalUnavailable> =>
  Effect.suspend(() => {
    try {
      return Effect.succeed(use())
    } catch (error) {
      return isError(error) && /SQLITE_(FULL|NOMEM|IOERR)/.test(error.message)
        ? Effect.fail(new JournalUnavailable({ reason: error.message }))
        : Effect.die(error)
    }
  })
