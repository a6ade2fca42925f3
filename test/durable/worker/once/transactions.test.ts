/** The SQL of `Durable.once` and the store changes after it take effect together and once, or not at all. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Random, Schema } from "effect"
import type { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { abruptly, boot, connectTo, everySecond, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { bootUntil, mishaps } from "../decisions/mishaps.ts"
import { book, Ledger } from "./ledger.ts"

class Invoice extends Workflow.durable("Invoice", { timeout: Infinity })
  .failure(Schema.Unknown)
  .signal("Tip", Schema.Int)
  .store({ total: Schema.Int, coupon: Schema.String, receipt: Schema.String }, { total: 0 })
  .state("Open", Schema.Void, ["Book"])
  .state("Book", Schema.Void, ["Send"])
  .state("Send", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Open") {}

const playInvoice = playWith(Durable.client(Invoice))

type Booking = Workflow.Context<typeof Invoice, "Book">
type Book = Handler<typeof Invoice, "Book", "Send", unknown, SqlClient.SqlClient>

/** Updates one store key, removes another, and sets a third. */
const change = ({ store }: Pick<Booking, "store">) =>
  Effect.all([store.update("total", (total) => total + 10), store.remove("coupon"), store.set("receipt", "r")])

/** Executes `transaction` in `Durable.once`, and then changes the store. */
const sellBy = (transaction: Effect.Effect<unknown, unknown, SqlClient.SqlClient>) => (context: Booking) =>
  Effect.tap(Durable.once(() => Effect.as(transaction, context.to.Send()))(context), change(context))

const sale = book("sale")
const sell = sellBy(sale)
const [untouched, changed] = [
  { total: 0, coupon: "spring" },
  { total: 10, receipt: "r" }
]

const workersOf = (ledger: Ledger, Book: Book, send: Effect.Effect<void, string> = Effect.void) => {
  const Open = Invoice.task("Open", ({ store, to }) => Effect.as(store.set("coupon", "spring"), to.Book())).undo(
    () => Effect.void
  )
  const invoice = Invoice.implement({ Open, Book, Send: ({ to }) => Effect.as(send, to.Sent()) })
  return Layer.provide(Durable.layer(invoice, abruptly), ledger.layer)
}

const start = Effect.andThen(Durable.start(Invoice, undefined, { id: "i" }), Effect.sleep(2000))
const later = Effect.delay(Durable.get(Invoice, "i"), "15 seconds")
const outcomeOf = (ledger: Ledger) => Effect.map(later, ({ status, store }) => [status, store, ledger.booked])

/** Returns an Effect that does `first` at its first execution, and nothing afterwards. */
const firstTime = <E>(first: Effect.Effect<void, E>) => {
  let calls = 0
  return Effect.suspend(() => (calls++ === 0 ? first : Effect.void))
}

it.live.each(mishaps)("a step that restarts after its commit and %s makes its store changes once", (mishap) =>
  playInvoice(function* (world) {
    const [ledger, hang] = [new Ledger(), firstTime(Effect.never)]
    const Book = Invoice.task("Book", (context) => Effect.tap(sell(context), hang))
    yield* Effect.andThen(start, yield* bootUntil(mishap, world, workersOf(ledger, Book)))
    expect([yield* outcomeOf(ledger), world.warnings]).toEqual([["done", changed, ["sale"]], []])
  })
)

it.live.each([
  ["is caught", (failing: ReturnType<typeof failingOnce>) => failing.catch(({ to }) => to.Send()), untouched, []],
  ["is retried", (failing: ReturnType<typeof failingOnce>) => failing.retry(everySecond(1)), changed, ["sale"]]
] as const)("a transaction whose failure %s leaves no trace in the store", ([, handle, store, booked]) =>
  playInvoice(function* () {
    const ledger = new Ledger()
    yield* Effect.andThen(boot(workersOf(ledger, handle(failingOnce()))), start)
    expect(yield* outcomeOf(ledger)).toEqual(["done", store, booked])
  })
)

const failingOnce = () => {
  const fail = firstTime(Effect.fail("declined"))
  return Invoice.task("Book", sellBy(Effect.andThen(sale, fail)))
}

/** Breaks the connection at the step's next commits, rather than at those that prepare the table. */
const breakingCommits = (ledger: Ledger, when: "before" | "after", times: number) =>
  Invoice.task(
    "Book",
    sellBy(
      Effect.andThen(
        Effect.sync(() => ledger.break(when, /^COMMIT/, times)),
        sale
      )
    )
  )

