/**
 * Tests signals and cancellations that are sent in a transaction that is still open. They count from the moment of the
 * call, and only the target run waits for the commit.
 */
import { PgClient } from "@effect/sql-pg"
import { describe, expect, it } from "@effect/vitest"
import { Clock, Effect, Exit, Fiber, Latch, Layer, Logger, Redacted, Schema, Scope } from "effect"
import { SqlClient } from "effect/sql"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import type { Journal } from "../../../src/durable/journal/Journal.ts"
import { newFile } from "../files.ts"
import { newSchema, serverOfTests, until } from "../postgres.ts"

const server = serverOfTests()

const Way = Schema.Literals(["Charge", "Seal", "Await", "Pack"])

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Paid")
  .signal("Noted")
  .state("Begin", Way, ["Charge", "Seal", "Await", "Pack"])
  .state("Charge", Schema.Void, ["Shipped"])
  .state("Seal", Schema.Void, ["Sealed"])
  .state("Sealed", Schema.Void, ["Shipped"], { final: true })
  .state("Await", Schema.Void, ["Shipped", "Expired"])
  .state("Pack", Schema.Void, ["Shipped", "Expired"])
  .exit("Shipped")
  .exit("Expired")
  .failure(CompensationFailed)
  .start("Begin") {}

/**
 * A workflow whose charges finish when the `charged` latch opens, and whose timers fire when the test moves the clock
 * forward.
 */
const makeShop = Effect.gen(function* () {
  const real = yield* Clock.Clock
  const [charging, charged] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
  const shop = { charging, charged, balance: 0, ahead: 0 }
  const now = () => real.currentTimeMillisUnsafe() + shop.ahead
  // Each sleep ends when the clock is set ahead.
  const clock: Clock.Clock = Object.assign(Object.create(real), {
    currentTimeMillisUnsafe: now,
    currentTimeMillis: Effect.sync(now),
    sleep: (duration: Parameters<Clock.Clock["sleep"]>[0]) =>
      Effect.suspend(() => {
        const ahead = shop.ahead
        const moved = Effect.provideService(
          until(
            Effect.sync(() => shop.ahead),
            (one) => one !== ahead
          ),
          Clock.Clock,
          real
        )
        return Effect.raceFirst(real.sleep(duration), Effect.ignore(moved))
      })
  })
  const book = (amount: number) =>
    Effect.sync(() => {
      shop.balance += amount
    })
  const charge = Effect.all([charging.open, charged.await, book(1)])
  const order = Order.implement({
    Begin: ({ payload, to }) => to[payload](),
    Charge: Order.task("Charge", ({ to }) => Effect.as(charge, to.Shipped())).undo(() => book(-1)),
    Seal: Order.task("Seal", ({ to }) => Effect.as(charge, to.Sealed())).undo(() => book(-1)),
    Sealed: ({ to }) => to.Shipped(),
    Await: Order.wait("Await", { Paid: ({ to }) => to.Shipped() }).after("1 hour", ({ to }) => to.Expired()),
    Pack: Order.task("Pack", () => Effect.andThen(charging.open, Effect.never))
      .on({ Paid: ({ to }) => to.Shipped() })
      .after("1 hour", ({ to }) => to.Expired())
  })
  return Object.assign(shop, { order, clock })
})

/** Executes a call in a transaction, which stays open until the returned Effect ends it. */
const leaveOpen = <E, R>(call: Effect.Effect<unknown, E, R>) =>
  Effect.gen(function* () {
    const sql = yield* SqlClient.SqlClient
    const [called, ended] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
    const fiber = yield* Effect.forkChild(sql.withTransaction(Effect.all([call, called.open, ended.await])))
    yield* Effect.raceFirst(called.await, Fiber.join(fiber))
    return { commit: Effect.andThen(ended.open, Fiber.join(fiber)), rollback: Fiber.interrupt(fiber) }
  })

const ended = (id: string) => until(Durable.get(Order, id), ({ status }) => status === "done" || status === "cancelled")

const inPostgres = Effect.sync(() =>
  Layer.provideMerge(
    PostgresJournal.layer({ schema: newSchema() }),
    PgClient.layer({ url: Redacted.make(server().url) })
  )
)

const inSqlite = Effect.map(newFile, (filename) =>
  Layer.merge(SqliteJournal.layer({ filename }), SqliteJournal.sqlClient({ filename }))
)

type Shop = Effect.Success<typeof makeShop>

const journals = {
  PostgreSQL: inPostgres,
  SQLite: inSqlite
} satisfies Record<string, Effect.Effect<Layer.Layer<Journal | SqlClient.SqlClient, unknown>, never, Scope.Scope>>

