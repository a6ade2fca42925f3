/** An upgrade may lock an older release out, so only a worker or `runs upgrade` may perform one. */
import { readdirSync, readFileSync } from "node:fs"
import { dirname } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { describe, expect, it } from "@effect/vitest"
import { Cause, Context, Effect, Exit, Fiber, Layer, Schema, Stream } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open, work } from "sluice/promise"
import * as Scheduler from "sluice/scheduler"
import { onTestFinished, vi } from "vitest"
import { upgradedTables } from "../../../src/durable/backends/postgres/olderReads.ts"
import { OwnerFile, ownerFileName } from "../../../src/durable/backends/sqlite/OwnerFile.ts"
import { latestFormat } from "../../../src/durable/backends/sqlite/shared/formats.ts"
import { forEachPage } from "../../../src/durable/journal/forEachPage.ts"
import { oldestWriterFormat } from "../../../src/durable/journal/formatCompatibility.ts"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { limitsNoteName, oldestWriterNoteName } from "../../../src/durable/journal/storedNames.ts"
import { openFile } from "../../../src/operate/cli/journal.ts"
import * as postgres from "../../../src/operate/cli/postgres.ts"
import { runHere } from "../../operate/cli/project.ts"
import { recordProblems } from "../../support/faults.ts"
import { newFile } from "../files.ts"
import { newRun } from "../journal/journal.ts"
import { connect, openIn, serverOfTests, until } from "../postgres.ts"
import { type Database, fileWith, serverWith } from "./databases.ts"
import { formatOf, manifest, type Stored } from "./manifest.ts"
import * as orders from "./orders.ts"
import { journalAt } from "./place.ts"

vi.setConfig({ testTimeout: 120_000 })

const server = serverOfTests()

/** Format 7 has many journals with the same tables, so two stand for the rest. */
const older = manifest.filter(
  (stored) => formatOf(stored) < 7 || (formatOf(stored) < latestFormat && (stored.folder ?? "inFlight") === "inFlight")
)

const previous = older.find((stored) => formatOf(stored) === latestFormat - 1)!

const kinds = [
  ["SQLite", fileWith],
  ["PostgreSQL", (stored: Stored) => serverWith(stored, server().url)]
] as const

const cli = (...args: ReadonlyArray<string>) => Effect.promise(() => runHere(import.meta.dirname, ["runs", ...args]))

const refusal = /format \d+, and this release of Sluice needs format \d+.*`sluice runs upgrade`/

const errorOf = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.map(Effect.exit(effect), (exit) => (Exit.isSuccess(exit) ? "no error" : String(Cause.squash(exit.cause))))

class Ping extends Workflow.durable("Ping", { timeout: Infinity })
  .state("Send", Schema.String, ["Sent"])
  .exit("Sent", Schema.String)
  .start("Send") {}

const ping = Ping.implement({ Send: ({ payload, to }) => to.Sent(payload) })

const pingPong = Effect.flatMap(Durable.start(Ping, "pong"), (id) => Durable.wait(Ping, id))

const { Order } = orders

const approval = { signal: "Approval", payload: { by: "Ada" } } as const

const newOrder = { how: "Charge", customer: "new" } as const

/** Everything that `runs check` reads about the runs, except the ends of their streams, which it does not use. */
const readAsCheckDoes = Effect.fnUntraced(function* (journal: Journal) {
  const found: Array<unknown> = []
  const readRun = Effect.fnUntraced(function* ({ id, key, workflow }: { id: string; key: number; workflow: string }) {
    const run = yield* journal.find(workflow, id)
    const more = yield* Effect.all([
      journal.inbox([key]),
      journal.toUndo(key, undefined, 99),
      journal.visits(key, 0, 99)
    ])
    found.push({ ...run, stream: undefined }, more, yield* journal.note(limitsNoteName(workflow)))
  })
  yield* forEachPage(journal, {}, (runs) => Effect.forEach(runs, readRun, { discard: true }), { withLists: true })
  return found
})

const openToCheck = ({ flags, place }: Database) =>
  flags[0] === "--db" ? openFile(place, true) : postgres.open("the database", place, "sluice", true)

