/** What a handler may do with `Durable.once`, and what happens when its SQL is rolled back or skipped. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Function, Layer, Logger, Schema } from "effect"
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

/** Adds an amount to the ledger, and then to the store. The first transaction also runs `trouble`. */
const book = (cents: number, trouble: Effect.Effect<void, unknown> = Effect.void) => {
  let calls = 0
  const bookOnce = Durable.once(function* ({ to }: Context) {
    yield* insert(cents)
    if (calls++ === 0) yield* trouble
    return to.Sum()
  })
  return (context: Context) => Effect.tap(bookOnce(context), () => add(context, cents))
}

const add = ({ store }: Pick<Context, "store">, cents: number) => store.update("total", (total) => total + cents)

describe.each(["memory", "a journal"])("`Durable.once` (run storage: %s)", (where) => {
  const defect =
    where === "memory" ? /Die.*the second SQL was not written/s : /blocked.*the second SQL was not written/s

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
    "a failed transaction counts neither in the database nor in the run's store (callback's outcome: %s)",
    ([, trouble]) =>
      Effect.map(
        runWithLedger(Bill.task("Book", book(100, trouble)).timeout("1 minute").retry({ times: 1 })),
        (result) => expect(result).toEqual({ total: 100, lines: [100], log: [] })
      )
  )

  it.effect("a compensation's timeout discards what its transaction wrote to the database", () => {
    let calls = 0
    const credit = Durable.once(function* () {
      yield* insert(-100)
      if (calls++ === 0) yield* Effect.never
    })
    const Book = Bill.task("Book", book(100)).undo(credit, { timeout: "1 minute", retry: { times: 1 } })
    return Effect.map(runWithLedger(Book), ({ lines }) => expect(lines).toEqual([100, -100]))
  })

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
      return Effect.map(runWithLedger(Book), (result) => expect(result).toMatchObject({ total: 105, log: [] }))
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

  it.effect("an `Effect.retry` may repeat `Durable.once` only until it has committed", () =>
    Effect.gen(function* () {
      const flaky = book(1, Effect.fail("deadlock"))
      const before = Bill.task("Book", (context) => Effect.retry(flaky(context), { times: 1 }))
      expect(yield* runWithLedger(before)).toEqual({ total: 1, lines: [1], log: [] })
      const after = Bill.task("Book", (context) =>
        Effect.retry(Effect.tap(book(1)(context), Effect.fail("down")), { times: 1 })
      )
      expect(String(yield* Effect.exit(runWithLedger(after)))).toMatch(defect)
    })
  )

  it.effect("it is a defect if a handler makes two calls concurrently", () => {
    const Book = Bill.task("Book", (context) =>
      Effect.zipWith(book(1)(context), book(2)(context), (first) => first, { concurrent: true })
    )
    return Effect.map(Effect.exit(runWithLedger(Book)), (exit) => expect(String(exit)).toMatch(defect))
  })

  const inOnce = (change: (own: Context) => Effect.Effect<unknown>) =>
    Durable.once((own: Context) =>
      Effect.as(
        Effect.andThen(insert(1), () => change(own)),
        own.to.Sum()
      )
    )

  it.effect.each<[string, (outer: Context) => (own: Context) => Effect.Effect<unknown>]>([
    ["`update`", () => (own) => add(own, 1)],
    ["`set`", () => (own) => own.store.set("total", 1)],
    ["`modify`", () => (own) => own.store.modify("total", (total) => [total, 1])],
    ["`remove`", () => (own) => own.store.remove("total")],
    ["the handler's own store", (outer) => () => add(outer, 1)],
    ["an Effect that was created outside", (outer) => Function.constant(add(outer, 1))],
    ["a call that is never run", () => (own) => Effect.sync(() => void add(own, 1))]
  ])("a store change inside `Durable.once` is a defect (change: %s)", ([, changeOf]) =>
    Effect.map(Effect.exit(runWithLedger(Bill.task("Book", (context) => inOnce(changeOf(context))(context)))), (exit) =>
      expect(String(exit)).toMatch(/(Die|blocked).*In state 'Book'.*change it after once, or in the next state/s)
    )
  )

  it.effect("the function may read the store, and run another workflow that changes its own", () => {
    class Count extends Workflow.define("Count")
      .store({ n: Schema.Int })
      .state("Add", Schema.Void, ["Done"])
      .exit("Done")
      .start("Add") {}
    const count = Count.implement({ Add: ({ store, to }) => Effect.as(store.set("n", 1), to.Done()) })
    const Book = Bill.task(
      "Book",
      inOnce(({ store }) => Effect.andThen(store.get("total"), count.run()))
    )
    return Effect.map(runWithLedger(Book), (result) => expect(result).toEqual({ total: 0, lines: [1], log: [] }))
  })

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
      const bookOne = (context: Context) => Durable.once(({ to }: Context) => Effect.as(insert(1), to.Sum()))(context)
      const Book = Bill.task("Book", (context) =>
        bookOne(context).pipe(Effect.tap(mail), Effect.tap(add(context, 1)))
      ).retry({ times: 1 })
      return Effect.map(runWithLedger(Book), (result) => expect(result).toEqual({ total: 1, lines: [1], log: [] }))
    }
  )
})
