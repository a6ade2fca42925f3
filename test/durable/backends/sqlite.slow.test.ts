/**
 * Tests the SQLite journal when several processes share its file, and when the file is locked, replaced or upgraded.
 */
import { mkdirSync, readdirSync, renameSync, symlinkSync, writeFileSync } from "node:fs"
import { DatabaseSync, StatementSync } from "node:sqlite"
import { describe, expect, it } from "@effect/vitest"
import { Context, Effect, Exit, Fiber, Latch, Layer, Schema, Scope } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import type { SqliteOptions } from "sluice/types"
import { vi } from "vitest"
import { Database } from "../../../src/durable/backends/sqlite/Database.ts"
import { listKeys } from "../../../src/durable/backends/sqlite/shared/list.ts"
import { statements } from "../../../src/durable/backends/sqlite/shared/statements.ts"
import { Journal, type LoadedRun, type RunFilter } from "../../../src/durable/journal/Journal.ts"
import { copyRows } from "../../support/copies.ts"
import { long } from "../../support/long.ts"
import { newFile } from "../files.ts"
import { newRun, to } from "../journal/journal.ts"
import { begin } from "../processes.ts"

vi.setConfig({ testTimeout: 300_000 })

const served = { Order: [1] }

const open = (options: SqliteOptions) =>
  Effect.map(Layer.build(SqliteJournal.layer(options)), (services) => Context.get(services, Journal))

/** Opens a plain connection to the file, as an unrelated application would. */
const connect = (filename: string) =>
  Effect.acquireRelease(
    Effect.sync(() => new DatabaseSync(filename)),
    (db) => Effect.sync(() => db.close())
  )

const signal = (name: string) => ({ kind: "signal", name, payload: "1", at: 3000 }) as const

it.effect(
  "reading a run with 1,000 pending signals takes no more statements or rows than reading a run with none",
  () =>
    Effect.gen(function* () {
      const journal = yield* open({ filename: yield* newFile })
      const ids = ["none", "many"]
      for (const id of ids) yield* journal.create(newRun(id))
      const sending = () => journal.send({ workflow: "Order", id: "many" }, signal("Ping"))
      yield* Effect.forEach(Array.from({ length: 1000 }), sending, { concurrency: "unbounded" })
      let [asked, rows] = [0, 0]
      const { all, get } = StatementSync.prototype
      yield* Effect.acquireRelease(
        Effect.sync(() => {
          vi.spyOn(StatementSync.prototype, "all").mockImplementation(function (this: StatementSync, ...given) {
            const found = Reflect.apply(all, this, given)
            asked++
            rows += found.length
            return found
          })
          vi.spyOn(StatementSync.prototype, "get").mockImplementation(function (this: StatementSync, ...given) {
            asked++
            rows++
            return Reflect.apply(get, this, given)
          })
        }),
        () => Effect.sync(() => vi.restoreAllMocks())
      )
      /** Returns the number of statements and rows that `read` uses for each run. */
      const costs = <A>(read: (id: string) => Effect.Effect<A, unknown>) =>
        Effect.forEach(ids, (id) =>
          Effect.gen(function* () {
            ;[asked, rows] = [0, 0]
            yield* read(id)
            return [asked, rows]
          })
        )
      const [found, foundBesideMany] = yield* costs((id) => journal.find("Order", id))
      expect(foundBesideMany).toEqual(found)
      const [listed, listedBesideMany] = yield* costs((idPrefix) => journal.list({ idPrefix }, undefined, 9))
      expect(listedBesideMany).toEqual(listed)
      expect(found?.[0]).toBeGreaterThan(0)
      expect(listed?.[0]).toBeGreaterThan(0)
    })
)