it.live.each([1, 3])("a step succeeds although the answers to %i of its commits are lost", (times) =>
  playInvoice(function* () {
    const ledger = new Ledger()
    yield* Effect.andThen(boot(workersOf(ledger, breakingCommits(ledger, "after", times))), start)
    expect(yield* outcomeOf(ledger)).toEqual(["done", changed, ["sale"]])
  })
)

it.live("a step fails, instead of trying for ever, if the answer to every commit is lost", () =>
  playInvoice(function* () {
    const ledger = new Ledger()
    yield* Effect.andThen(boot(workersOf(ledger, breakingCommits(ledger, "after", 100))), start)
    expect([(yield* later).status, ledger.booked]).toEqual(["blocked", ["sale"]])
  })
)

it.live("a step fails, and changes nothing, if its commit never reaches the database", () =>
  playInvoice(function* () {
    const ledger = new Ledger()
    yield* Effect.andThen(boot(workersOf(ledger, breakingCommits(ledger, "before", 1))), start)
    expect(yield* outcomeOf(ledger)).toEqual(["blocked", untouched, []])
  })
)

it.live("a step is not called again if the database fails to store its result", () =>
  playInvoice(function* () {
    const ledger = new Ledger()
    ledger.break("before", /^insert into sluice_once/)
    yield* Effect.andThen(boot(workersOf(ledger, Invoice.task("Book", sell))), start)
    expect(yield* outcomeOf(ledger)).toEqual(["blocked", untouched, []])
  })
)

it.live.each([
  ["an async function", (calls: Array<string>) => async () => void calls.push("called"), []],
  [
    "a function that returns a Promise",
    (calls: Array<string>) => () => Promise.reject(calls.push("called")),
    ["called"]
  ]
] as const)("%s fails the step, because its queries would be outside the transaction", ([, functionOf, expected]) =>
  playInvoice(function* () {
    const calls: Array<string> = []
    const Book = Invoice.task("Book", Durable.once(untyped<typeof sell>(functionOf(calls))))
    yield* Effect.andThen(boot(workersOf(new Ledger(), Book)), start)
    expect([(yield* later).reason, calls]).toEqual([
      expect.stringContaining("a function that returns a Promise"),
      expected
    ])
  })
)

it.live.each([0, 5])("a step that an operator retries adds to a total of %i, and does not overwrite it", (total) =>
  playInvoice(function* () {
    const ledger = new Ledger()
    const outage = firstTime(Effect.fail("down"))
    let visits = 0
    const Book = Invoice.task("Book", (context) =>
      Effect.andThen(context.store.set("total", visits++ === 0 ? 0 : total), Effect.tap(sell(context), outage))
    )
    yield* Effect.andThen(boot(workersOf(ledger, Book)), start)
    yield* Durable.retry(Invoice, "i")
    expect([yield* outcomeOf(ledger), visits]).toEqual([["done", { ...changed, total: total + 10 }, ["sale"]], 2])
  })
)

it.live.each(mishaps)("a signal handler's update survives %s that makes the step replay its result", (mishap) =>
  playInvoice(function* (world) {
    const [ledger, hang] = [new Ledger(), firstTime(Effect.never)]
    const Book = Invoice.task("Book", (context) => Effect.tap(sell(context), hang)).on({
      Tip: ({ signal, stay, store }) =>
        Effect.as(
          store.update("total", (total) => total + signal),
          stay()
        )
    })
    const restart = yield* bootUntil(mishap, world, workersOf(ledger, Book))
    yield* Effect.all([start, Invoice.signal("i", "Tip", 3), Effect.sleep(2000), restart])
    expect(yield* outcomeOf(ledger)).toEqual(["done", { ...changed, total: 13 }, ["sale"]])
  })
)

const undoneBy = (undo: (context: Pick<Booking, "store">) => Effect.Effect<unknown, unknown, SqlClient.SqlClient>) =>
  Invoice.task("Book", ({ to }) => to.Send()).undo(undo, { retry: everySecond(1) })

it.live.each(["before", "after"] as const)(
  "a compensation changes the database and the store once if its connection breaks %s the commit",
  (when) =>
    playInvoice(function* () {
      const ledger = new Ledger()
      const breaking = firstTime(Effect.sync(() => ledger.break(when, /^COMMIT/)))
      const Book = undoneBy((context) =>
        Effect.andThen(Durable.once(() => Effect.andThen(breaking, sale))(context), change(context))
      )
      yield* Effect.andThen(boot(workersOf(ledger, Book, Effect.fail("down"))), start)
      yield* Durable.cancel(Invoice, "i")
      expect(yield* outcomeOf(ledger)).toEqual(["cancelled", changed, ["sale"]])
    })
)