it("there is a saved journal for every earlier format", () => {
  expect(new Set(older.map(formatOf)).size).toBe(latestFormat - 1)
})

describe.each(kinds)("older tables in %s", (_, databaseWith) => {
  it.live.each(older)("clients refuse them and change nothing, and work after `runs upgrade` ($name)", (stored) =>
    Effect.gen(function* () {
      const { contents, flags, format, journal } = yield* databaseWith(stored)
      const before = yield* contents
      const services = yield* Layer.build(Layer.provideMerge(orders.client, journal))
      const calls: ReadonlyArray<Effect.Effect<unknown, unknown, Layer.Success<typeof orders.client> | Journal>> = [
        Durable.list(Order),
        Durable.counts(Order),
        Durable.get(Order, "o-Approve"),
        Durable.wait(Order, "o-Approve"),
        Durable.wait(Order, "o-Approve", { unlessBlocked: true }),
        Stream.runDrain(Durable.follow(Order, "o-Approve")),
        Durable.start(Order, newOrder),
        Order.run(newOrder),
        Durable.signal(Order, "o-Approve", approval),
        Durable.cancel(Order, "o-Approve"),
        Journal.use((journal) => journal.note("any", "text"))
      ]
      const errors = yield* Effect.provide(Effect.forEach(calls, errorOf, { concurrency: "unbounded" }), services)
      expect(errors).toEqual(calls.map(() => expect.stringMatching(refusal)))
      expect(yield* contents).toEqual(before)

      expect((yield* cli("upgrade", ...flags)).stdout).toMatch(/^Upgraded the tables from format/)
      expect(yield* format).toBe(latestFormat)
      expect(yield* Effect.provide(Durable.start(Order, newOrder, { id: "new" }), services)).toBe("new")
    }).pipe(Effect.scoped)
  )

  it.live.each(older)("every command but `check` and `upgrade` refuses them, and changes nothing ($name)", (stored) =>
    Effect.gen(function* () {
      const { contents, flags } = yield* databaseWith(stored)
      const before = yield* contents
      for (const args of [
        ["list"],
        ["show", "o-Approve"],
        ["start", "orders.ts", "--export", "Order", "--input", JSON.stringify(newOrder)],
        ["signal", "o-Approve", "Approval"],
        ["fork", "o-Approve", "--from", "0"],
        ["resolve", "o-Approve", "--why", "by hand"],
        ["purge", "--keep", "0s"],
        ["serve", "--port", "0"],
        ...["cancel", "terminate", "pause", "resume", "retry", "undo-again", "skip-signal"].map((name) => [
          name,
          "o-Approve"
        ])
      ])
        expect(yield* cli(...args, ...flags), args[0]).toMatchObject({
          code: 1,
          stderr: expect.stringMatching(refusal)
        })
      expect((yield* cli("upgrade", "--dry-run", ...flags)).code).toBe(0)
      expect(yield* contents).toEqual(before)
    }).pipe(Effect.scoped)
  )

  it.live.each(older)("`runs check` reads what an upgrade would leave, and changes nothing ($name)", (stored) =>
    Effect.gen(function* () {
      const database = yield* databaseWith(stored)
      const { contents, flags } = database
      const read = Effect.all([
        cli("check", "orders.ts", "--json", ...flags),
        Effect.scoped(Effect.flatMap(openToCheck(database), readAsCheckDoes))
      ])
      const before = yield* contents
      const [report, runs] = yield* read
      expect(JSON.parse(report.stdout).inFlight).toBeGreaterThan(5)
      expect(yield* contents).toEqual(before)
      yield* cli("upgrade", ...flags)
      expect(yield* read).toEqual([report, runs])
    }).pipe(Effect.scoped)
  )

  it.live("`open.client`, its HTTP API and its dashboard refuse them, and an event stream ends", () =>
    Effect.gen(function* () {
      const { contents, journal } = yield* databaseWith(previous)
      const before = yield* contents
      yield* Effect.promise(async () => {
        const warn = vi.fn()
        const logger = { debug: vi.fn(), info: vi.fn(), warn, error: vi.fn() }
        await using pings = await open.client(Ping, { journal, logger })
        const handler = pings.handler({
          api: "/pings",
          endpoints: ["list", "events"],
          page: "/page",
          authorize: () => true
        })
        const get = (path: string) => handler(new Request(`http://localhost${path}`))
        const [listed, page, events, error] = await Promise.all([
          get("/pings"),
          get("/page"),
          get("/pings/any/events").then((response) => response.text().catch(() => "")),
          pings.list().catch(String)
        ])
        expect([listed.status, page.status]).toEqual([503, 503])
        expect(await page.text()).toContain("sluice runs upgrade")
        expect(events).not.toContain("data:")
        expect(error).toMatch(refusal)
        expect(warn.mock.calls.filter(([message]) => refusal.test(message))).toHaveLength(1)
      })
      expect(yield* contents).toEqual(before)
    }).pipe(Effect.scoped)
  )

  class Jobs extends Scheduler.define("Jobs", { ping: Scheduler.job(Ping, { input: "tick" }) }) {}

  /** Lists runs while it is built, which is before any Layer that comes after it. */
  const eagerClient = Layer.provide(Layer.effectDiscard(Durable.list(Order)), orders.client)

  const workers: Record<string, (journal: Database["journal"]) => Effect.Effect<unknown, unknown>> = {
    "`Durable.layer`": (journal) => Effect.provide(pingPong, Layer.provide(Durable.layer(ping), journal)),
    "`Durable.group`": (journal) => Effect.provide(pingPong, Layer.provide(Durable.group().add(ping).layer(), journal)),
    "a worker whose first call is in a transaction": (journal) =>
      Effect.provide(
        SqlClient.SqlClient.use((sql) => sql.withTransaction(Durable.start(Ping, "pong"))),
        Layer.provideMerge(Durable.layer(ping), journal)
      ),
    "a worker that is built just after a client's first call": (journal) =>
      Effect.provide(
        pingPong,
        Layer.provide(
          Layer.merge(eagerClient, Layer.provide(Durable.layer(ping), Layer.effectDiscard(Effect.sleep(20)))),
          journal
        )
      ),
    "a worker that is built after a client was refused": (journal) =>
      Effect.gen(function* () {
        expect(yield* errorOf(Durable.list(Order))).toMatch(refusal)
        yield* Effect.provide(Effect.all([Durable.list(Order), pingPong]), Durable.layer(ping))
      }).pipe(Effect.provide(Layer.provideMerge(orders.client, journal))),
    "`Durable.work`": (journal) => Effect.provide(Durable.work(Durable.layer(ping)), journal),
    "`open`": (journal) => Effect.promise(async () => (await open(ping, { journal, provide: [eagerClient] })).close()),
    "`work`": (journal) => Effect.promise(() => work(ping, { journal, provide: [eagerClient] })),
    "a scheduler's durable job": (journal) =>
      Effect.provide(
        Jobs.trigger("ping"),
        Jobs.layer().pipe(Layer.provide(Durable.client(Ping)), Layer.provide(journal))
      )
  }

  it.live.each(Object.entries(workers))("%s upgrades them", ([, use]) =>
    Effect.gen(function* () {
      const { format, journal } = yield* databaseWith(previous)
      yield* use(journal)
      expect(yield* format).toBe(latestFormat)
    }).pipe(Effect.scoped)
  )

  it.live.each(older)(
    "a worker upgrades them as it starts, and records which releases may still write ($name)",
    (stored) =>
      Effect.gen(function* () {
        const { format, journal } = yield* databaseWith(stored)
        const services = yield* Layer.build(Layer.provideMerge(Durable.layer(ping), journal))
        expect(yield* format).toBe(latestFormat)
        expect(yield* Context.get(services, Journal).note(oldestWriterNoteName)).toBe(oldestWriterFormat)
      }).pipe(Effect.scoped)
  )
})