describe("several processes sharing a SQLite file", () => {
  it.effect("the process that owns a run is notified of signals from another process, and reads them in order", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const owner = yield* open({ filename })
      const other = yield* begin({ filename })
      const notified = yield* Latch.make()
      yield* owner.own(() => notified.openUnsafe())
      const { key } = yield* owner.create(newRun("o-1"))
      const names = Array.from({ length: 50 }, (_, n) => `signal ${n}`)
      const sending = Effect.forEach(names, (name) =>
        other.journal.send({ workflow: "Order", id: "o-1" }, signal(name))
      )
      const working = Effect.forEach(names, (name, seq) => owner.commit({ run: key, seq, next: to(name) }))
      const [, committed] = yield* Effect.all([sending, working], { concurrency: 2 })
      expect(new Set(committed)).toEqual(new Set(["Written"]))
      yield* notified.await
      expect((yield* owner.messagesSince(0)).map(({ name }) => name)).toEqual(names)
    })
  )

  it.effect("no acknowledged transition is lost when the process that owns the runs is killed", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const owner = yield* begin({ filename })
      yield* owner.journal.own(() => {})
      const names = Array.from({ length: 20 }, (_, n) => `o-${n}`)
      /** The sequence number of each run's last committed step. */
      const known = new Map<string, number>()
      const enough = yield* Latch.make()
      const work = (id: string) =>
        Effect.gen(function* () {
          const { key } = yield* owner.journal.create(newRun(id))
          for (let seq = 0; ; seq++) {
            yield* owner.journal.commit({ run: key, seq, next: to(`P${seq + 1}`) })
            known.set(id, seq + 1)
            if (seq === 20) yield* enough.open
          }
        })
      yield* Effect.forkScoped(Effect.forEach(names, work, { concurrency: "unbounded" }))
      yield* enough.await
      yield* owner.kill("SIGKILL")

      const next = yield* open({ filename })
      yield* next.own(() => {})
      const runs = yield* next.take(served, 9000, 100)
      for (const run of runs) {
        const { id, key, recoveries, visit } = run
        expect(recoveries).toBe(1)
        expect(visit.seq).toBeGreaterThanOrEqual(known.get(id) ?? 0)
        expect(yield* next.commit({ run: key, seq: visit.seq, next: to("Next") })).toBe("Written")
        expect((yield* next.visits(key, 0, 10_000)).map(({ seq }) => seq)).toEqual(
          Array.from({ length: visit.seq + 2 }, (_, seq) => seq)
        )
      }
      expect(runs.map(({ id }) => id)).toEqual(expect.arrayContaining([...known.keys()]))
    })
  )

  // The first process is frozen during the takeover. It can claim the run again once the second process lets go.
  it.effect("the journal's previous owner cannot write after another process takes over", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      // The long lease stops this process from taking ownership back if the other process is slow.
      const frozen = yield* begin({ filename, lease: "10 seconds" })
      yield* frozen.journal.own(() => {})
      const { key } = yield* frozen.journal.create(newRun("o-1"))
      yield* frozen.kill("SIGSTOP")

      const next = yield* open({ filename, lease: "1 second" })
      const turn = yield* Scope.make()
      yield* Scope.provide(
        next.own(() => {}),
        turn
      )
      expect(yield* next.take(served, 9000, 9)).toMatchObject([{ id: "o-1" }])
      yield* frozen.kill("SIGCONT")
      yield* frozen.lost.await
      expect(yield* frozen.journal.commit({ run: key, seq: 0, next: to("Charge") })).toBe("Lost")
      expect(yield* next.commit({ run: key, seq: 0, next: to("Refuse") })).toBe("Written")
      yield* Scope.close(turn, Exit.void)
      let runs: ReadonlyArray<LoadedRun> = []
      while (runs.length === 0) {
        yield* frozen.changed.await
        yield* frozen.changed.close
        runs = yield* frozen.journal.take(served, 9000, 9)
      }
      expect(runs).toMatchObject([{ id: "o-1", visit: { place: "Refuse" } }])
    })
  )

  long.it.effect("ownership can pass through several more processes while the original owner is still frozen", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const frozen = yield* begin({ filename, lease: "1 second" })
      yield* frozen.journal.own(() => {})
      const { key } = yield* frozen.journal.create(newRun("o-1"))
      yield* frozen.kill("SIGSTOP")
      for (const recoveries of [1, 2, 3]) {
        const next = yield* begin({ filename, lease: "1 second" })
        yield* next.journal.own(() => {})
        expect(yield* next.journal.take(served, 9000, 9)).toMatchObject([{ id: "o-1", recoveries }])
        yield* next.kill("SIGKILL")
      }
      yield* frozen.kill("SIGCONT")
      yield* frozen.lost.await
      expect(yield* frozen.journal.commit({ run: key, seq: 0, next: to("Charge") })).toBe("Lost")
    })
  )

  long.it.effect(
    "a process takes over after two owners freeze in turn, and neither of them can write after resuming",
    () =>
      Effect.gen(function* () {
        const filename = yield* newFile
        const options = { filename, lease: "300 millis" } as const
        const journal = yield* open(options)
        const { key } = yield* journal.create(newRun("o-1"))
        const frozen = yield* Effect.replicateEffect(begin(options), 2, { concurrency: 2 })
        for (const owner of frozen) {
          yield* owner.journal.own(() => {})
          expect(yield* owner.journal.take(served, 9000, 9)).toMatchObject([{ key }])
          yield* owner.kill("SIGSTOP")
        }
        yield* journal.own(() => {})
        expect(yield* journal.take(served, 9000, 9)).toMatchObject([{ key, recoveries: 2 }])
        expect(yield* journal.commit({ run: key, seq: 0, next: to("Charge") })).toBe("Written")
        // Other processes, including older releases, derive the name of the owner's lock file from the epoch.
        const { epoch } = (yield* connect(filename)).prepare("select epoch from sluice_journal").get()!
        const file = yield* connect(`${filename}-owner${Number(epoch) % 2}`)
        expect(() => file.exec("begin exclusive")).toThrow("locked")
        for (const owner of frozen) {
          yield* owner.kill("SIGCONT")
          yield* owner.lost.await
          expect(yield* owner.journal.commit({ run: key, seq: 1, next: to("Refuse") })).toBe("Lost")
        }
      })
  )

  it.effect("a write waits while another process briefly locks the file, and reads still work in the meantime", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const journal = yield* open({ filename })
      const other = yield* connect(filename)
      other.exec("begin immediate")
      const creating = yield* Effect.forkScoped(journal.create(newRun("o-1")), { startImmediately: true })
      // Reading goes on meanwhile.
      expect(yield* journal.find("Order", "o-1")).toBeUndefined()
      other.exec("commit")
      expect((yield* Fiber.join(creating)).isNew).toBe(true)
    })
  )

  // This happens while another process recovers the database after a crash.
  it.effect("a read is retried if the file is temporarily locked", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const database = yield* Database.open(
        filename,
        () => {},
        () => {}
      )
      const [one, other] = [yield* connect(filename), yield* connect(filename)]
      /** Throws SQLite's "locked" error, which is the same for every kind of lock, and then releases the lock. */
      const findLocked = () => {
        one.exec("begin immediate")
        try {
          other.exec("begin immediate")
        } finally {
          one.exec("commit")
        }
      }
      const reads = [findLocked, () => "read"]
      expect(yield* database.read(() => reads.shift()!())).toBe("read")
    })
  )

  it.effect("a write fails with an explanation if another process keeps the file locked for five seconds", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const journal = yield* open({ filename })
      const other = yield* connect(filename)
      other.exec("begin immediate")
      let now = performance.now()
      const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 1000))
      yield* Effect.addFinalizer(() => Effect.sync(() => clock.mockRestore()))
      const { reason } = yield* Effect.flip(journal.create(newRun("o-1")))
      expect(reason).toBe(`Another program has kept '${filename}' locked for 5 seconds: end its transaction`)
      other.exec("commit")
      expect((yield* journal.create(newRun("o-1"))).isNew).toBe(true)
    })
  )
})

