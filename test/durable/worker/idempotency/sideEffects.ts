import { assert, describe, it } from "@effect/vitest"
import { DateTime, Effect, Exit, Latch, Layer, Schedule, Schema, Scope } from "effect"
import { CompensationFailed, Join, NotWaiting, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { CatchContext, RunInfo } from "sluice/types"
import type { Journal, Part } from "../../../../src/durable/journal/Journal.ts"
import type { JournalKind, Open } from "../../kinds.ts"
import { until } from "../../until.ts"

export class Busy extends Schema.TaggedError<Busy>()("Busy", { cause: Schema.optional(Schema.Unknown) }) {}

/** A bank that remembers idempotency keys: it pays once for each, and never again for one that was refunded. */
class Bank {
  readonly keys = new Map<string, "paid" | "refunded">()

  readonly pay = (key: string) =>
    Effect.sync(() => {
      if (!this.keys.has(key)) this.keys.set(key, "paid")
      return key
    })

  readonly refund = (key: string) => Effect.sync(() => void this.keys.set(key, "refunded"))

  get paid(): number {
    return [...this.keys.values()].filter((state) => state === "paid").length
  }

  get refunded(): number {
    return this.keys.size - this.paid
  }
}

class Payment extends Workflow.durable("Payment", { timeout: Infinity })
  .failure(Schema.Union([Busy, CompensationFailed]))
  .signal("Confirmed", Schema.Void)
  .state("Charge", Schema.Int, ["Confirm"])
  .state("Confirm", Schema.String, ["Paid"])
  .exit("Paid", Schema.String)
  .start("Charge") {}

/**
 * An odd amount is paid immediately, while an even amount waits for confirmation.
 */
const payment = (bank: Bank) =>
  Durable.layer(
    Payment.implement({
      Charge: Payment.task("Charge", ({ payload, run, to }) => {
        const paid = Effect.map(bank.pay(run.idempotencyKey), to.Confirm)
        return payload % 2 === 1 ? paid : Effect.delay(paid, 1)
      }).undo(({ run }) => bank.refund(run.workKey), { grace: 0 }),
      Confirm: Payment.wait("Confirm", { Confirmed: ({ payload, to }) => to.Paid(payload) }).after(
        ({ input }) => (input % 2 === 1 ? 0 : "1 hour"),
        ({ payload, to }) => to.Paid(payload)
      )
    }),
    { shutdownTimeout: 0 }
  )

export const Failure = Schema.Union([Busy, CompensationFailed])

class Deposit extends Workflow.durable("Deposit", { timeout: Infinity })
  .failure(Failure)
  .state("Pay", Schema.Int, ["Held"])
  .exit("Held", Schema.String)
  .start("Pay") {}

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Failure)
  .signal("Approved", Schema.Void)
  .signal("Released", Schema.Void)
  .signal("Claim", Schema.Void, { reply: Schema.String })
  .state("Pay", Schema.Int, ["Ship"])
  .state("Ship", Schema.String, ["Shipped"])
  .exit("Shipped", Schema.String)
  .start("Pay") {}

class Renamed extends Workflow.durable("Order", { version: 2, timeout: Infinity })
  .failure(Failure)
  .signal("Approved", Schema.Void)
  .signal("Released", Schema.Void)
  .signal("Claim", Schema.Void, { reply: Schema.String })
  .state("TakePayment", Schema.Int, ["Ship"])
  .state("Ship", Schema.String, ["Shipped"])
  .exit("Shipped", Schema.String)
  .start("TakePayment") {}

const deposit = Durable.layer(
  Deposit.implement({
    Pay: Workflow.call(Payment, ({ payload }) => payload, { Paid: ({ result, to }) => to.Held(result) })
  })
)
const Pay = Order.task(
  "Pay",
  Workflow.call(Payment, ({ payload }) => payload, { Paid: ({ result, to }) => to.Ship(result) })
)
const Ship = Order.task("Ship", ({ payload, to }) => to.Shipped(payload))
export const id = "c-1"

