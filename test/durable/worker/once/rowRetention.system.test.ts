/**
 * `Durable.once` records each transaction in the table `sluice_once`. These tests check when those rows are deleted,
 * and that a step's SQL is still written only once.
 */
import { PgClient } from "@effect/sql-pg"
import { assert, describe, it } from "@effect/vitest"
import { type Duration, Effect, Exit, Fiber, Latch, Layer, Option, Redacted, Schedule, Schema, Scope } from "effect"
import { SqlClient } from "effect/sql"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import type { ServiceOf } from "sluice/types"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "../../../../src/durable/journal/Journal.ts"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { newFile } from "../../files.ts"
import { connect, serverOfTests } from "../../postgres.ts"

class Booking extends Workflow.durable("Booking", { timeout: Infinity })
  .state("Book", Schema.Int, ["Booked"])
  .exit("Booked", Schema.Int)
  .start("Book") {}

interface Process {
  /** Runs inside the transaction, before the step's SQL. */
  readonly before?: Effect.Effect<unknown>
  /** Returns an Effect that runs between the commit and the transition. */
  readonly after?: (cents: number) => Effect.Effect<unknown>
  readonly journal?: Journal
}

/** Starts a simulated process, and returns a function that books an amount in a new run. */
const begin = ({
  after = () => Effect.void,
  before = Effect.void,
  journal = make(new MemoryDatabase())
}: Process = {}) => {
  const book = Durable.once(function* ({ payload, to }: Workflow.Context<typeof Booking, "Book">) {
    const sql = yield* SqlClient.SqlClient
    yield* before
    yield* sql`insert into account values (${payload})`
    return to.Booked(1)
  })
  const Book = Booking.task("Book", (context) => Effect.tap(Effect.orDie(book(context)), after(context.payload)))
  const live = Durable.layer(Booking.implement({ Book }), { shutdownTimeout: 0 })
  return Effect.map(
    Layer.build(Layer.provide(live, Layer.succeed(Durable.Journal, journal))),
    (services) =>
      (cents: number, id = `b-${cents}`) =>
        Effect.provide(Booking.run(cents, { id }), services)
  )
}

const column = (query: string) =>
  SqlClient.SqlClient.use((sql) => Effect.map(sql.unsafe(query).values, (rows) => rows.flat()))
const booked = column("select cents from account order by cents")
const runsWithRows = Effect.map(column("select run from sluice_once order by run"), (names) =>
  names.map((name) => String(name).split("/")[0])
)

const server = serverOfTests()

const inFile = Layer.unwrap(Effect.map(newFile, (filename) => SqliteJournal.sqlClient({ filename })))
const inServer = Layer.effect(
  SqlClient.SqlClient,
  Effect.suspend(() => TestClock.withLive(connect(server().url)))
)

/** Provides a database with an empty `account` table. */
const withAccount =
  (database: Layer.Layer<SqlClient.SqlClient, unknown>) =>
  <A, E, R>(test: Effect.Effect<A, E, R>) =>
    Effect.forEach(
      ["drop table if exists sluice_once", "drop table if exists account", "create table account (cents integer)"],
      column
    ).pipe(Effect.andThen(test), Effect.scoped, Effect.provide(database))

/** Returns an Effect, `halt`, that blocks until the test runs `resume`. */
const newHalt = () => {
  const [reached, left] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
  return { halt: Effect.andThen(reached.open, left.await), reached: reached.await, resume: left.open }
}