it.effect("all queries in one `read` see the same snapshot, even if another connection writes in between", () =>
  Effect.gen(function* () {
    const filename = yield* newFile
    const database = yield* Database.open(
      filename,
      () => {},
      () => {}
    )
    const other = yield* connect(filename)
    const countTables = () => database.db.prepare("select count(*) as count from sqlite_schema").get()
    const read = database.read(() => {
      const before = countTables()
      other.exec("create table written_meanwhile (n integer)")
      return [before, countTables()]
    })
    const [before, after] = yield* read
    expect(after).toEqual(before)
    expect(yield* database.read(countTables)).not.toEqual(before)
  }).pipe(Effect.scoped)
)

describe("the journal's SQLite file", () => {
  it.effect(
    "reads and writes fail while the file is deleted or replaced, and work again once the original is back",
    () =>
      Effect.gen(function* () {
        const filename = yield* newFile
        const journal = yield* open({ filename })
        yield* journal.create(newRun("o-1"))
        renameSync(filename, `${filename}.old`)
        const unavailable = { reason: `'${filename}' was deleted or replaced` }
        expect(yield* Effect.flip(journal.create(newRun("o-2")))).toMatchObject(unavailable)
        writeFileSync(filename, "")
        expect(yield* Effect.flip(journal.find("Order", "o-1"))).toMatchObject(unavailable)
        renameSync(`${filename}.old`, filename)
        expect((yield* journal.create(newRun("o-2"))).isNew).toBe(true)
      })
  )

  // A signal sent through one link must also notify a worker that uses another.
  it.effect("symbolic links to one file open the same journal", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const links = `${filename}-links`
      mkdirSync(links)
      symlinkSync("../missing/orders.db", `${links}/nowhere.db`)
      symlinkSync(filename, `${links}/orders.db`)
      symlinkSync(links, `${filename}-folder`)
      const paths = [`${links}/orders.db`, `${filename}-folder/orders.db`]
      const layers = () => new Set([filename, ...paths].map((filename) => SqliteJournal.layer({ filename })))
      // The file does not exist yet.
      expect(layers().size).toBe(1)
      const owner = yield* open({ filename: paths[0]! })
      expect(layers().size).toBe(1)
      const notified = yield* Latch.make()
      yield* owner.own(() => notified.openUnsafe())
      yield* owner.create(newRun("o-1"))
      const other = yield* begin({ filename: paths[1]! })
      yield* other.journal.send({ workflow: "Order", id: "o-1" }, signal("Pay"))
      yield* notified.await
      // The journal's auxiliary files are next to the real file, not next to the link.
      expect(readdirSync(links).sort()).toEqual(["nowhere.db", "orders.db"])
      const { reason } = yield* Effect.flip(open({ filename: `${links}/nowhere.db` }))
      expect(reason).toContain("missing' does not exist: create it")
    })
  )

  it.effect(
    "an older release can keep using the file after a compatible upgrade, but not after an incompatible one",
    () =>
      Effect.gen(function* () {
        const filename = yield* newFile
        const journal = yield* open({ filename })
        yield* journal.own(() => {})
        const { key } = yield* journal.create(newRun("o-1"))
        const other = yield* connect(filename)
        const release = "insert or replace into sluice_note values ('oldest format that may write', ?)"
        other.exec("update sluice_journal set version = 99")
        // The newer format is still compatible with this release.
        expect(yield* journal.commit({ run: key, seq: 0, next: to("Charge") })).toBe("Written")
        other.exec("update sluice_journal set version = 100")
        other.prepare(release).run("99")
        const refused = /^The journal has table format 100, and this release of Sluice supports up to \d+: upgrade/
        for (const asked of [
          journal.create(newRun("o-2")),
          journal.commit({ run: key, seq: 1, next: to("Charge") }),
          journal.find("Order", "o-1"),
          Layer.build(Layer.fresh(SqliteJournal.layer({ filename })))
        ])
          expect(
            (yield* Effect.flip(Effect.scoped(asked as Effect.Effect<unknown, Durable.JournalUnavailable>))).reason
          ).toMatch(refused)
        other.exec("update sluice_journal set version = 2")
        expect(yield* journal.commit({ run: key, seq: 1, next: to("Charge") })).toBe("Written")
      })
  )

  it.effect("the file can also contain the application's own tables, even with names like `run` and `step`", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const program = yield* connect(filename)
      program.exec("create table run (id text); create table step (id text)")
      const journal = yield* open({ filename })
      expect((yield* journal.create(newRun("o-1"))).isNew).toBe(true)
    })
  )

  it.live("two workflows can use the same file through separate `SqliteJournal.layer` calls", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const define = <const Name extends string>(name: Name) =>
        Workflow.durable(name, { timeout: Infinity })
          .state("Write", Schema.String, ["Done"])
          .exit("Done", Schema.String)
      class Letter extends define("Letter").start("Write") {}
      class Note extends define("Note").start("Write") {}
      const letters = Durable.layer(Letter.implement({ Write: ({ payload, to }) => to.Done(payload) }))
      const notes = Durable.layer(Note.implement({ Write: ({ payload, to }) => to.Done(payload) }))
      const outcomes = Effect.all([Letter.run("a"), Note.run("b")]).pipe(
        Effect.provide([
          Layer.provide(letters, SqliteJournal.layer({ filename })),
          Layer.provide(notes, SqliteJournal.layer({ filename }))
        ])
      )
      expect((yield* outcomes).map(({ payload }) => payload)).toEqual(["a", "b"])
    })
  )

  it.effect("a copy made with `vacuum into` while the file is in use can resume the runs that were in progress", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const journal = yield* open({ filename })
      yield* journal.own(() => {})
      const { key } = yield* journal.create(newRun("o-1"))
      yield* journal.commit({ run: key, seq: 0, next: to("Charge") })
      const program = yield* connect(filename)
      program.exec(`vacuum into '${filename}.copy'`)
      const copy = yield* open({ filename: `${filename}.copy` })
      yield* copy.own(() => {})
      const runs = yield* copy.take(served, 5000, 9)
      expect(runs.map(({ id, visit }) => [id, visit.place])).toEqual([["o-1", "Charge"]])
    })
  )
})