/** Starts a simulated process on a journal. Returns its services and an Effect that stops it. */
const begin = <A, E>(open: Open, layer: Layer.Layer<A, E, Durable.Journal>) =>
  Effect.gen(function* () {
    const scope = yield* Scope.make()
    const services = yield* Layer.buildWithScope(Layer.provideMerge(layer, Layer.effect(Durable.Journal, open)), scope)
    return { services, end: Scope.close(scope, Exit.void) }
  })

/** Runs `use` while a simulated process is working on the journal. */
const during = <P, F, A, E, R>(open: Open, layer: Layer.Layer<P, F, Durable.Journal>, use: Effect.Effect<A, E, R>) =>
  Effect.acquireUseRelease(
    begin(open, layer),
    ({ services }) => Effect.provide(use, services),
    ({ end }) => end
  )

/** Opens a journal with some of its methods overridden. */
const changed = (open: Open, change: (journal: typeof Journal.Service) => Partial<typeof Journal.Service>): Open =>
  Effect.map(open, (journal) => ({ ...journal, ...change(journal) }))

/** Returns a journal, and an Effect that waits until the journal has written a part of the given kind. */
const keeping = (open: Open, kind: Part["kind"]) => {
  const kept = Latch.makeUnsafe()
  const writing = changed(open, ({ commit }) => ({
    commit: (change) =>
      Effect.tap(commit(change), () => (change.parts?.some((part) => part.kind === kind) ? kept.open : Effect.void))
  }))
  return { open: writing, isKept: Effect.timeout(kept.await, "1 minute") }
}

/** Options that simulate a crash: the process stops without waiting for its runs. */
const dies = { shutdownTimeout: 0 }

const isWaiting = until(Durable.get(Order, id), ({ status }) => status === "waiting")

/** Starts an order, cancels it once a failure has blocked it, and returns its final status. */
const blockAndCancel = Effect.fnUntraced(function* (input: number, id: string) {
  yield* Durable.start(Order, input, { id })
  yield* until(Durable.get(Order, id), ({ status }) => status === "blocked")
  yield* Effect.andThen(Durable.cancel(Order, id), Effect.exit(Durable.wait(Order, id)))
  return (yield* Durable.get(Order, id)).status
})