describe.each([
  ["SQLite", inFile],
  ["PostgreSQL", inServer]
] as const)("records of `Durable.once` transactions (database: %s)", (_, database) => {
  it.effect(
    "the record of a step's transaction is kept until the journal has saved the step's result, and is then deleted",
    () =>
      Effect.gen(function* () {
        const { halt, reached, resume } = newHalt()
        const book = yield* begin({ after: (cents) => (cents === 1 ? halt : Effect.void) })
        const first = yield* Effect.forkChild(book(1))
        yield* reached
        yield* book(2)
        yield* book(3)
        assert.deepStrictEqual(yield* runsWithRows, ["b-1", "b-3"])
        yield* resume
        yield* Fiber.join(first)
        yield* TestClock.adjust("1 second")
        yield* book(4)
        assert.deepStrictEqual(yield* runsWithRows, ["b-4"])
      }).pipe(withAccount(database))
  )

  it.effect.each([3, 495, 2500])(
    "a step does not repeat a committed transaction after a restart, whether the run id is short or long (length of the id: %s)",
    (length) =>
      Effect.gen(function* () {
        const [memory, id] = [new MemoryDatabase(), "x".repeat(length)]
        const { halt, reached } = newHalt()
        yield* Effect.scoped(
          Effect.flatMap(begin({ after: () => halt, journal: make(memory) }), (book) =>
            Effect.raceFirst(book(1, id), reached)
          )
        )
        // Other runs use the same client before the step restarts.
        const other = yield* begin()
        for (const cents of [2, 3]) yield* Effect.andThen(TestClock.adjust("1 second"), other(cents))
        const book = yield* begin({ journal: make(memory) })
        yield* book(1, id)
        yield* TestClock.adjust("1 second")
        yield* book(4)
        assert.deepStrictEqual(yield* booked, [1, 2, 3, 4])
        assert.deepStrictEqual(yield* runsWithRows, ["b-4"])
      }).pipe(withAccount(database))
  )
})

// Before committing, `Durable.once` reads the journal to check that this process still owns the run.
it.effect("`Durable.once` retries its transaction if the journal is unavailable just before the commit", () =>
  Effect.gen(function* () {
    const journal = make(new MemoryDatabase())
    let calls = 0
    let isAway = false
    const find: Journal["find"] = (workflow, id) => {
      if (!isAway) return journal.find(workflow, id)
      isAway = false
      return Effect.fail(new Durable.JournalUnavailable({ reason: "away" }))
    }
    const before = Effect.sync(() => {
      isAway = ++calls === 1
    })
    const book = yield* begin({ before, journal: { ...journal, find } })
    assert.strictEqual((yield* book(1)).payload, 1)
    assert.deepStrictEqual([calls, yield* booked], [2, [1]])
  }).pipe(withAccount(inFile))
)

// The new owner commits the same transaction, and records that in the `sluice_once` table.
it.effect.each(["exists", "is deleted"])(
  "a stalled process cannot commit a `Durable.once` transaction after another process takes over the run (record of the other process's commit: %s)",
  (row) =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const [frozen, next, ended] = [newHalt(), newHalt(), Latch.makeUnsafe()]
      const journal = make(memory)
      const lease = yield* Scope.make()
      // The process does not notice that its lease has expired. Its first journal write comes at the end of its step.
      const own: Journal["own"] = (changed) => Scope.provide(journal.own(changed), lease)
      const commit: Journal["commit"] = () => Effect.as(ended.open, "Lost")
      const first = yield* begin({ before: frozen.halt, journal: { ...journal, own, commit } })
      yield* Effect.forkChild(first(1))
      yield* frozen.reached
      yield* Scope.close(lease, Exit.void)
      const book = yield* begin({ after: () => (row === "exists" ? next.halt : Effect.void), journal: make(memory) })
      yield* row === "exists" ? next.reached : Effect.andThen(book(1), book(2))
      assert.deepStrictEqual(yield* runsWithRows, [row === "exists" ? "b-1" : "b-2"])
      yield* frozen.resume
      yield* ended.await
      assert.deepStrictEqual(yield* booked, row === "exists" ? [1] : [1, 2])
    }).pipe(withAccount(inServer))
)

it.effect("`Durable.once` retries its transaction if the journal does not respond", () =>
  Effect.gen(function* () {
    const real = make(new MemoryDatabase())
    let transactions = 0
    // Simulates a journal that waits for the connection held by the first transaction.
    const find: Journal["find"] = (...run) =>
      Effect.flatMap(Effect.serviceOption(sql.transactionService), (transaction) =>
        transaction._tag === "Some" && transactions === 1 ? Effect.never : real.find(...run)
      )
    const sql = yield* SqlClient.SqlClient
    const book = yield* begin({ before: Effect.sync(() => transactions++), journal: { ...real, find } })
    assert.deepStrictEqual(yield* book(7), { _tag: "Booked", payload: 1 })
    assert.deepStrictEqual([transactions, yield* booked], [2, [7]])
  }).pipe(withAccount(inFile))
)

