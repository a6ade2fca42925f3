/**
 * Every signal sent to a durable run is handled, rejected or recorded as left over, and the sender or an operator can
 * see which.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Latch, Layer, Logger, Option, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Journal } from "../../../src/durable/journal/Journal.ts"
import { isLong } from "../../support/long.ts"
import { newRun } from "../journal/journal.ts"
import { memoryJournal, sqliteJournal, storedJournal } from "../kinds.ts"
import { postgresJournal, serverOfTests, until } from "../postgres.ts"

const server = serverOfTests()

class Payment extends Workflow.durable("Payment", { timeout: Infinity })
  .signal("Settled", Schema.Int, { reply: Schema.Int })
  .signal("Close")
  .state("Create", Schema.Void, ["Pending"])
  .state("Pending", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Create") {}

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Paid", Schema.Int)
  .signal("Expire")
  .state("Reserve", Schema.Void, ["Await"])
  .state("Await", Schema.Void, ["Ship", "Expired"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped")
  .exit("Expired", Schema.Void, { rollback: true })
  .failure(CompensationFailed)
  .start("Reserve") {}

class Sale extends Workflow.durable("Sale", { timeout: Infinity })
  .signal("Paid")
  .signal("Confirmed", Schema.Void, { reply: Schema.String })
  .store({ paid: Schema.Int })
  .state("Reserve", Schema.Void, ["Await"])
  .state("Await", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped")
  .failure(Schema.Union([CompensationFailed, Schema.Literal("no courier")]))
  .start("Reserve") {}

class Loan extends Workflow.durable("Loan", { timeout: Infinity })
  .signal("Paid", Schema.Literals(["Book", "Both", "Seal"]))
  .state("Await", Schema.Void, ["Book", "Both", "Seal"])
  .state("Book", Schema.Void, ["Mail"])
  .state("Both", Schema.Void, ["Done"])
  .state("Seal", Schema.Void, ["Done"], { final: true })
  .state("Mail", Schema.Void, ["Done"])
  .exit("Done")
  .failure(Schema.Union([CompensationFailed, Schema.Literal("no mail")]))
  .start("Await") {}

class Payout extends Workflow.durable("Payout", { timeout: Infinity })
  .signal("Approval", Schema.String)
  .state("Reserve", Schema.Void, ["Approve"])
  .state("Approve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .failure(Schema.Union([CompensationFailed, Schema.Literal("no bank")]))
  .start("Reserve") {}

const isBlocked = ({ status }: { readonly status: string }): boolean => status === "blocked"
const isWaiting = ({ status }: { readonly status: string }): boolean => status === "waiting"

/** Checks that a run still waits in step `seq`, and has no signal left to handle. */
const expectIgnored = Effect.fnUntraced(function* (workflow: string, id: string, seq: number) {
  const journal = yield* Durable.Journal
  const { key } = (yield* journal.find(workflow, id))!
  expect(yield* journal.inbox([key])).toEqual([])
  expect(yield* journal.find(workflow, id)).toMatchObject({ status: "waiting", visit: { seq } })
})