it.live("`runs move` refuses an older source or target, and changes neither", () =>
  Effect.gen(function* () {
    for (const current of [0, 1]) {
      const [file, database] = [yield* fileWith(previous), yield* serverWith(previous, server().url)]
      yield* cli("upgrade", ...[file, database][current]!.flags)
      const contents = Effect.all([file.contents, database.contents])
      const before = yield* contents
      expect((yield* cli("move", ...file.flags, ...database.flags)).stderr).toMatch(refusal)
      expect(yield* contents).toEqual(before)
    }
  }).pipe(Effect.scoped)
)

describe("a SQLite file whose runs an older process executes", () => {
  /** Takes the lock that every release holds while it executes the runs. */
  const lockAsOwner = (filename: string): OwnerFile => {
    using db = new DatabaseSync(filename)
    const file = new OwnerFile(
      ownerFileName(filename, Number(db.prepare("select epoch from sluice_journal").get()!.epoch))
    )
    expect(file.lock()).toBe(true)
    return file
  }

  it.live("a standby worker starts, but upgrades the tables only once that process has stopped", () =>
    Effect.gen(function* () {
      const { contents, format, journal, place } = yield* fileWith(previous)
      const [before, owner, log] = [yield* contents, lockAsOwner(place), recordProblems()]
      const standby = yield* Layer.build(Durable.layer(ping).pipe(Layer.provide([journal, log.layer])))
      const reason = /An older release of Sluice still executes the runs.*Stop its process/
      expect(yield* errorOf(Effect.provide(Durable.list(Ping), standby))).toMatch(reason)
      expect(log.lines).toEqual([expect.stringMatching(reason)])
      expect(yield* contents).toEqual(before)
      owner.close()
      yield* until(format, (format) => format === latestFormat)
      expect((yield* Effect.provide(pingPong, standby)).payload).toBe("pong")
    }).pipe(Effect.scoped)
  )

  it.live("a standby worker takes over once that process has been frozen for a lease", () =>
    Effect.gen(function* () {
      const { format, place } = yield* fileWith(previous)
      const owner = lockAsOwner(place)
      const journal = SqliteJournal.layer({ filename: place, lease: "200 millis" })
      const standby = yield* Layer.build(Durable.layer(ping).pipe(Layer.provide([journal, recordProblems().layer])))
      yield* until(format, (format) => format === latestFormat)
      expect((yield* Effect.provide(pingPong, standby)).payload).toBe("pong")
      owner.close()
    }).pipe(Effect.scoped)
  )
})