it.effect("a lost database connection does not hide the error of a handler that fails inside `Durable.once`", () =>
  Effect.gen(function* () {
    const sql = yield* SqlClient.SqlClient
    const cut = Effect.ignore(sql`select pg_terminate_backend(pg_backend_pid())`)
    const Book = Booking.task(
      "Book",
      Durable.once(({ to }) => Effect.andThen(cut, Effect.as(Effect.fail("overdrawn"), to.Booked(0))))
    )
    yield* (yield* begin())(1)
    const running = Effect.provide(Booking.run(2), inMemoryLayer(Booking.implement({ Book })))
    assert.strictEqual<unknown>(yield* Effect.flip(running), "overdrawn")
  }).pipe(withAccount(inServer))
)

// The process stops right after the commit. The sender must still get the handler's reply.
// The run either stays in its state or leaves it.
it.live.each(["stays", "leaves"])(
  "a restart does not repeat SQL that a signal handler committed with `Durable.once` (run's next move: %s)",
  (how) => {
    class Till extends Workflow.durable("Till", { timeout: Infinity })
      .signal("Pay", Schema.Int, { reply: Schema.Int })
      .state("Open", Schema.Void, ["Closed"])
      .exit("Closed")
      .start("Open") {}
    const pay = Durable.once(function* ({ signal, stay, to }: Workflow.SignalContext<typeof Till, "Open", "Pay">) {
      const sql = yield* SqlClient.SqlClient
      yield* sql`insert into account values (${signal})`
      return how === "stays" ? stay(signal + 1) : to.Closed().reply(signal + 1)
    })
    const memory = new MemoryDatabase()
    const journal = () => Layer.succeed(Durable.Journal, make(memory))
    const process = (after: Effect.Effect<unknown>) => {
      const Open = Till.wait("Open", { Pay: (context) => Effect.tap(Effect.orDie(pay(context)), after) })
      return Layer.build(Layer.provide(Durable.layer(Till.implement({ Open }), { shutdownTimeout: 0 }), journal()))
    }
    return Effect.gen(function* () {
      const { halt, reached } = newHalt()
      const id = yield* Durable.start(Till, undefined)
      const asking = yield* Effect.forkChild(Till.signal(id, "Pay", 100), { startImmediately: true })
      yield* Effect.scoped(Effect.andThen(process(halt), reached))
      yield* process(Effect.void)
      assert.deepStrictEqual([yield* Fiber.join(asking), yield* booked], [101, [100]])
    }).pipe(Effect.provide(Layer.provide(Durable.client(Till), journal())), withAccount(inFile))
  }
)

const inServerLive = Layer.unwrap(Effect.sync(() => PgClient.layer({ url: Redacted.make(server().url) })))

class Payout extends Workflow.durable("Payout", { timeout: Infinity })
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Int)
  .start("Pay") {}

const insert = (cents: number) => Effect.asVoid(column(`insert into account values (${cents})`))
const payOnce = Durable.once(({ to }: Workflow.Context<typeof Payout, "Pay">) => Effect.as(insert(5), to.Paid(5)))
const refundOnce = Durable.once(({ result }: { readonly result: { readonly payload: number } | undefined }) =>
  result === undefined ? Effect.void : insert(-result.payload)
)

/** The handler has code around its `once`, so nothing shows that it uses the table. */
const payoutWith = (after: Effect.Effect<unknown>) =>
  Payout.implement({
    Pay: Payout.task("Pay", (context) => Effect.tap(Effect.orDie(payOnce(context)), after)).undo(refundOnce, {
      grace: 0
    })
  })