describe.each([
  ["memory", memoryJournal],
  ["browser storage", storedJournal],
  ["SQLite", sqliteJournal],
  ["PostgreSQL", postgresJournal(() => server().url)]
])("signals and requests (journal: %s)", (kind, journal) => {
  /** Runs a test in a worker with a new journal. `warnings` collects the worker's warnings. */
  const inProcess = <A, E, R, Failure>(
    layer: Layer.Layer<A, E, Journal>,
    test: (warnings: ReadonlyArray<string>) => Effect.Effect<void, Failure, R>
  ) =>
    Effect.gen(function* () {
      const warnings: Array<string> = []
      const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
      const below = Layer.merge(Layer.effect(Durable.Journal, yield* journal), Logger.layer([logger]))
      yield* Effect.provide(test(warnings), Layer.provideMerge(layer, below))
    }).pipe(Effect.scoped)

  // Once the run accepts the request, further copies get the same reply and are not handled again.
  it.live("a sender can reuse the id of a request that the run rejected with `NotWaiting`", () => {
    const [creating, created] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
    let balance = 0
    const payment = Payment.implement({
      Create: ({ to }) => Effect.as(Effect.andThen(creating.open, created.await), to.Pending()),
      Pending: Payment.wait("Pending", {
        Settled: ({ signal, stay }) => {
          balance += signal
          return stay(balance)
        },
        Close: ({ to }) => to.Closed()
      })
    })
    const webhook = Durable.signal(Payment, "p", { signal: "Settled", payload: 100, id: "event-1" }).pipe(
      Effect.catchTag("NotWaiting", () => Effect.succeed("refused"))
    )
    return inProcess(Durable.layer(payment), () =>
      Effect.gen(function* () {
        yield* Durable.start(Payment, undefined, { id: "p" })
        yield* creating.await
        expect([yield* webhook, yield* webhook]).toEqual(["refused", "refused"])
        yield* created.open
        yield* until(Durable.get(Payment, "p"), isWaiting)
        expect(yield* Effect.all([webhook, webhook, webhook], { concurrency: 3 })).toEqual([100, 100, 100])
        yield* Payment.signal("p", "Close")
        yield* Durable.wait(Payment, "p")
        expect([yield* webhook, balance]).toEqual([100, 100])
      })
    )
  })

  // The handler may already have had a side effect, so a second request with the same id is rejected.
  // A request is a signal that expects a reply. Reading the idempotency key counts as a possible side effect.
  it.live("a resent request is rejected if its handler failed the first time and may have had a side effect", () => {
    const keys = new Set<string>()
    let isDown = true
    const payment = Payment.implement({
      Create: ({ to }) => to.Pending(),
      Pending: Payment.wait("Pending", {
        Settled: ({ run, signal, stay }) => {
          keys.add(run.idempotencyKey)
          if (!isDown) return stay(signal)
          isDown = false
          return Effect.die("The bank has paid, and its answer is lost")
        },
        Close: ({ to }) => to.Closed()
      })
    })
    const webhook = Durable.signal(Payment, "p", { signal: "Settled", payload: 100, id: "event-1" }).pipe(
      Effect.catchTag("NotWaiting", () => Effect.succeed("refused"))
    )
    return inProcess(Durable.layer(payment), (warnings) =>
      Effect.gen(function* () {
        yield* Durable.start(Payment, undefined, { id: "p" })
        yield* until(Durable.get(Payment, "p"), isWaiting)
        expect(yield* webhook).toBe("refused")
        yield* Durable.retry(Payment, "p")
        yield* until(Durable.get(Payment, "p"), isWaiting)
        expect([yield* webhook, keys.size]).toEqual(["refused", 1])
        expect(warnings).toEqual([
          expect.stringContaining(
            "Request 'Settled' to run 'p' of workflow 'Payment' was rejected because its `id` was already used"
          )
        ])
        expect(yield* Durable.signal(Payment, "p", { signal: "Settled", payload: 100, id: "event-2" })).toBe(100)
      })
    )
  })

  it.live.each([
    {
      name: "during a rollback",
      first: { signal: "Expire", payload: undefined },
      isCancelled: false,
      status: "undone"
    },
    { name: "in the last step", first: { signal: "Paid", payload: 1 }, isCancelled: false, status: "done" },
    { name: "before a cancellation", first: { signal: "Paid", payload: 1 }, isCancelled: true, status: "cancelled" }
  ] as const)(
    "an ended run lists its unhandled signals in `leftOver` (signal arrives: $name)",
    ({ first, isCancelled, status }) => {
      const [begun, ended] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
      const slow = Effect.andThen(begun.open, ended.await)
      const order = Order.implement({
        Reserve: Order.task("Reserve", ({ to }) => to.Await()).undo(() => slow),
        Await: Order.wait("Await", { Paid: ({ to }) => to.Ship(), Expire: ({ to }) => to.Expired() }),
        Ship: ({ to }) => Effect.as(slow, to.Shipped())
      })
      return inProcess(Durable.layer(order), (warnings) =>
        Effect.gen(function* () {
          yield* Durable.start(Order, undefined, { id: "o" })
          yield* Durable.signal(Order, "o", first)
          yield* begun.await
          yield* Order.signal("o", "Paid", 4711)
          expect((yield* Durable.get(Order, "o")).leftOver).toBeUndefined()
          if (isCancelled) yield* Durable.cancel(Order, "o")
          yield* ended.open
          yield* until(Effect.succeed(warnings), ({ length }) => length > 0)
          expect(yield* Durable.get(Order, "o")).toMatchObject({
            status,
            leftOver: [{ signal: "Paid", payload: 4711 }]
          })
          expect(warnings).toEqual([
            expect.stringMatching(/^Run 'o' of workflow 'Order' .* 1 signal left over: 'Paid'/)
          ])
        })
      )
    }
  )

  it.live(
    "cancelling a blocked run lists its unhandled signals in the `leftOver` field that `Durable.get` returns",
    () => {
      const order = Order.implement({
        Reserve: ({ to }) => to.Await(),
        Await: Order.wait("Await", { Paid: ({ to }) => to.Ship(), Expire: ({ to }) => to.Expired() }),
        Ship: ({ to }) => to.Shipped()
      })
      return inProcess(Durable.layer(order), (warnings) =>
        Effect.gen(function* () {
          const stored = yield* Durable.Journal
          yield* stored.create(newRun("o", { place: "Removed", wakeAt: 0 }))
          yield* Order.signal("o", "Paid", 4711)
          yield* until(Durable.get(Order, "o"), ({ status }) => status === "blocked")
          yield* Durable.cancel(Order, "o", { compensate: false })
          yield* until(Effect.succeed(warnings), (lines) => lines.some((line) => line.includes("left over")))
          expect(yield* Durable.get(Order, "o")).toMatchObject({ status: "cancelled", leftOver: [{ payload: 4711 }] })
        })
      )
    }
  )

  it.live("a run lists the signals that it has consumed without handling them, but none that a join has used", () => {
    const noBank = () => Effect.fail("no bank" as const)
    const payout = Payout.implement({
      Reserve: Payout.split("Reserve", { ada: Workflow.signal("Approval", ({ signal }) => signal === "ada") }).join(
        Join.all,
        ({ to }) => to.Approve()
      ),
      Approve: Payout.split("Approve", { anyone: Workflow.signal("Approval") })
        .join(Join.all, noBank)
        .catch(({ to }) => to.Pay()),
      Pay: Payout.task("Pay", () => Effect.never)
        .on({ Approval: noBank })
        .catch(({ to }) => to.Done())
    })
    return inProcess(Durable.layer(payout), () =>
      Effect.gen(function* () {
        yield* Durable.start(Payout, undefined, { id: "p" })
        for (const name of ["eve", "ada", "bob", "cyd"]) yield* Payout.signal("p", "Approval", name)
        yield* Durable.wait(Payout, "p")
        expect((yield* Durable.get(Payout, "p")).leftOver).toMatchObject([
          { payload: "eve", reason: "unaccepted" },
          { payload: "bob", reason: "unjoined" },
          { payload: "cyd", reason: "failed" }
        ])
      })
    )
  })

  const approvals = [
    { failing: "Pay", retry: { visit: 1 }, isTaken: true },
    { failing: "the join", retry: { visit: 1 }, isTaken: true },
    { failing: "Pay", retry: { from: { Approve: undefined } }, isTaken: false }
  ] as const

  // The signals are resent with the same ids. After a retry with `from`, each one is ignored.
  it.live.each(kind === "memory" || isLong ? approvals : approvals.slice(0, 1))(
    "a retried run's branches accept resent signals, except after a retry with the `from` option (failing step and retry options: $failing, $retry)",
    ({ failing, isTaken, retry }) => {
      let attempts = 0
      const attempt = (where: typeof failing) =>
        where === failing && attempts++ === 0 ? Effect.fail("no bank" as const) : Effect.void
      const directors = ["ann", "bob"]
      const payout = Payout.implement({
        Reserve: Payout.task("Reserve", ({ to }) => to.Approve()).undo(() => Effect.void),
        Approve: Payout.forEach(
          "Approve",
          () => directors,
          Workflow.signal("Approval", ({ item, signal }) => signal === item)
        ).join(Join.all, ({ to }) => Effect.as(attempt("the join"), to.Pay())),
        Pay: ({ to }) => Effect.as(attempt("Pay"), to.Done())
      })
      // The run parks between the two signals.
      const webhooks = Effect.forEach(directors, (id) =>
        Effect.andThen(
          until(Durable.get(Payout, "p"), isWaiting),
          Durable.signal(Payout, "p", { signal: "Approval", payload: id, id })
        )
      )
      return inProcess(Durable.layer(payout), (warnings) =>
        Effect.gen(function* () {
          yield* Effect.andThen(Durable.start(Payout, undefined, { id: "p" }), webhooks)
          yield* until(Durable.get(Payout, "p"), isBlocked)
          yield* Effect.andThen(Durable.retry(Payout, "p", { ...retry, repeat: true }), webhooks)
          yield* isTaken ? Durable.wait(Payout, "p") : expectIgnored("Payout", "p", 3)
          expect(warnings).toEqual([])
        })
      )
    }
  )

  const instalments = [
    { way: "Book", retry: { from: { Await: undefined } } },

    { way: "Both", retry: { from: { Await: undefined } } },
    { way: "Seal", retry: { from: { Await: undefined } } },
    { way: "Seal", retry: { visit: 0 } }
  ] as const

  // The side effect belongs to the step that follows the signal's handler.
  it.live.each(kind === "memory" || isLong ? instalments : instalments.slice(0, 1))(
    "resending a signal to a retried run does not duplicate the side effect that the signal triggered (next state and retry options: $way, $retry)",
    ({ retry, way }) => {
      const bank = new Set<string>()
      let mails = 0
      const book = (key: string) => Effect.sync(() => bank.add(key))
      const mail = Effect.suspend(() => (mails++ === 0 ? Effect.fail("no mail" as const) : Effect.void))
      const loan = Loan.implement({
        Await: Loan.wait("Await", { Paid: ({ signal, to }) => to[signal]() }),
        Book: ({ run, to }) => Effect.as(book(run.idempotencyKey), to.Mail()),
        Both: Loan.split("Both", { book: ({ run }) => Effect.asVoid(book(run.idempotencyKey)) }).join(
          Join.all,
          ({ to }) => Effect.as(mail, to.Done())
        ),
        Seal: ({ run, to }) => Effect.as(Effect.andThen(book(run.idempotencyKey), mail), to.Done()),
        Mail: ({ to }) => Effect.as(mail, to.Done())
      })
      const webhook = Durable.signal(Loan, "l", { signal: "Paid", payload: way, id: "event-1" })
      return inProcess(Durable.layer(loan), (warnings) =>
        Effect.gen(function* () {
          yield* Effect.andThen(Durable.start(Loan, undefined, { id: "l" }), webhook)
          const { seq } = yield* until(Durable.get(Loan, "l"), isBlocked)
          yield* Durable.retry(Loan, "l", { ...retry, repeat: true })
          yield* Effect.andThen(until(Durable.get(Loan, "l"), isWaiting), webhook)

          yield* expectIgnored("Loan", "l", seq + 1)
          expect([bank.size, warnings]).toEqual([1, []])
        })
      )
    }
  )

  const failedBookings = ["throws", "had failed in place before", "fails in place again"] as const

  // The `from` option sends the run back to the state that waits for the signal.
  // The step performs its side effect, but dies before it finishes.
  it.live.each(kind === "memory" || isLong ? failedBookings : failedBookings.slice(0, 1))(
    "resending a signal to a retried run does not trigger a step again if it may have already taken effect (what happened to the step: %s)",
    (how) => {
      const bank = new Set<string>()

      // The attempt in which the task pays. All other attempts fail before they read their idempotency key.
      const booking = how === "had failed in place before" ? 2 : 1
      let attempts = 0
      let isMended = false
      const loan = Loan.implement({
        Await: Loan.wait("Await", { Paid: ({ signal, to }) => to[signal]() }),
        Book: ({ run, to }) => {
          if (isMended || ++attempts === booking) bank.add(run.idempotencyKey)
          if (isMended) return Effect.succeed(to.Mail())
          return Effect.die("The answer of the bank is lost")
        },
        Both: ({ to }) => to.Done(),
        Seal: ({ to }) => to.Done(),
        Mail: ({ to }) => to.Done()
      })
      const webhook = Durable.signal(Loan, "l", { signal: "Paid", payload: "Book", id: "event-1" })
      const end = until(Durable.get(Loan, "l"), isBlocked)
      return inProcess(Durable.layer(loan), (warnings) =>
        Effect.gen(function* () {
          yield* Effect.andThen(Durable.start(Loan, undefined, { id: "l" }), webhook)
          yield* end
          if (how.includes("in place")) yield* Effect.andThen(Durable.retry(Loan, "l"), end)
          isMended = true
          yield* Durable.retry(Loan, "l", { from: { Await: undefined }, repeat: true })
          yield* Effect.andThen(until(Durable.get(Loan, "l"), isWaiting), webhook)
          yield* expectIgnored("Loan", "l", 2)
          expect([bank.size, warnings]).toEqual([1, []])
        })
      )
    }
  )

  describe.each(["Paid", "Confirmed"] as const)("resending signals after a retry (signal: %s)", (signal) => {
    const cases = [
      { handler: "sets", retry: { visit: 1 }, isTaken: true, captured: 0 },
      { handler: "sets", retry: { from: { Reserve: undefined } }, isTaken: false, captured: 0 },
      { handler: "captures", retry: { from: { Await: undefined } }, isTaken: false, captured: 1 },
      { handler: "updates", retry: { from: { Await: undefined } }, isTaken: false, captured: 0 },
      { handler: "updates", retry: { visit: 1 }, isTaken: true, captured: 0 }
    ] as const

    // Both copies of the signal have the same id.
    it.live.each(kind === "memory" || isLong ? cases : cases.slice(0, 1))(
      "a signal takes effect once when it is sent both before and after the retry (handler and retry options: $handler, $retry)",
      ({ captured, handler, isTaken, retry }) => {
        const bank = new Set<string>()
        let shipments = 0
        const pay = ({ run, store }: Pick<Workflow.SignalContext<typeof Sale, "Await", "Paid">, "run" | "store">) => {
          if (handler === "captures") bank.add(run.idempotencyKey)
          if (handler !== "updates") return store.set("paid", 1)
          return Effect.flatMap(store.getOption("paid"), (paid) =>
            store.set("paid", Option.getOrElse(paid, () => 0) + 1)
          )
        }
        const waiting = Sale.wait("Await", {
          Paid: (context) => Effect.as(pay(context), context.to.Ship()),
          Confirmed: (context) => Effect.as(pay(context), context.to.Ship().reply("thanks"))
        })
        const sale = Sale.implement({
          Reserve: ({ to }) => to.Await(),
          Await: waiting,
          Ship: ({ to }) => (shipments++ === 0 ? Effect.fail("no courier" as const) : Effect.succeed(to.Shipped()))
        })
        const webhook = Durable.signal(Sale, "s", { signal, payload: undefined, id: "event-1" })
        return inProcess(Durable.layer(sale), (warnings) =>
          Effect.gen(function* () {
            yield* Durable.start(Sale, undefined, { id: "s" })
            yield* Effect.andThen(until(Durable.get(Sale, "s"), isWaiting), webhook)
            yield* until(Durable.get(Sale, "s"), isBlocked)
            yield* Durable.retry(Sale, "s", { ...retry, repeat: true })
            const { seq } = yield* Effect.tap(until(Durable.get(Sale, "s"), isWaiting), webhook)
            if (isTaken) yield* Effect.andThen(Durable.wait(Sale, "s"), webhook)
            else yield* expectIgnored("Sale", "s", seq)
            const { leftOver, status, store } = yield* Durable.get(Sale, "s")
            expect([status, store.paid, bank.size, leftOver]).toEqual([
              isTaken ? "done" : "waiting",
              1,
              captured,
              undefined
            ])
            expect(warnings).toEqual([])
          })
        )
      }
    )
  })
})