describe.each(["PostgreSQL", "SQLite"] as const)("runs and open application transactions (database: %s)", (kind) => {
  /** `restart` replaces the worker with a new one. A worker executes one run at a time. */
  const withShop = <E>(
    test: (
      shop: Shop,
      restart: Effect.Effect<void>
    ) => Effect.Effect<void, E, Layer.Success<typeof client> | SqlClient.SqlClient>
  ) =>
    Effect.gen(function* () {
      const shop = yield* makeShop
      const below: Layer.Layer<Journal | SqlClient.SqlClient, unknown> = yield* journals[kind]
      const worker = Layer.fresh(Durable.layer(shop.order, { concurrency: 1, shutdownTimeout: 0 }))
      yield* Effect.gen(function* () {
        const [first, services] = [
          yield* Scope.fork(yield* Effect.scope),
          yield* Effect.context<Journal | Scope.Scope>()
        ]
        yield* Layer.buildWithScope(worker, first)
        const restart = Effect.andThen(Scope.close(first, Exit.void), Effect.orDie(Layer.build(worker)))
        yield* test(shop, Effect.asVoid(Effect.provideContext(restart, services)))
      }).pipe(
        Effect.scoped,
        Effect.provide(Layer.provideMerge(client, below)),
        Effect.provideService(Clock.Clock, shop.clock)
      )
    }).pipe(Effect.provide(Logger.layer([])), Effect.scoped)
  const client = Durable.client(Order)

  /**
   * Gives the run time to start waiting for the transaction. On PostgreSQL, also checks that another run can finish in
   * the meantime.
   */
  const meanwhile =
    kind === "SQLite"
      ? Effect.sleep(100)
      : Effect.gen(function* () {
          yield* Durable.start(Order, "Await", { id: "other" })
          yield* Order.signal("other", "Paid")
          expect((yield* ended("other")).state).toBe("Shipped")
        })

  it.live.each([
    { way: "Charge", end: "commit", status: "cancelled", balance: 0 },
    { way: "Seal", end: "commit", status: "cancelled", balance: 0 },
    { way: "Charge", end: "rollback", status: "done", balance: 1 }
  ] as const)(
    "a run does not end while an open transaction is cancelling it (run's state and transaction outcome: $way, $end)",
    ({ balance, end, status, way }) =>
      withShop((shop) =>
        Effect.gen(function* () {
          yield* Durable.start(Order, way, { id: "o" })
          yield* shop.charging.await
          const transaction = yield* leaveOpen(Durable.cancel(Order, "o"))
          yield* Effect.andThen(shop.charged.open, meanwhile)
          yield* Effect.asVoid<unknown, unknown, never>(transaction[end])
          expect([(yield* ended("o")).status, shop.balance]).toEqual([status, balance])
        })
      )
  )

  it.live("a run does not end while a transaction that signalled it is still open", () =>
    withShop((shop) =>
      Effect.gen(function* () {
        yield* Durable.start(Order, "Charge", { id: "o" })
        yield* shop.charging.await
        const { commit } = yield* leaveOpen(Order.signal("o", "Paid"))
        yield* Effect.andThen(shop.charged.open, meanwhile)
        expect((yield* Durable.get(Order, "o")).status).toBe("running")
        yield* commit
        expect(yield* ended("o")).toMatchObject({ status: "done", leftOver: [{ signal: "Paid" }] })
      })
    )
  )

  it.live.each(["Await", "Pack"] as const)(
    "a waiting run accepts a signal that is sent before the run's deadline but committed afterwards (run's state: %s)",
    (way) =>
      withShop((shop) =>
        Effect.gen(function* () {
          yield* Durable.start(Order, way, { id: "o" })
          yield* way === "Pack"
            ? shop.charging.await
            : until(Durable.get(Order, "o"), (run) => run.status === "waiting")
          const { commit } = yield* leaveOpen(Order.signal("o", "Paid"))
          shop.ahead = 2 * 3_600_000
          yield* Effect.andThen(meanwhile, commit)
          expect((yield* ended("o")).state).toBe("Shipped")
        })
      )
  )

  if (kind !== "PostgreSQL") return

  /** Keeps sending a signal that no state handles. Each transaction begins before the previous one commits. */
  const keepBusy = Effect.gen(function* () {
    const send = leaveOpen(Order.signal("o", "Noted"))
    let last = yield* send
    const next = Effect.flatMap(send, (transaction) => {
      const { commit } = last
      last = transaction
      return Effect.andThen(commit, Effect.sleep(20))
    })
    yield* Effect.forkScoped(Effect.forever(next))
  })

  it.live.each([
    { way: "Await", by: "a signal", state: "Shipped" },
    { way: "Await", by: "its deadline", state: "Expired" },
    { way: "Pack", by: "its deadline", state: "Expired" },
    { way: "Seal", by: "its work", state: "Shipped" }
  ] as const)(
    "a run still finishes while overlapping transactions keep sending it signals (run's state and reason to move on: $way, $by)",
    ({ by, state, way }) =>
      withShop((shop) =>
        Effect.gen(function* () {
          yield* Durable.start(Order, way, { id: "o" })
          yield* way === "Await"
            ? until(Durable.get(Order, "o"), (run) => run.status === "waiting")
            : shop.charging.await
          yield* keepBusy
          if (by === "a signal") yield* Order.signal("o", "Paid")
          else if (by === "its work") yield* shop.charged.open
          else shop.ahead = 2 * 3_600_000
          expect((yield* ended("o")).state).toBe(state)
        }).pipe(Effect.scoped)
      )
  )

  // The run has finished its work, and a second transaction cancels it before the first one commits.
  it.live("a run can be cancelled while an open transaction is sending it a signal", () =>
    withShop((shop) =>
      Effect.gen(function* () {
        yield* Durable.start(Order, "Charge", { id: "o" })
        yield* shop.charging.await
        const first = yield* leaveOpen(Order.signal("o", "Paid"))
        yield* Effect.andThen(shop.charged.open, meanwhile)
        const second = yield* leaveOpen(Durable.cancel(Order, "o"))
        yield* Effect.all([first.commit, Effect.sleep(1000), second.commit])
        expect([(yield* ended("o")).status, shop.balance]).toEqual(["cancelled", 0])
      })
    )
  )

  const strict = [
    { isolation: "repeatable read", message: "cancellation" },
    { isolation: "serializable", message: "signal" }
  ] as const

  // The error is `JournalUnavailable`. A new transaction sees that the run has ended.
  it.live.each(strict)(
    "a transaction cannot signal or cancel a run that ended after the transaction took its snapshot (isolation level: $isolation)",
    (given) =>
      withShop((shop) =>
        Effect.gen(function* () {
          const sql = yield* SqlClient.SqlClient
          const [begun, over] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
          const send =
            given.message === "signal"
              ? Durable.signal(Order, "o", { signal: "Paid", payload: undefined })
              : Durable.cancel(Order, "o")
          const begin = Effect.andThen(sql.unsafe(`set transaction isolation level ${given.isolation}`), sql`select 1`)
          yield* Durable.start(Order, "Charge", { id: "o" })
          yield* Effect.andThen(shop.charging.await, keepBusy)
          const late = yield* Effect.forkChild(sql.withTransaction(Effect.all([begin, begun.open, over.await, send])))
          yield* Effect.all([begun.await, shop.charged.open, ended("o"), over.open])
          expect(yield* Effect.flip(Fiber.join(late))).toMatchObject({ _tag: "JournalUnavailable" })
          expect(
            yield* Effect.flip(sql.withTransaction(Effect.andThen(begin, Order.signal("o", "Paid"))))
          ).toMatchObject({
            _tag: "RunNotFound"
          })
          expect([(yield* ended("o")).status, shop.balance]).toEqual(["done", 1])
        }).pipe(Effect.scoped)
      )
  )

  it.live("a `REPEATABLE READ` transaction can cancel a run that changed state after the transaction began", () =>
    withShop((shop) =>
      Effect.gen(function* () {
        const sql = yield* SqlClient.SqlClient
        const [begun, moved] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
        const begin = Effect.andThen(sql`set transaction isolation level repeatable read`, sql`select 1`)
        // The worker has room for one run, so the second one begins after the snapshot.
        yield* Durable.start(Order, "Charge", { id: "first" })
        yield* Effect.andThen(shop.charging.await, Durable.start(Order, "Pack", { id: "o" }))
        yield* keepBusy
        const late = yield* Effect.forkChild(
          sql.withTransaction(Effect.all([begin, begun.open, moved.await, Durable.cancel(Order, "o")]))
        )
        yield* Effect.all([begun.await, shop.charged.open])
        yield* until(Durable.get(Order, "o"), ({ state }) => state === "Pack")
        yield* Effect.andThen(moved.open, Fiber.join(late))
        expect((yield* ended("o")).status).toBe("cancelled")
      }).pipe(Effect.scoped)
    )
  )

  // The waiting duplicate must not block the journal's other writes.
  it.live("sending a signal twice does not deadlock a run when the first send is still uncommitted", () =>
    withShop((shop) =>
      Effect.gen(function* () {
        const sql = yield* SqlClient.SqlClient
        const webhook = Durable.signal(Order, "o", { signal: "Paid", payload: undefined, id: "event-1" })
        yield* Durable.start(Order, "Charge", { id: "o" })
        yield* shop.charging.await
        const { commit } = yield* leaveOpen(webhook)
        const second = yield* Effect.forkChild(webhook)
        yield* until(sql`select from pg_locks where not granted`, ({ length }) => length > 0)
        yield* Effect.all([shop.charged.open, meanwhile, commit, Fiber.join(second)])
        expect(yield* ended("o")).toMatchObject({ status: "done", leftOver: [{ signal: "Paid" }] })
      })
    )
  )

  it.live.each(["Charge", "Seal"] as const)(
    "cancelling a run in a transaction survives a worker restart before the commit (run's state: %s)",
    (way) =>
      withShop((shop, restart) =>
        Effect.gen(function* () {
          yield* Durable.start(Order, way, { id: "o" })
          yield* shop.charging.await
          const { commit } = yield* leaveOpen(Durable.cancel(Order, "o"))
          yield* Effect.all([shop.charged.open, meanwhile, restart, commit])
          expect([(yield* ended("o")).status, shop.balance]).toEqual(["cancelled", 0])
        })
      )
  )
})