it.live("a compensation that returns an Effect without running it commits nothing, and stays in `toUndo`", () =>
  playInvoice(function* () {
    const ledger = new Ledger()
    const Book = undoneBy(Durable.once(() => untyped<Effect.Effect<void>>(Effect.as(sale, book("x")))))
    yield* Effect.andThen(boot(workersOf(ledger, Book, Effect.fail("down"))), start)
    yield* Durable.cancel(Invoice, "i")
    const { status } = yield* later
    expect([status, ledger.booked, (yield* Durable.toUndo(Invoice, "i")).length]).toEqual(["failed", [], 1])
  })
)

type Found = Effect.Success<ReturnType<Durable.Journal["find"]>>
type Answer = (run: NonNullable<Found>) => Effect.Effect<Found, Durable.JournalUnavailable>

/** The worker's journal gives `answer` when the transaction first asks whether its step is still current. */
const workersAsking = (journal: Durable.Journal, ledger: Ledger, Book: Book, answer: Answer) => {
  let hasAnswered = false
  const find: Durable.Journal["find"] = (...args) =>
    Effect.flatMap(journal.find(...args), (run) => {
      if (hasAnswered || ledger.booked.length === 0) return Effect.succeed(run)
      hasAnswered = true
      return answer(run!)
    })
  return Layer.provide(workersOf(ledger, Book), Layer.succeed(Durable.Journal, { ...journal, find }))
}

it.live.each<[string, Answer, ReadonlyArray<string>]>([
  ["is still current", Effect.succeed, ["sale"]],
  ["has been left", (run) => Effect.succeed({ ...run, visit: { ...run.visit, seq: run.visit.seq + 1 } }), []],
  ["has been parked by another process", (run) => Effect.succeed({ ...run, status: "waiting" }), []],
  ["is being undone by another process", (run) => Effect.succeed({ ...run, status: "undoing" }), []]
])("a transaction commits only in a current step: the journal says that the step %s", ([, answer, booked]) =>
  playInvoice(function* ({ memory }) {
    const ledger = new Ledger()
    const Book = Invoice.task("Book", (context) =>
      Effect.tap(Effect.exit(sell(context)), Effect.never).pipe(Effect.flatten)
    )
    yield* Effect.andThen(boot(workersAsking(connectTo(memory), ledger, Book, answer)), start)
    expect(yield* outcomeOf(ledger)).toEqual(["running", untouched, booked])
  })
)

/** The pause before the next transaction is random, and passes in real time. */
const withoutPause = Effect.provideService(Random.Random, { nextIntUnsafe: () => 0, nextDoubleUnsafe: () => 0 })

it.live("a transaction that is repeated because the journal was down counts once, for the store and a timeout", () =>
  playInvoice(function* ({ memory }) {
    const ledger = new Ledger()
    const slowly = sellBy(Effect.delay(sale, 3000))
    const Book = Invoice.task("Book", (context) => withoutPause(slowly(context))).timeout(5000)
    const outage = () => Effect.fail(new Durable.JournalUnavailable({ reason: "down" }))
    yield* Effect.andThen(boot(workersAsking(connectTo(memory), ledger, Book, outage)), start)
    expect(yield* outcomeOf(ledger)).toEqual(["done", changed, ["sale"]])
  })
)

const tip = ({ signal, stay, store }: Workflow.SignalContext<typeof Invoice, "Book", "Tip">) =>
  Effect.as(
    store.update("total", (total) => total + signal),
    stay()
  )

it.live.each(["nothing", ...mishaps] as const)(
  "a signal handler's update counts once if it comes between a lost commit and the replay, after %s",
  (mishap) =>
    playInvoice(function* (world) {
      const [ledger, hang] = [new Ledger(), firstTime(Effect.sleep(6000))]
      // The commit takes effect, but neither its answer nor the next query arrives.
      const breaking = firstTime(Effect.sync(() => ledger.break("after", /^COMMIT|^select .* in \(\?\)$/, 2)))
      const lost = sellBy(Effect.tap(sale, breaking))
      const Book = Invoice.task("Book", (context) => Effect.tapError(lost(context), () => hang))
        .retry(everySecond(1))
        .on({ Tip: tip })
      const restart = yield* bootUntil(mishap === "nothing" ? "a kill" : mishap, world, workersOf(ledger, Book))
      yield* Effect.all([start, Invoice.signal("i", "Tip", 3), Effect.sleep(2000)])
      if (mishap !== "nothing") yield* restart
      expect(yield* outcomeOf(ledger)).toEqual(["done", { ...changed, total: 13 }, ["sale"]])
    })
)
