/** Runs the tests of `rowRetention.ts` with PostgreSQL, and those that need its locks. */
import { PgClient } from "@effect/sql-pg"
import { assert, it } from "@effect/vitest"
import { Effect, Exit, Latch, Layer, Redacted, Schedule, Scope } from "effect"
import { SqlClient } from "effect/sql"
import { TestClock } from "effect/testing"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "../../../../src/durable/journal/Journal.ts"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { connect, serverOfTests } from "../../postgres.ts"
import {
  Booking,
  begin,
  booked,
  column,
  describeRecords,
  describeRetention,
  inFile,
  newHalt,
  Payout,
  payoutWith,
  runsWithRows,
  withAccount
} from "./rowRetention.ts"

const server = serverOfTests()
const inServer = Layer.effect(
  SqlClient.SqlClient,
  Effect.suspend(() => TestClock.withLive(connect(server().url)))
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

const inServerLive = Layer.unwrap(Effect.sync(() => PgClient.layer({ url: Redacted.make(server().url) })))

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

// This one waits for three real seconds.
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

describeRecords("PostgreSQL", inServer)
describeRetention("PostgreSQL", Layer.provideMerge(PostgresJournal.layer(), inServerLive))
