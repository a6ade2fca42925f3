/**
 * Debits and their compensating credits, both made with `Durable.once`. Each test checks the rows of a ledger table.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Layer, Schema, Scope } from "effect"
import { SqlClient } from "effect/sql"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import type { Handler, ServiceOf } from "sluice/types"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { keepUp, passing } from "../../../support/processes.ts"
import { newFile } from "../../files.ts"
import { durableHosts, serve } from "../../hosts.ts"

const book = (cents: number) => SqlClient.SqlClient.use((sql) => sql`insert into ledger values (${cents})`)
const lines = SqlClient.SqlClient.use((sql) => Effect.map(sql`select cents from ledger`.values, (rows) => rows.flat()))

/** Returns a SQL client that commits a ledger row immediately, but confirms the commit only a minute later. */
const slow = (sql: SqlClient.SqlClient): SqlClient.SqlClient => {
  const count = Effect.map(Effect.orDie(sql`select cents from ledger`), ({ length }) => length)
  const withTransaction: typeof sql.withTransaction = (effect) =>
    Effect.uninterruptibleMask((restore) =>
      Effect.gen(function* () {
        const before = yield* count
        const result = yield* sql.withTransaction(restore(effect))
        if ((yield* count) > before) yield* Effect.sleep("1 minute")
        return result
      })
    )
  return new Proxy(sql, { get: (_, name) => (name === "withTransaction" ? withTransaction : Reflect.get(sql, name)) })
}

/** Returns the ledger's rows one day after the scenario has run. */
const ledgerAfter = <E>(
  scenario: (database: Layer.Layer<SqlClient.SqlClient>) => Effect.Effect<unknown, E, Scope.Scope>
) =>
  SqlClient.SqlClient.use((sql) =>
    Effect.gen(function* () {
      yield* sql`create table ledger (cents integer)`
      const played = Effect.andThen(scenario(Layer.succeed(SqlClient.SqlClient, slow(sql))), Effect.sleep("1 day"))
      return yield* passing(Effect.andThen(played, lines))
    })
  ).pipe(
    Effect.provide(Layer.unwrap(Effect.map(newFile, (filename) => SqliteJournal.sqlClient({ filename })))),
    Effect.scoped
  )

class Transfer extends Workflow.durable("Transfer", { timeout: Infinity })
  .failure(Schema.Unknown)
  .signal("Go")
  .signal("Stop")
  .state("Debit", Schema.Void, ["Send", "Stopped"])
  .state("Send", Schema.Void, ["Refused"])
  .exit("Stopped")
  .exit("Refused", Schema.Void, { rollback: true })
  .start("Debit") {}

type Context = Pick<Workflow.Context<typeof Transfer, "Debit">, "to">
type Debit = Handler<typeof Transfer, "Debit", "Send" | "Stopped", unknown, SqlClient.SqlClient>

const debit = Durable.once(({ to }: Context) => Effect.as(book(-100), to.Send()))
const credit = Durable.once(({ result }: { readonly result: unknown }) =>
  result === undefined ? Effect.void : Effect.asVoid(book(100))
)
const alwaysCredit = Durable.once(() => Effect.asVoid(book(100)))
/** Without a grace period, the work is interrupted while its commit is unconfirmed. */
const immediately = { grace: 0 }
const stop = ({ to }: Context) => to.Stopped()
const task = Transfer.task("Debit", debit).undo(credit, immediately)
const transferOf = (Debit: Debit) => Transfer.implement({ Debit, Send: ({ to }) => to.Refused() })

const id = "t"
const plain = task.catch(stop)
const soon = <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.delay(effect, "10 seconds")
const go = Effect.delay(Transfer.signal(id, "Go"), 1)

type Act = Effect.Effect<unknown, unknown, ServiceOf<typeof Transfer>>