describe("two Layers for one SQLite file", () => {
  const codecWith = (secret: string, key?: string): SqliteJournal.Codec => ({
    key,
    encode: (text) => secret + btoa(text),
    decode: (text) => atob(text.slice(secret.length))
  })
  const [old, fresh] = [codecWith("old"), codecWith("fresh", "2")]

  it.effect("the second Layer shares the first one's journal unless it specifies a different codec", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const first = SqliteJournal.layer({ filename, codec: old })
      for (const codec of [undefined, old, codecWith("old"), [codecWith("old")] as const])
        expect(SqliteJournal.layer({ filename, codec })).toBe(first)
    })
  )

  it.effect("the second Layer can use a different codec once the first Layer is closed", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const codecs = [undefined, old, [fresh, old], undefined] as const
      for (const [n, codec] of codecs.entries())
        yield* Effect.scoped(Effect.flatMap(open({ filename, codec }), (journal) => journal.create(newRun(`o-${n}`))))
      const stored = (yield* connect(filename)).prepare("select input from sluice_run order by n").all()
      const [plain, text] = ['"input"', btoa('"input"')]
      expect(stored.map(({ input }) => input)).toEqual([
        plain,
        `encoded:old${text}`,
        `encoded:2:fresh${text}`,
        `encoded:2:fresh${text}`
      ])
    })
  )

  it.effect.each([
    ["no codec", undefined],
    ["a codec with a different secret", codecWith("older")],
    ["a codec with a different key name", codecWith("old", "1")],
    ["an additional codec", [fresh, old]]
  ] as const)("the second Layer is rejected if it specifies a different codec (first Layer has: %s)", ([, codec]) =>
    Effect.gen(function* () {
      const filename = yield* newFile
      yield* open({ filename, codec })
      expect(String(yield* Effect.exit(open({ filename, codec: old })))).toMatch(
        /InvalidOptions.*runs.db' is open in this process with another `codec`, or without one/s
      )
      yield* open({ filename })
    })
  )
})