describe.each([
  ["SQLite", inFile],
  ["PostgreSQL", inServerLive]
] as const)("retention (database: %s)", (_, database) => {
  it.live("the rows of a deleted run are deleted too, and those of another run stay", () =>
    Effect.gen(function* () {
      const client = yield* Effect.serviceOption(PgClient.PgClient)
      const journal = Option.isNone(client)
        ? SqliteJournal.layer({ filename: yield* newFile })
        : Layer.provide(PostgresJournal.layer(), Layer.succeed(PgClient.PgClient, client.value))
      const services = yield* Layer.build(journal)
      const serve = <A, E>(
        keep: Duration.Input,
        act: Effect.Effect<A, E, ServiceOf<typeof Payout> | SqlClient.SqlClient>
      ) =>
        Effect.provide(
          act,
          Layer.provide(
            Durable.layer(payoutWith(Effect.never), { keep: { cancelled: keep }, shutdownTimeout: 0 }),
            Layer.succeedContext(services)
          )
        )
      const until = <E, R>(isSo: Effect.Effect<boolean, E, R>) =>
        Effect.repeat(isSo, { until: (isSo) => isSo, schedule: Schedule.spaced(10) })
      const startAndCommit = (id: string, count: number) =>
        Effect.andThen(
          Durable.start(Payout, undefined, { id }),
          until(Effect.map(booked, ({ length }) => length === count))
        )
      yield* serve(
        "1 day",
        Effect.gen(function* () {
          yield* Effect.andThen(startAndCommit("p", 1), startAndCommit("p-open", 2))
          yield* Effect.andThen(Durable.cancel(Payout, "p"), Effect.exit(Durable.wait(Payout, "p")))
        })
      )
      assert.include((yield* column("select run from sluice_once")).join(), " kept")
      yield* serve(0, until(Effect.map(runsWithRows, (ids) => !ids.includes("p"))))
      assert.deepStrictEqual([yield* runsWithRows, yield* booked], [["p-open"], [-5, 5, 5]])
    }).pipe(withAccount(database))
  )
})

// The process freezes just before or just after it asks the journal whether it may commit.
it.live.each([
  ["before", []],
  ["after", [-5, 5]]
] as const)("a rollback misses no commit of a process that freezes %s its check of the journal", ([when, lines]) =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    const [journal, lease, frozen] = [make(memory), yield* Scope.make(), newHalt()]
    const sql = yield* SqlClient.SqlClient
    let isFrozen = false
    const freeze = Effect.andThen(
      Effect.sync(() => (isFrozen = true)),
      frozen.halt
    )
    const find: Journal["find"] = (...run) =>
      Effect.flatMap(Effect.serviceOption(sql.transactionService), (transaction) => {
        if (transaction._tag === "None") return journal.find(...run)
        const finding = Effect.suspend(() => journal.find(...run))
        return when === "before" ? Effect.andThen(freeze, finding) : Effect.tap(finding, freeze)
      })
    const deaf: Journal = {
      ...journal,
      find,
      own: () =>
        Scope.provide(
          journal.own(() => {}),
          lease
        ),
      inbox: () => Effect.succeed([]),
      commit: (change) => (isFrozen ? Effect.succeed("Lost") : journal.commit(change))
    }
    const process = (journal: Journal) =>
      Layer.build(
        Layer.provide(
          Durable.layer(payoutWith(Effect.void), { shutdownTimeout: 0 }),
          Layer.succeed(Durable.Journal, journal)
        )
      )
    const client = yield* Layer.build(
      Layer.provide(Durable.client(Payout), Layer.succeed(Durable.Journal, make(memory)))
    )
    yield* Effect.provide(Durable.start(Payout, undefined, { id: "p" }), client)
    yield* Effect.andThen(process(deaf), frozen.reached)
    yield* Scope.close(lease, Exit.void)
    yield* Effect.provide(Durable.cancel(Payout, "p"), client)
    yield* process(make(memory))
    const waiting = column("select pid from pg_stat_activity where wait_event_type = 'Lock'")
    yield* Effect.repeat(waiting, { until: ({ length }) => length > 0, schedule: Schedule.spaced(10) })
    yield* frozen.resume
    yield* Effect.provide(Effect.exit(Durable.wait(Payout, "p")), client)
    assert.deepStrictEqual<unknown>(yield* booked, lines)
  }).pipe(withAccount(inServerLive))
)