const cases: ReadonlyArray<readonly [what: string, debit: Debit, act: Act]> = [
  ["the run reaches a rollback exit", plain, Effect.void],
  ["the step times out during the commit", task.timeout("10 seconds").catch(stop), Effect.void],
  ["a signal interrupts the step during the commit", task.on({ Stop: stop }), soon(Transfer.signal(id, "Stop"))],
  [
    "a step whose undo ignores its result times out",
    Transfer.task("Debit", debit).undo(alwaysCredit, immediately).timeout("10 seconds").catch(stop),
    Effect.void
  ],
  [
    "the handler times out later, after the commit",
    Transfer.task("Debit", (context) => Effect.tap(debit(context), Effect.sleep("1 hour")))
      .undo(credit, immediately)
      .timeout("10 minutes")
      .catch(stop),
    Effect.void
  ]
]

const inMemory = (pay: Debit, act: Act, database: Layer.Layer<SqlClient.SqlClient>) =>
  Effect.provide(
    Effect.all([Transfer.run(undefined, { id }), act], { concurrency: 2 }),
    Layer.provide(inMemoryLayer(transferOf(pay)), database)
  )

describe("compensating a debit made with `Durable.once`", () => {
  it.effect.each(cases)("an in-memory run refunds the debit exactly once (reason for the refund: %s)", ([, pay, act]) =>
    Effect.map(
      ledgerAfter((database) => inMemory(pay, act, database)),
      (lines) => assert.deepStrictEqual(lines, [-100, 100])
    )
  )

  it.effect("an in-memory run refunds the debit exactly once when its fiber is interrupted during the commit", () =>
    Effect.gen(function* () {
      const bare = Transfer.task(
        "Debit",
        Durable.once(({ payload, to }) => Effect.as(book(-100), payload === undefined ? to.Send() : to.Stopped()))
      )
      const interrupted = (database: Layer.Layer<SqlClient.SqlClient>) =>
        Effect.flatMap(Effect.forkChild(inMemory(bare.undo(credit, immediately), Effect.void, database)), (fiber) =>
          soon(Fiber.interrupt(fiber))
        )
      assert.deepStrictEqual(yield* ledgerAfter(interrupted), [-100, 100])
    })
  )

  const cancel = soon(Durable.cancel(Transfer, id))
  const cancelled: typeof cases = [
    ["the run is cancelled during the commit", plain, cancel],
    [
      "a `wait` handler makes the debit and the run is cancelled",
      Transfer.wait("Debit", { Go: debit, Stop: stop }).undo(credit, immediately),
      Effect.andThen(go, cancel)
    ],
    [
      "a signal handler whose undo ignores its result is cancelled",
      Transfer.task("Debit", ({ to }) => Effect.as(Effect.never, to.Stopped()))
        .on({ Go: debit })
        .undo((context) => (context.run.workKey.includes("signal") ? alwaysCredit(context) : Effect.void), immediately),
      Effect.andThen(go, cancel)
    ],
    [
      "an `.on` handler makes the debit and the run is cancelled",
      Transfer.wait("Debit", { Stop: stop }).on({ Go: debit }).undo(credit, immediately),
      Effect.andThen(go, cancel)
    ]
  ]

  it.effect.each([...cases, ...cancelled])(
    "a durable run refunds the debit exactly once (reason for the refund: %s)",
    ([, pay, act]) =>
      Effect.gen(function* () {
        const scenario = Effect.fnUntraced(function* (database: Layer.Layer<SqlClient.SqlClient>) {
          const journal = yield* serve("one process", Layer.provide(Durable.layer(transferOf(pay)), database))
          yield* Effect.provide(
            Effect.andThen(Durable.start(Transfer, undefined, { id }), act),
            Layer.provide(Durable.client(Transfer), journal)
          )
        })
        assert.deepStrictEqual(yield* ledgerAfter(scenario), [-100, 100])
      })
  )

  it.effect.each([...cases.slice(0, -1), ...cancelled])(
    "a run refunds the debit exactly once if the process crashes after the debit's transaction commits (reason for the refund: %s)",
    ([, pay, act]) =>
      Effect.gen(function* () {
        const scenario = Effect.fnUntraced(function* (database: Layer.Layer<SqlClient.SqlClient>) {
          const memory = new MemoryDatabase()
          const process = keepUp(memory, Layer.provide(Durable.layer(transferOf(pay)), database))
          const client = Layer.provide(Durable.client(Transfer), Layer.succeed(Durable.Journal, make(memory)))
          yield* Effect.forkScoped(
            Effect.provide(Effect.andThen(Durable.start(Transfer, undefined, { id }), act), client)
          )
          yield* Effect.scoped(Effect.andThen(process, Effect.sleep("5 seconds")))
          yield* Effect.delay(process, "1 hour")
        })
        assert.deepStrictEqual(yield* ledgerAfter(scenario), [-100, 100])
      })
  )
})