export const describeSideEffects = (name: string, make: JournalKind) =>
  describe(`durable runs (journal: ${name})`, () => {
    it.live("two parent workflows with the same run id each get their own child run", () =>
      Effect.gen(function* () {
        const bank = new Bank()
        const order = Order.implement({
          Pay,
          Ship: ({ payload, to }) => (payload === "" ? Effect.succeed(to.Shipped("")) : Effect.fail(new Busy()))
        })
        const { end, services } = yield* begin(
          yield* make,
          Layer.merge(deposit, Durable.layer(order)).pipe(Layer.provideMerge(payment(bank)))
        )
        const { payload: depositKey } = yield* Effect.provide(Deposit.run(1, { id }), services)
        yield* Effect.provide(blockAndCancel(1, id), services)
        yield* end
        assert.deepStrictEqual([bank.paid, bank.refunded, bank.keys.get(depositKey)], [1, 1, "paid"])
      }).pipe(Effect.scoped)
    )

    it.live("a task gets a new idempotency key after its failed attempt is undone", () =>
      Effect.gen(function* () {
        const bank = new Bank()
        let tries = 0
        const order = Order.implement({
          Pay: Order.task("Pay", ({ run, to }) =>
            Effect.flatMap(bank.pay(run.idempotencyKey), (key) =>
              tries++ === 0 ? Effect.fail(new Busy()) : Effect.succeed(to.Ship(key))
            )
          )
            .undo(({ run }) => bank.refund(run.workKey), { grace: 0 })
            .retry({ times: 1, delay: 0 }),
          Ship
        })
        const { end, services } = yield* begin(yield* make, Durable.layer(order))
        const { payload } = yield* Effect.provide(Order.run(1, { id }), services)
        yield* end
        assert.deepStrictEqual([bank.keys.get(payload), bank.paid, bank.refunded], ["paid", 1, 1])
      }).pipe(Effect.scoped)
    )

    // The `name` option identifies the items.
    it.live("a restarted `forEach` keeps its list, and does not repeat a completed item", () =>
      Effect.gen(function* () {
        const { isKept, open } = keeping(yield* make, "item")
        const paid: Array<string> = []
        // The name has a NUL, which PostgreSQL cannot store, followed by half of a surrogate pair.
        const bob = "bob\0\ud83d"
        const people = [bob, "carl"]
        const order = (last: (name: string) => Effect.Effect<string>) =>
          Order.implement({
            Pay: Order.forEach(
              "Pay",
              () => [...people].sort(),
              ({ item }) => {
                paid.push(item)
                return item === "carl" ? last(item) : Effect.succeed(item)
              },
              { name: ({ item }) => item }
            )
              .journal(Schema.String)
              .join(Join.all, ({ results, to }) => to.Ship(results.join())),
            Ship
          })
        const before = Durable.layer(
          order(() => Effect.never),
          dies
        )
        yield* during(open, before, Effect.andThen(Durable.start(Order, 1, { id }), isKept))
        people.push("ada")
        const { payload } = yield* during(open, Durable.layer(order(Effect.succeed)), Durable.wait(Order, id))
        assert.deepStrictEqual([payload, paid], [[bob, "carl"].join(), [bob, "carl", "carl"]])
      }).pipe(Effect.scoped)
    )

    it.live(
      "a parent keeps waiting for the same child run after a deploy renames the state that started the child",
      () =>
        Effect.gen(function* () {
          const open = yield* make
          const bank = new Bank()
          const before = Durable.layer(Order.implement({ Pay, Ship }), { shutdownTimeout: 0 })
          const first = yield* begin(open, Layer.provideMerge(before, payment(bank)))
          yield* Effect.provide(Durable.start(Order, 2, { id }), first.services)
          const paying = until(Durable.list(Payment), ([run]) => run?.state === "Confirm" && run.status === "waiting")
          const [called] = yield* Effect.provide(paying, first.services)
          yield* first.end
          const renamed = Renamed.implement({
            TakePayment: Workflow.call(Payment, ({ payload }) => payload + 50, {
              Paid: ({ result, to }) => to.Ship(result)
            }),
            Ship: Renamed.task("Ship", ({ payload, to }) => to.Shipped(payload))
          })
          const migrations = [
            Durable.migrate(Order, Renamed, { states: { Pay: ({ payload, to }) => to.TakePayment(payload) } })
          ]
          const { end, services } = yield* begin(
            open,
            Layer.provideMerge(Durable.layer(renamed, { migrations }), payment(bank))
          )
          yield* Effect.gen(function* () {
            yield* Durable.signal(Payment, called!.id, { signal: "Confirmed", payload: undefined })
            assert.strictEqual((yield* Durable.wait(Renamed, id))._tag, "Shipped")
            assert.strictEqual((yield* Durable.list(Payment)).length, 1)
          }).pipe(Effect.provide(services))
          yield* end
          assert.deepStrictEqual([bank.paid, bank.refunded], [1, 0])
        }).pipe(Effect.scoped)
    )

    it.live("a buffered signal is delivered after a deploy adds a handler for it", () =>
      Effect.gen(function* () {
        const open = yield* make
        const { Approved, Released } = {
          Approved: Order.wait("Ship", { Approved: ({ payload, to }) => to.Shipped(payload) }),
          Released: Order.wait("Ship", { Released: ({ payload, to }) => to.Shipped(payload) })
        }
        const charge = Order.task("Pay", ({ to }) => to.Ship("paid"))
        const first = yield* begin(open, Durable.layer(Order.implement({ Pay: charge, Ship: Approved })))
        yield* Effect.gen(function* () {
          yield* Durable.start(Order, 1, { id })
          yield* until(Durable.get(Order, id), ({ status }) => status === "waiting")
          yield* Durable.signal(Order, id, { signal: "Released", payload: undefined })
        }).pipe(Effect.provide(first.services))
        yield* first.end
        const { end, services } = yield* begin(open, Durable.layer(Order.implement({ Pay: charge, Ship: Released })))
        const ended = Effect.timeoutOption(Durable.wait(Order, id), "30 seconds")
        assert.strictEqual((yield* Effect.provide(ended, services))._tag, "Some")
        yield* end
      }).pipe(Effect.scoped)
    )

    it.live("a waiting run gets an earlier deadline when a deploy adds a shorter timeout", () =>
      Effect.gen(function* () {
        const open = yield* make
        const charge = Order.task("Pay", ({ to }) => to.Ship("paid"))
        const waiting = Order.wait("Ship", { Approved: ({ payload, to }) => to.Shipped(payload) })
        const late = {
          StateTimeout: ({ to }: CatchContext<typeof Order, "Ship", unknown>) => to.Shipped("late")
        }
        const before = Order.implement({ Pay: charge, Ship: waiting.timeout("1 hour").catchTags(late) })
        const after = Order.implement({
          Pay: charge,
          Ship: waiting.timeout("1 minute").timeout("1 hour").catchTags(late)
        })
        const { wakeAt } = yield* during(
          open,
          Durable.layer(before),
          Effect.andThen(Durable.start(Order, 1, { id }), isWaiting)
        )
        const soon = DateTime.add(yield* DateTime.now, { seconds: 50 })
        // A woken run is due immediately until it waits again, so the check also needs a lower bound.
        const isSooner = until(Durable.get(Order, id), (run) =>
          DateTime.between(run.wakeAt ?? wakeAt!, {
            minimum: soon,
            maximum: DateTime.subtract(wakeAt!, { minutes: 30 })
          })
        )
        yield* during(open, Durable.layer(after), isSooner)
      }).pipe(Effect.scoped)
    )

    it.live("a function passed to `.guard` keeps waiting for a child workflow while the child waits for a signal", () =>
      Effect.gen(function* () {
        const bank = new Bank()
        const seen: Array<string> = []
        const guarded = Pay.guard((call) =>
          Effect.ensuring(
            Effect.andThen(
              Effect.sync(() => seen.push("begins")),
              call
            ),
            Effect.sync(() => seen.push("ends"))
          )
        )
        const { end, services } = yield* begin(
          yield* make,
          Layer.provideMerge(Durable.layer(Order.implement({ Pay: guarded, Ship })), payment(bank))
        )
        yield* Effect.gen(function* () {
          yield* Durable.start(Order, 2, { id })
          const [called] = yield* until(Durable.list(Payment), ([run]) => run?.status === "waiting")
          assert.deepStrictEqual(seen, ["begins"])
          yield* Durable.signal(Payment, called!.id, { signal: "Confirmed", payload: undefined })
          yield* Durable.wait(Order, id)
        }).pipe(Effect.provide(services))
        yield* end
        assert.deepStrictEqual(seen, ["begins", "ends"])
      }).pipe(Effect.scoped)
    )

    it.live("a completed branch is compensated if `Join.any` picks another branch after a restart", () =>
      Effect.gen(function* () {
        const { isKept, open } = keeping(yield* make, "branch")
        const bank = new Bank()
        const banks = (other: Effect.Effect<string>) =>
          Order.split("Pay", { other: () => other, first: ({ run }) => bank.pay(run.idempotencyKey) })
            .journal({ first: Schema.String })
            .undo({ first: ({ run }) => bank.refund(run.workKey) }, { grace: 0 })
        const before = banks(Effect.never).join(Join.all, ({ to }) => to.Ship("both"))
        const after = banks(Effect.succeed("the other"))
          .join(Join.any, ({ results, to }) => to.Ship(results.value))
          .catchTag("AllBranchesFailed", Effect.die)
        yield* during(
          open,
          Durable.layer(Order.implement({ Pay: before, Ship }), dies),
          Effect.andThen(Durable.start(Order, 1, { id }), isKept)
        )
        const next = Durable.layer(Order.implement({ Pay: after, Ship }))
        const { payload } = yield* during(open, next, Durable.wait(Order, id))
        assert.deepStrictEqual([payload, bank.paid, bank.refunded], ["the other", 0, 1])
      }).pipe(Effect.scoped)
    )

    it.live("a `forEach` item is compensated with its own value and result although the list has changed since", () =>
      Effect.gen(function* () {
        const { isKept, open } = keeping(yield* make, "item")
        const log: Array<string> = []

        const person = (name: string) => ({ name, since: new Date(0) })
        const people = [person("bob"), person("carl")]
        const order = (last: Effect.Effect<string>) =>
          Order.implement({
            Pay: Order.forEach(
              "Pay",
              () => people,
              ({ item: { name } }) => (name === "carl" ? last : Effect.succeed(`receipt of ${name}`)),
              { concurrency: 1 }
            )
              .journal(Schema.String)
              .undo(({ item, result }) => result && log.push(`${item.name}: ${result}`), { grace: 0 })
              .join(Join.all, ({ to }) => to.Ship("")),
            Ship
          })
        yield* during(
          open,
          Durable.layer(order(Effect.never), dies),
          Effect.andThen(Durable.start(Order, 1, { id }), isKept)
        )
        people.unshift(person("ada"))
        yield* during(open, Durable.client(Order), Durable.cancel(Order, id))
        yield* during(open, Durable.layer(order(Effect.never)), Effect.exit(Durable.wait(Order, id)))
        assert.deepStrictEqual(log, ["bob: receipt of bob"])
      }).pipe(Effect.scoped)
    )

    it.live(
      "a cancelled run fails with `CompensationFailed` if a deploy has removed the compensation of a completed step",
      () =>
        Effect.gen(function* () {
          const open = yield* make
          const bank = new Bank()
          const charge = Order.task("Pay", ({ run, to }) => Effect.map(bank.pay(run.idempotencyKey), to.Ship))
          const rest = Order.wait("Ship", {}).after("1 hour", ({ payload, to }) => to.Shipped(payload))
          const before = Order.implement({
            Pay: charge.undo(({ run }) => bank.refund(run.workKey), { grace: 0 }),
            Ship: rest
          })
          yield* during(open, Durable.layer(before), Effect.andThen(Durable.start(Order, 1, { id }), isWaiting))
          const error = yield* during(
            open,
            Durable.layer(Order.implement({ Pay: charge, Ship: rest })),
            Effect.andThen(Durable.cancel(Order, id), Effect.flip(Durable.wait(Order, id)))
          )
          assert.instanceOf(error, CompensationFailed)
        }).pipe(Effect.scoped)
    )

    it.live(
      "renaming a state in a migration keeps the deadline and idempotency key of a run that is waiting there",
      () =>
        Effect.gen(function* () {
          const open = yield* make
          const keys: Array<string> = []
          const hour = ({ run }: { readonly run: RunInfo }) => {
            keys.push(run.idempotencyKey)
            return "1 hour" as const
          }
          const before = Order.implement({
            Pay: Order.wait("Pay", { Approved: ({ to }) => to.Ship("") })
              .timeout(hour)
              .catchTag("StateTimeout", Effect.die),
            Ship
          })
          const after = Renamed.implement({
            TakePayment: Renamed.wait("TakePayment", { Approved: ({ to }) => to.Ship("") })
              .timeout(hour)
              .catchTag("StateTimeout", Effect.die),
            Ship: Renamed.task("Ship", ({ payload, to }) => to.Shipped(payload))
          })
          const migrations = [
            Durable.migrate(Order, Renamed, { states: { Pay: ({ payload, to }) => to.TakePayment(payload) } })
          ]
          const first = yield* during(
            open,
            Durable.layer(before),
            Effect.andThen(Durable.start(Order, 1, { id }), isWaiting)
          )
          // Until `hour` has been called again, the run may still be waiting in its old state.
          const waitsAgain = Effect.andThen(
            until(Effect.void, () => keys.length === 2),
            until(Durable.get(Renamed, id), ({ status }) => status === "waiting")
          )
          const second = yield* during(open, Durable.layer(after, { migrations }), waitsAgain)
          assert.deepStrictEqual([second.wakeAt, keys[1]], [first.wakeAt, keys[0]])
        }).pipe(Effect.scoped)
    )

    // The task and its retry are wrapped with `.guard`.
    it.live("a process restart does not trigger an extra attempt of a task that is waiting for a retry", () =>
      Effect.gen(function* () {
        const open = yield* make
        let tries = 0
        const order = Order.implement({
          Pay: Order.task("Pay", ({ payload, to }) => {
            tries++
            return payload === 0 ? Effect.succeed(to.Ship("")) : Effect.fail(new Busy())
          })
            .retry({ times: 1, schedule: Schedule.spaced("1 hour") })
            .guard((effect) => effect),
          Ship
        })
        const isTried = until(
          Effect.sync(() => tries),
          (tries) => tries === 1
        )
        yield* during(open, Durable.layer(order, dies), Effect.andThen(Durable.start(Order, 1, { id }), isTried))
        const { attempt } = yield* during(open, Durable.layer(order), isWaiting)
        assert.deepStrictEqual([attempt, tries], [2, 1])
      }).pipe(Effect.scoped)
    )

    it.live("a run whose error cannot be serialized as JSON is still blocked, and can be rolled back", () =>
      Effect.gen(function* () {
        const bank = new Bank()
        const request: Record<string, unknown> = {}
        request.response = { request }
        const causes = [
          Object.assign(new Error("socket hang up"), { request }),
          { at: new Date(0) },
          Number.NaN,
          12n,
          "no text: \0 \ud800"
        ]
        const order = Order.implement({
          Pay: Order.task("Pay", ({ payload, run, to }) =>
            Effect.as(bank.pay(run.idempotencyKey), to.Ship(String(payload)))
          ).undo(({ run }) => bank.refund(run.workKey), { grace: 0 }),
          Ship: ({ payload, to }) =>
            payload === "" ? Effect.succeed(to.Shipped("")) : Effect.fail(new Busy({ cause: causes[Number(payload)] }))
        })
        const statuses = yield* during(
          yield* make,
          Durable.layer(order),
          Effect.forEach(causes, (_, index) => blockAndCancel(index, `c-${index}`), { concurrency: "unbounded" })
        )
        assert.deepStrictEqual(
          [new Set(statuses), bank.paid, bank.refunded],
          [new Set(["cancelled"]), 0, causes.length]
        )
      }).pipe(Effect.scoped)
    )

    it.live("a run is rolled back if it is cancelled while its last transition is being saved", () =>
      Effect.gen(function* () {
        const bank = new Bank()
        const open = changed(yield* make, ({ commit, send }) => ({
          commit: (change) => {
            const cancel = send({ workflow: "Order", id }, { kind: "cancel", name: "", payload: "null", at: 0 })
            return Effect.andThen(change.next?.place === "Shipped" ? cancel : Effect.void, commit(change))
          }
        }))
        const order = Order.implement({
          Pay: Order.task("Pay", ({ run, to }) => Effect.map(bank.pay(run.idempotencyKey), to.Ship)).undo(
            ({ run }) => bank.refund(run.workKey),
            { grace: 0 }
          ),
          Ship
        })
        yield* during(
          open,
          Durable.layer(order),
          Effect.gen(function* () {
            assert.isTrue(Exit.hasInterrupts(yield* Effect.exit(Order.run(1, { id }))))
            assert.strictEqual((yield* Durable.get(Order, id)).status, "cancelled")
          })
        )
        assert.deepStrictEqual([bank.paid, bank.refunded], [0, 1])
      }).pipe(Effect.scoped)
    )

    it.live("a run never handles a signal after the signal's sender has received a `NotWaiting` error", () =>
      Effect.gen(function* () {
        const open = yield* make
        const charge = Order.task("Pay", ({ to }) => to.Ship("paid"))
        const claim = Order.wait("Ship", { Claim: ({ payload, to }) => to.Shipped(payload).reply("yes") })
        const works = Durable.layer(Order.implement({ Pay: charge, Ship: claim }))
        yield* during(open, works, Effect.andThen(Durable.start(Order, 1, { id }), isWaiting))
        // The run is blocked as soon as the signal is in its inbox.
        const blocking = changed(open, ({ find, revise, send }) => ({
          send: (run, message) =>
            Effect.gen(function* () {
              const sent = yield* send(run, message)
              const { key, visit } = (yield* find("Order", id))!
              const standing = {
                status: "blocked",
                since: 0,
                wakeAt: undefined,
                waitsFor: [],
                notes: undefined,
                reason: ""
              } as const
              yield* revise({ run: key, seq: visit.seq, standing }, ["waiting"])
              return sent
            })
        }))
        const asking = Durable.signal(Order, id, { signal: "Claim", payload: undefined })
        assert.instanceOf(yield* during(blocking, Durable.client(Order), Effect.flip(asking)), NotWaiting)
        assert.strictEqual((yield* during(open, works, isWaiting)).state, "Ship")
      }).pipe(Effect.scoped)
    )

    it.live(
      "cancelling a parent with `compensate: false` also cancels its waiting child, without compensating the child",
      () =>
        Effect.gen(function* () {
          const bank = new Bank()
          yield* during(
            yield* make,
            Layer.provideMerge(Durable.layer(Order.implement({ Pay, Ship })), payment(bank)),
            Effect.gen(function* () {
              yield* Durable.start(Order, 2, { id })
              yield* until(Durable.list(Payment), ([run]) => run?.status === "waiting")
              yield* Durable.cancel(Order, id, { compensate: false })
              yield* until(Durable.list(Payment), ([run]) => run?.status === "cancelled")
            })
          )
          assert.deepStrictEqual([bank.paid, bank.refunded], [1, 0])
        }).pipe(Effect.scoped)
    )

    it.live(
      "a parent's rollback fails with `CompensationFailed` if its completed child run is no longer in the journal",
      () =>
        Effect.gen(function* () {
          let isGone = false
          const open = changed(yield* make, ({ find }) => ({
            find: (workflow, id) => (isGone && workflow === "Payment" ? Effect.succeed(undefined) : find(workflow, id))
          }))
          const rest = Order.wait("Ship", {}).after("1 hour", ({ payload, to }) => to.Shipped(payload))
          const error = yield* during(
            open,
            Layer.provideMerge(Durable.layer(Order.implement({ Pay, Ship: rest })), payment(new Bank())),
            Effect.gen(function* () {
              yield* Durable.start(Order, 1, { id })
              yield* until(Durable.get(Order, id), ({ state, status }) => state === "Ship" && status === "waiting")
              isGone = true
              yield* Durable.cancel(Order, id)
              return yield* Effect.flip(Durable.wait(Order, id))
            })
          )
          assert.instanceOf(error, CompensationFailed)
        }).pipe(Effect.scoped)
    )

    it.live("an uninterruptible branch that loses a `Join.any` is compensated before the next state starts", () =>
      Effect.gen(function* () {
        const bank = new Bank()
        const paid = Latch.makeUnsafe()
        const order = Order.implement({
          Pay: Order.split("Pay", {
            slow: ({ run }) => Effect.andThen(paid.await, Effect.delay(bank.pay(run.idempotencyKey), 40)),
            fast: ({ run }) => Effect.delay(Effect.tap(bank.pay(run.idempotencyKey), paid.open), 10)
          })
            .journal({ slow: Schema.String, fast: Schema.String })
            .undo(
              { slow: ({ run }) => bank.refund(run.workKey), fast: ({ run }) => bank.refund(run.workKey) },
              { grace: Infinity }
            )
            .join(Join.any, ({ results, to }) => to.Ship(results.value))
            .catchTag("AllBranchesFailed", Effect.die),
          Ship: Order.task("Ship", ({ payload, to }) => to.Shipped(`${payload} ${bank.paid}`))
        })
        const { end, services } = yield* begin(yield* make, Durable.layer(order))
        const { payload } = yield* Effect.provide(Order.run(1, { id }), services)
        yield* end
        assert.match(payload, /\.fast 1$/)
      }).pipe(Effect.scoped)
    )
  })