it.live("`runs check` deletes its copy of a SQLite file, and decodes it with the module's codec", () =>
  Effect.gen(function* () {
    const [{ place }, folder] = [yield* fileWith(previous), dirname(yield* newFile)]
    vi.stubEnv("TMPDIR", folder)
    onTestFinished(() => void vi.unstubAllEnvs())
    {
      using db = new DatabaseSync(place)
      db.exec("update sluice_run set input = 'encoded:' || input")
    }
    SqliteJournal.layer({ filename: place, codec: { encode: String, decode: String } })
    const reading = Effect.flatMap(openFile(place, true), (journal) => journal.find("Order", "o-Approve"))
    expect((yield* Effect.scoped(reading))?.input).toMatch(/^\{/)
    expect(readdirSync(folder)).toEqual([])
  }).pipe(Effect.scoped)
)

it.live(
  "checking a SQLite file with older tables changes none of its bytes, even if it is a backup without a log",
  () =>
    Effect.gen(function* () {
      const { place } = yield* fileWith(previous)
      {
        using db = new DatabaseSync(place)
        db.exec("pragma journal_mode = delete")
      }
      const before = readFileSync(place)
      yield* Effect.scoped(Effect.flatMap(openFile(place, true), (journal) => journal.find("Order", "o-Approve")))
      expect(readFileSync(place).equals(before)).toBe(true)
    }).pipe(Effect.scoped)
)

describe("older tables in PostgreSQL", () => {
  it.live("a role that may only read can check the runs, but its worker fails to start and names `runs upgrade`", () =>
    Effect.gen(function* () {
      const { contents, flags, place } = yield* serverWith(previous, server().url)
      const admin = yield* connect(place)
      for (const statement of [
        "create role reader login",
        "grant usage on schema sluice to reader",
        "grant select on all tables in schema sluice to reader",
        `revoke temporary on database ${place.split("/").at(-1)} from public`
      ])
        yield* admin.unsafe(statement)
      const url = Object.assign(new URL(place), { username: "reader" }).href
      const before = yield* contents
      expect(yield* cli("check", "orders.ts", "--url", url)).toEqual(yield* cli("check", "orders.ts", ...flags))
      const message = /The role needs the right.*run `sluice runs upgrade`/
      expect(yield* errorOf(Layer.build(Layer.provide(Durable.layer(ping), journalAt(url))))).toMatch(message)
      expect(yield* Effect.promise(() => work(ping, { journal: journalAt(url) }).catch(String))).toMatch(message)
      expect(yield* contents).toEqual(before)
    }).pipe(Effect.scoped)
  )

  it.live("`runs check` fills in exactly the columns that the upgrades add", () =>
    Effect.gen(function* () {
      const { flags, place } = yield* serverWith(older[0]!, server().url)
      const sql = yield* connect(place)
      const columnsOf = (query: string) =>
        sql.withTransaction(
          Effect.andThen(
            sql.unsafe(`create temporary table shape on commit drop as ${query}`),
            sql.unsafe(
              "select attname, atttypid::text from pg_attribute where attrelid = 'shape'::regclass order by attnum"
            )
          )
        )
      const tables = upgradedTables("sluice", 1)
      const expected = yield* Effect.forEach(tables.values(), columnsOf)
      yield* cli("upgrade", ...flags)
      expect(yield* Effect.forEach(tables.keys(), (name) => columnsOf(`select * from sluice.${name}`))).toEqual(
        expected
      )
    }).pipe(Effect.scoped)
  )

  it.live("an upgrade that deadlocks with an older release's statement tries again", () =>
    Effect.gen(function* () {
      const { format, place } = yield* serverWith(previous, server().url)
      const [older, other, journal] = [yield* connect(place), yield* connect(place), yield* openIn(place, {})]
      const waiting = other`select from pg_stat_activity where datname = current_database() and wait_event = 'relation'`
      const upgrade = yield* older.withTransaction(
        Effect.gen(function* () {
          yield* older`set local deadlock_timeout = '1 min'`
          yield* older`select from sluice.sluice_run`
          const upgrade = yield* Effect.forkScoped(Effect.provide(journal.upgradeTables, recordProblems().layer))
          yield* until(waiting, ({ length }) => length > 0)
          yield* older`select from sluice.sluice_migration`
          return upgrade
        })
      )
      yield* Fiber.join(upgrade)
      expect(yield* format).toBe(latestFormat)
    }).pipe(Effect.scoped)
  )

  it.live("while an upgrade waits for an open transaction, it lets the older release's statements through", () =>
    Effect.gen(function* () {
      const { format, place } = yield* serverWith(older[0]!, server().url)
      const [application, other, log] = [yield* connect(place), yield* connect(place), recordProblems()]
      const journals = yield* Effect.replicateEffect(openIn(place, {}), 3)
      const waitingFor = (lock: "relation" | "advisory") =>
        other`select pid from pg_stat_activity where datname = current_database() and wait_event = ${lock} order by pid`
      const upgrades = yield* application.withTransaction(
        Effect.gen(function* () {
          yield* application`select from sluice.sluice_run`
          const upgrades = yield* Effect.forEach(journals, ({ upgradeTables }) =>
            Effect.forkScoped(Effect.provide(upgradeTables, log.layer))
          )
          const queued = yield* until(waitingFor("advisory"), ({ length }) => length === 2)
          yield* until(waitingFor("relation"), ({ length }) => length > 0)
          // This statement queues behind the attempt, and so returns only because the attempt gives up its locks.
          yield* other`update sluice.sluice_run set priority = priority`
          // The other processes make no attempts of their own during the pause.
          expect(yield* waitingFor("advisory")).toEqual(queued)
          expect(yield* errorOf(Effect.flatMap(openIn(place, {}), ({ create }) => create(newRun("o"))))).toMatch(
            refusal
          )
          expect(yield* format).toBe(1)
          return upgrades
        })
      )
      yield* Fiber.joinAll(upgrades)
      expect(yield* format).toBe(latestFormat)
      expect(log.lines).toEqual([expect.stringContaining("cannot be upgraded while an open transaction uses them")])
    }).pipe(Effect.scoped)
  )
})