describe("the `lease` option", () => {
  it("`SqliteJournal.layer` rejects a lease of zero", () => {
    expect(() => SqliteJournal.layer({ filename: "runs.db", lease: 0 })).toThrow(
      "lease must be a finite duration of at least a millisecond, not 0"
    )
  })
})

describe("runs that SQLite cannot store", () => {
  it.effect("creating a run with a `NaN` start time fails without affecting other runs created concurrently", () =>
    Effect.gen(function* () {
      const journal = yield* open({ filename: yield* newFile })
      const created = yield* Effect.forEach(
        [1000, Number.NaN, 1000],
        (startedAt, n) => Effect.exit(journal.create(newRun(`o-${n}`, { startedAt }))),
        { concurrency: "unbounded" }
      )
      expect(created.map(Exit.isSuccess)).toEqual([true, false, true])
      expect(created.map(Exit.hasDies)).toEqual([false, true, false])
      expect((yield* journal.list({}, undefined, 9)).map(({ id }) => id)).toEqual(["o-2", "o-0"])
    })
  )
})

// That many runs have to be read in several pages.
it.effect("`journal.counts` counts 25,000 runs correctly, and can stop at a maximum or filter by state", () =>
  Effect.gen(function* () {
    const filename = yield* newFile
    const journal = yield* open({ filename })
    yield* journal.create(newRun("o-1"))
    copyRows(yield* connect(filename), "sluice_run", 1, 25_000, { n: "n + i", id: "id || i" })
    const counts = (options?: { readonly limit?: number; readonly place?: string }) =>
      journal.counts("Order", ["running", "waiting"], options)
    expect(yield* counts()).toEqual({ running: 25_001 })
    expect(yield* counts({ limit: 15_000 })).toEqual({ running: 15_000 })
    expect(yield* counts({ place: "Reserve" })).toEqual({ running: 25_001 })
    expect(yield* counts({ place: "Charge" })).toEqual({})
  })
)