describe("a debit whose process loses the run", () => {
  type Database = Layer.Layer<SqlClient.SqlClient>
  const workerOf = (pay: Debit, database: Database) => Layer.provide(Durable.layer(transferOf(pay)), database)
  const clientOf = (memory: MemoryDatabase) =>
    Layer.provide(Durable.client(Transfer), Layer.succeed(Durable.Journal, make(memory)))
  const start = Effect.andThen(Durable.start(Transfer, undefined, { id }), Effect.ignore(go))

  /** Each read of `sluice_once` takes a minute, so that a command can arrive meanwhile. */
  const lagging = (sql: SqlClient.SqlClient): SqlClient.SqlClient =>
    new Proxy(sql, {
      apply: (_, self, args) => {
        const statement = Reflect.apply(sql, self, args)
        return /^select.*sluice_once/s.test(String(args[0])) ? Effect.delay(statement, "1 minute") : statement
      }
    })

  describe.each<[string, Debit]>([
    ["a task", plain],
    ["a `wait` handler", Transfer.wait("Debit", { Go: debit, Stop: stop }).undo(credit, immediately)],
    ["an `.on` handler", Transfer.wait("Debit", { Stop: stop }).on({ Go: debit }).undo(credit, immediately)]
  ])("in %s", (_, pay) => {
    it.effect.each([
      ["cancel", "1 hour"],
      ["cancel", "10 seconds"],
      ["resume", "1 hour"]
    ] as const)("is refunded once after a crash and a pause (%s after %s)", ([command, delay]) =>
      Effect.gen(function* () {
        const memory = new MemoryDatabase()
        const scenario = Effect.fnUntraced(
          function* (database: Database) {
            yield* Effect.scoped(
              Effect.all([keepUp(memory, workerOf(pay, database)), start, Effect.sleep("5 seconds")])
            )
            yield* Durable.pause(Transfer, id)
            const slowReads = Layer.effect(SqlClient.SqlClient, SqlClient.SqlClient.useSync(lagging))
            yield* keepUp(memory, workerOf(pay, Layer.provide(slowReads, database)))
            yield* Effect.delay(
              command === "cancel" ? Durable.cancel(Transfer, id) : Durable.resume(Transfer, id),
              delay
            )
          },
          Effect.provide(clientOf(memory))
        )
        assert.deepStrictEqual(yield* ledgerAfter(scenario), [-100, 100])
      })
    )
  })

  const unavailable = (sql: SqlClient.SqlClient): SqlClient.SqlClient =>
    new Proxy(sql, { apply: () => sql`select * from unavailable` })

  it.effect.each(["cancel", "pause", "none"] as const)(
    "is refunded after a crash, although the next process shuts down without reaching the database (command: %s)",
    (command) =>
      Effect.gen(function* () {
        const memory = new MemoryDatabase()
        const scenario = Effect.fnUntraced(
          function* (database: Database) {
            yield* Effect.scoped(
              Effect.all([keepUp(memory, workerOf(plain, database)), start, Effect.sleep("5 seconds")])
            )
            if (command === "cancel") yield* Durable.cancel(Transfer, id)
            if (command === "pause") yield* Durable.pause(Transfer, id)
            const down = Layer.provide(
              Layer.effect(SqlClient.SqlClient, SqlClient.SqlClient.useSync(unavailable)),
              database
            )
            const second = Layer.provide(workerOf(plain, down), Layer.succeed(Durable.Journal, make(memory)))
            yield* Effect.provide(Effect.sleep("10 seconds"), second)
            if (command !== "cancel") yield* Durable.cancel(Transfer, id)
            yield* keepUp(memory, workerOf(plain, database))
          },
          Effect.provide(clientOf(memory))
        )
        assert.deepStrictEqual(yield* ledgerAfter(scenario), [-100, 100])
      })
  )

  it.effect.each(["cancelled", "paused"])(
    "is not committed by a frozen process after another one has %s the run",
    (status) =>
      Effect.gen(function* () {
        const memory = new MemoryDatabase()
        let hasWoken = false
        const freeze = Effect.map(Effect.sleep("1 hour"), () => {
          hasWoken = true
        })
        const late = Transfer.task("Debit", (context) => Effect.andThen(freeze, debit(context)))
        const scenario = Effect.fnUntraced(
          function* (database: Database) {
            const journal = make(memory)
            const lease = yield* Scope.make()
            const deaf: typeof journal = {
              ...journal,
              own: () =>
                Scope.provide(
                  journal.own(() => {}),
                  lease
                ),
              inbox: () => Effect.succeed([]),
              commit: (change) => (hasWoken ? Effect.succeed("Lost") : journal.commit(change))
            }
            yield* Durable.start(Transfer, undefined, { id })
            const frozen = workerOf(late.undo(credit, immediately).catch(stop), database)
            yield* Layer.build(Layer.provide(frozen, Layer.succeed(Durable.Journal, deaf)))
            yield* soon(Scope.close(lease, Exit.void))
            yield* status === "paused" ? Durable.pause(Transfer, id) : Durable.cancel(Transfer, id)
            yield* keepUp(memory, workerOf(plain, database))
            assert.strictEqual((yield* soon(Durable.get(Transfer, id))).status, status)
          },
          Effect.provide(clientOf(memory))
        )
        assert.deepStrictEqual(yield* ledgerAfter(scenario), [])
        assert.isTrue(hasWoken)
      })
  )

  it.effect("a compensation may still run a workflow that uses `once`", () =>
    Effect.gen(function* () {
      class Refund extends Workflow.define("Refund").state("Book", Schema.Void, ["Done"]).exit("Done").start("Book") {}
      const refund = Refund.implement({ Book: Durable.once(({ to }) => Effect.as(book(100), to.Done())) })
      const pay = Transfer.task("Debit", debit)
        .undo(() => Effect.asVoid(refund.run()))
        .catch(stop)
      const memory = new MemoryDatabase()
      const scenario = (database: Database) =>
        Effect.andThen(keepUp(memory, workerOf(pay, database)), Effect.provide(start, clientOf(memory)))
      assert.deepStrictEqual(yield* ledgerAfter(scenario), [-100, 100])
    })
  )
})

describe.each(durableHosts)("`Durable.once` in a compensation (executed by: %s)", (host) => {
  it.effect("a compensation commits its SQL only once when a timeout causes a retry", () =>
    Effect.gen(function* () {
      const Debit = Transfer.forEach(
        "Debit",
        () => [1, 2, 3],
        ({ item }) => item
      )
        .journal(Schema.Int)
        .undo(
          Durable.once(({ item }) => Effect.asVoid(book(4 - item))),
          { timeout: "10 seconds", retry: { times: 1 } }
        )
        .join(Join.all, ({ results, to }) => (results.length > 0 ? to.Send() : to.Stopped()))
      const scenario = Effect.fnUntraced(function* (database: Layer.Layer<SqlClient.SqlClient>) {
        const journal = yield* serve(host, Layer.provide(Durable.layer(transferOf(Debit)), database))
        const outcome = yield* Effect.provide(Transfer.run(), Layer.provide(Durable.client(Transfer), journal))
        assert.strictEqual(outcome._tag, "Refused")
      })
      assert.deepStrictEqual(yield* ledgerAfter(scenario), [1, 2, 3])
    })
  )
})
