/**
 * `Durable.once` records each transaction in the table `sluice_once`. These tests check when those rows are deleted,
 * and that a step's SQL is still written only once.
 */
import { assert, describe, it } from "@effect/vitest"
import { Context, type Duration, Effect, Fiber, Latch, Layer, Schedule, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import type { ServiceOf } from "sluice/types"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "../../../../src/durable/journal/Journal.ts"
import { newFile } from "../../files.ts"

export class Booking extends Workflow.durable("Booking", { timeout: Infinity })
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
export const begin = ({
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

export const column = (query: string) =>
  SqlClient.SqlClient.use((sql) => Effect.map(sql.unsafe(query).values, (rows) => rows.flat()))
export const booked = column("select cents from account order by cents")
export const runsWithRows = Effect.map(column("select run from sluice_once order by run"), (names) =>
  names.map((name) => String(name).split("/")[0])
)

export const inFile = Layer.unwrap(Effect.map(newFile, (filename) => SqliteJournal.sqlClient({ filename })))

/** Provides a database with an empty `account` table. */
export const withAccount =
  <Services = never>(database: Layer.Layer<SqlClient.SqlClient | Services, unknown>) =>
  <A, E, R>(test: Effect.Effect<A, E, R>) =>
    Effect.forEach(
      ["drop table if exists sluice_once", "drop table if exists account", "create table account (cents integer)"],
      column
    ).pipe(Effect.andThen(test), Effect.scoped, Effect.provide(database))

/** Returns an Effect, `halt`, that blocks until the test runs `resume`. */
export const newHalt = () => {
  const [reached, left] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
  return { halt: Effect.andThen(reached.open, left.await), reached: reached.await, resume: left.open }
}

export const describeRecords = (name: string, database: Layer.Layer<SqlClient.SqlClient, unknown>) =>
  describe(`records of \`Durable.once\` transactions (database: ${name})`, () => {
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

export class Payout extends Workflow.durable("Payout", { timeout: Infinity })
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Int)
  .start("Pay") {}

const insert = (cents: number) => Effect.asVoid(column(`insert into account values (${cents})`))
const payOnce = Durable.once(({ to }: Workflow.Context<typeof Payout, "Pay">) => Effect.as(insert(5), to.Paid(5)))
const refundOnce = Durable.once(({ result }: { readonly result: { readonly payload: number } | undefined }) =>
  result === undefined ? Effect.void : insert(-result.payload)
)

/** The handler has code around its `once`, so nothing shows that it uses the table. */
export const payoutWith = (after: Effect.Effect<unknown>) =>
  Payout.implement({
    Pay: Payout.task("Pay", (context) => Effect.tap(Effect.orDie(payOnce(context)), after)).undo(refundOnce, {
      grace: 0
    })
  })

export const describeRetention = (
  name: string,
  database: Layer.Layer<SqlClient.SqlClient | Durable.Journal, unknown>
) =>
  describe(`retention (database: ${name})`, () => {
    it.live("the rows of a deleted run are deleted too, and those of another run stay", () =>
      Effect.gen(function* () {
        const services = Context.make(Durable.Journal, yield* Durable.Journal)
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
