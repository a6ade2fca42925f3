/** What happens to the store when the SQL of a `Durable.once` function is rolled back or skipped. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import type { Handler } from "sluice/types"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { passing } from "../../../support/processes.ts"
import { newFile } from "../../files.ts"

class Bill extends Workflow.durable("Bill", { timeout: Infinity })
  .failure(Schema.Unknown)
  .store({ total: Schema.Int }, { total: 0 })
  .state("Book", Schema.Void, ["Sum"])
  .state("Sum", Schema.Void, ["Summed"])
  .exit("Summed", Schema.Int, { rollback: true })
  .start("Book") {}

type Context = Pick<Workflow.Context<typeof Bill, "Book">, "store" | "to">

const insert = (cents: number) =>
  Effect.asVoid(SqlClient.SqlClient.use((sql) => sql`insert into ledger values (${cents})`))

/** Adds an amount to the ledger and to the store. The first call then runs `trouble`. */
const book = (cents: number, trouble: Effect.Effect<void, unknown> = Effect.void) => {
  let calls = 0
  return Durable.once(function* ({ store, to }: Context) {
    yield* insert(cents)
    yield* store.update("total", (total) => total + cents)
    if (calls++ === 0) yield* trouble
    return to.Sum()
  })
}

describe.each(["memory", "a journal"])("`Durable.once` (run storage: %s)", (where) => {
  const defect = where === "memory" ? /Die.*has not written the SQL/s : /blocked.*has not written the SQL/s

  const runWithLedger = Effect.fnUntraced(function* (
    Book: Handler<typeof Bill, "Book", "Sum", unknown, SqlClient.SqlClient>
  ) {
    const Sum = Bill.task("Sum", ({ store, to }) => Effect.map(store.get("total"), to.Summed))
    const running: Effect.Effect<{ readonly payload: number }, unknown, SqlClient.SqlClient> =
      where === "memory"
        ? Effect.provide(Bill.run(), inMemoryLayer(Bill.implement({ Book, Sum })))
        : Effect.provide(
            Effect.flatMap(Durable.start(Bill, undefined), (id) => Durable.wait(Bill, id, { unlessBlocked: true })),
            Layer.provide(Durable.layer(Bill.implement({ Book, Sum })), MemoryJournal.layer)
          )
    const log: Array<string> = []
    const logger = Logger.layer([Logger.make(({ message }) => log.push(String(message)))])
    return yield* Effect.gen(function* () {
      const sql = yield* SqlClient.SqlClient
      yield* sql`create table ledger (cents integer)`
      const total = (yield* passing(running))?.payload
      return { total, lines: (yield* sql`select cents from ledger`.values).flat(), log }
    }).pipe(Effect.provide([SqliteJournal.sqlClient({ filename: yield* newFile }), logger]))
  })

  it.effect.each([
    ["fails", Effect.fail("deadlock")],
    ["times out", Effect.never]
  ] as const)(
    "a failed transaction discards the changes that its callback made to the run's store (callback's outcome: %s)",
    ([, trouble]) =>
      Effect.map(
        runWithLedger(Bill.task("Book", book(100, trouble)).timeout("1 minute").retry({ times: 1 })),
        (result) => expect(result).toEqual({ total: 100, lines: [100], log: [] })
      )
  )

  it.effect(
    "a compensation's timeout discards what its transaction wrote to the database and to the run's store",
    () => {
      let calls = 0
      const credit = Durable.once(function* ({ store }: Pick<Context, "store">) {
        yield* insert(yield* store.update("total", (total) => total - 100))
        if (calls++ === 0) yield* Effect.never
      })
      const Book = Bill.task("Book", book(100)).undo(credit, { timeout: "1 minute", retry: { times: 1 } })
      return Effect.map(runWithLedger(Book), ({ lines }) => expect(lines).toEqual([100, 0]))
    }
  )

  it.effect(
    "rolling back a transaction keeps a change that a timer handler made to the run's store in the meantime",
    () => {
      const Book = Bill.task("Book", book(100, Effect.never))
        .timeout("1 minute")
        .retry({ times: 1 })
        .remind("nudge", "1 second", ({ stay, store }) =>
          Effect.as(
            store.update("total", (total) => total + 5),
            stay()
          )
        )
      const kept = { total: 205, log: [expect.stringContaining("keeps the changes of the store")] }
      return Effect.map(runWithLedger(Book), (result) =>
        expect(result).toMatchObject(where === "memory" ? kept : { total: 105, log: [] })
      )
    }
  )

  // Both calls would share one idempotency key, so the second function's SQL would be skipped silently.
  it.effect("it is a defect if one handler calls two different functions that are each wrapped in `Durable.once`", () =>
    Effect.gen(function* () {
      const made = Bill.task("Book", (context) => Effect.andThen(book(1)(context), book(2)(context)))
      const inline = Bill.task("Book", function* (context) {
        yield* book(1)(context)
        return yield* Durable.once(({ to }: Context) => Effect.as(insert(2), to.Sum()))(context)
      })
      for (const Book of [made, inline]) expect(String(yield* Effect.exit(runWithLedger(Book)))).toMatch(defect)
    })
  )

  it.effect(
    "a retried step gets the result that its first attempt committed, even if the retry gives `Durable.once` another callback",
    () => {
      const ways = [book(1), book(2)]
      const mail = () => (ways.length > 0 ? Effect.fail("down") : Effect.void)
      const Book = Bill.task("Book", (context) =>
        Effect.suspend(() => ways.shift()!(context)).pipe(Effect.tap(mail), Effect.retry({ times: 1 }))
      )
      const log = [expect.stringContaining("has not written the SQL")]
      return Effect.map(runWithLedger(Book), (result) => expect(result).toEqual({ total: 1, lines: [1], log }))
    }
  )

  it.effect(
    "a second call with the same idempotency key is a defect, even if both functions have the same source",
    () => {
      const Book = Bill.task("Book", (context) => Effect.andThen(book(1)(context), () => book(2)(context)))
      return Effect.map(Effect.exit(runWithLedger(Book)), (exit) => expect(String(exit)).toMatch(defect))
    }
  )

  it.effect(
    "a retried step does not repeat a committed transaction, even if each attempt wraps a new callback in `Durable.once`",
    () => {
      let attempts = 0
      const mail = () => (attempts++ === 0 ? Effect.fail("down") : Effect.void)
      const Book = Bill.task("Book", (context) => Effect.tap(book(1)(context), mail)).retry({ times: 1 })
      return Effect.map(runWithLedger(Book), (result) => expect(result).toEqual({ total: 1, lines: [1], log: [] }))
    }
  )
})