describe("SQLite query plans", () => {
  /**
   * Returns the table scans and temporary sorts in a query's plan. `GROUP BY` may use a temporary tree, because it only
   * groups one page of rows.
   */
  const scansAndSorts = (db: DatabaseSync, sql: string) =>
    db
      .prepare(`explain query plan ${sql}`)
      .all()
      .map(({ detail }) => String(detail))
      .filter((detail) =>
        /^SCAN (?!sluice_journal|known|share|\(subquery|CONSTANT|(tag|listed|json_each) VIRTUAL)|TEMP B-TREE (?!FOR GROUP BY)/.test(
          detail
        )
      )

  const tables = Effect.gen(function* () {
    const filename = yield* newFile
    yield* open({ filename })
    return yield* connect(filename)
  })

  it.effect("every statement uses an index, with no table scan or extra sort", () =>
    Effect.gen(function* () {
      const db = yield* tables
      for (const [name, sql] of Object.entries(statements)) expect([name, ...scansAndSorts(db, sql)]).toEqual([name])
    })
  )

  it.effect("listing runs uses an index for every kind of filter, with no table scan or extra sort", () =>
    Effect.gen(function* () {
      const db = yield* tables
      /** Returns the scans and sorts in all queries that list runs with this filter. */
      const scansAndSortsForFilter = (filter: RunFilter) => {
        const found: Array<string> = []
        const prepare: DatabaseSync["prepare"] = (sql) => {
          found.push(...scansAndSorts(db, sql))
          return db.prepare(sql)
        }
        listKeys({ prepare }, { workflow: "Order", ...filter }, 100, 10)
        return found
      }
      const filters: ReadonlyArray<RunFilter> = [
        {},
        { workflow: undefined },
        { statuses: ["blocked"] },
        { place: "Charge" },
        { place: "Charge", statuses: ["done"] },
        { tags: { customer: "c-7" } },
        { tags: { customer: "c-7", region: "eu" }, statuses: ["waiting"], place: "Charge" }
      ]
      for (const filter of filters) expect([filter, ...scansAndSortsForFilter(filter)]).toEqual([filter])
    })
  )
})
