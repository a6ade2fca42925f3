/** What happens to the completed steps of an in-memory child when the process of its durable parent crashes. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, DateTime, Effect, Exit, Layer, Schedule, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { beside, upUntilStop } from "../beside.ts"

class Order extends Workflow.define("Order")
  .failure(CompensationFailed)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

class Checkout extends Workflow.define("Checkout")
  .failure(CompensationFailed)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Void, { final: true })
  .start("Pay") {}

class Payment extends Workflow.define("Payment")
  .failure(CompensationFailed)
  .store({ receipt: Schema.String })
  .state("Charge", Schema.Finite, ["Confirm", "Settle"])
  .state("Confirm", Schema.DateTimeUtc, ["Paid"])
  .state("Settle", Schema.DateTimeUtc, ["Paid"], { final: true })
  .exit("Paid", Schema.Void, { final: true })
  .start("Charge") {}

type Keyed = { readonly run: { readonly idempotencyKey: string } }
type Undoing = { readonly run: { readonly workKey: string } }

const epoch = DateTime.makeUnsafe(0)

const partner = () => {
  const charges = new Set<string>()
  const refunds: Array<string> = []
  return {
    charges,
    refunds,
    charge: ({ run }: Keyed) => Effect.sync(() => void charges.add(run.idempotencyKey)),
    refund: ({ run }: Undoing) => Effect.sync(() => void (charges.delete(run.workKey) && refunds.push(run.workKey)))
  }
}

type Choosing<State extends "Charge" | "Confirm"> = Pick<Workflow.Context<typeof Payment, State>, "to">

const next = ({ to }: Choosing<"Charge">, isFinal = false) => (isFinal ? to.Settle(epoch) : to.Confirm(epoch))
const pay = ({ to }: Choosing<"Confirm">) => Effect.as(Effect.sleep("10 seconds"), to.Paid())
const slowly = { Confirm: pay, Settle: pay }

const order = Order.implement({ Pay: Workflow.call(Payment, () => 25, { Paid: ({ to }) => to.Paid() }) })

/**
 * Starts an order, and kills its process after five seconds. `then` says whether to cancel the run before the next
 * process starts.
 */
const killed = <E>(
  first: Layer.Layer<Order, E, Durable.Journal>,
  then: "cancel" | "continue",
  next: Layer.Layer<Order, E, Durable.Journal> = first
) => {
  let layer = first
  return beside(
    Durable.client(Order),
    Layer.suspend(() => layer),
    (up) =>
      Effect.gen(function* () {
        const id = yield* Durable.start(Order, undefined)
        yield* Effect.scoped(Effect.andThen(up, Effect.sleep("5 seconds")))
        if (then === "cancel") yield* Durable.cancel(Order, id)
        layer = next
        yield* up
        const exit = yield* Effect.exit(Durable.wait(Order, id))
        const { status } = yield* Durable.get(Order, id)
        return {
          status,
          left: (yield* Durable.toUndo(Order, id)).length,
          failure: Exit.isFailure(exit) && Cause.pretty(exit.cause)
        }
      })
  )
}

// The parent is durable. Its process stops while the child is running.
describe("worker restarts with non-durable children", () => {
  const charging = ({ charge, refund }: ReturnType<typeof partner>, isFinal = false) =>
    Payment.implement({
      Charge: Payment.task("Charge", (context) => Effect.as(charge(context), next(context, isFinal))).compensate({
        Confirm: refund,
        Settle: refund
      }),
      ...slowly
    })

  // The data is the child's input, the step's payload and the contents of the child's store.
  it.effect("a child's compensation receives the same data after a crash as the original step had", () =>
    Effect.gen(function* () {
      const seen: Array<unknown> = []
      const payment = Payment.implement({
        Charge: Payment.task("Charge", ({ run, store, to }) =>
          Effect.as(store.set("receipt", run.idempotencyKey), next({ to }))
        ).compensate({
          Confirm: function* ({ input, payload, run, store }) {
            seen.push(input, DateTime.formatIso(payload), (yield* store.get("receipt")) === run.workKey)
          }
        }),
        ...slowly
      })
      const ended = yield* killed(Layer.provide(Durable.layer(order), Workflow.layer(payment)), "cancel")
      expect(ended).toMatchObject({ status: "cancelled", left: 0 })
      expect(seen).toEqual([25, "1970-01-01T00:00:00.000Z", true])
    })
  )

  it.effect(
    "resuming a parent neither duplicates nor compensates a side effect that its child had already completed",
    () =>
      Effect.gen(function* () {
        for (const provide of [Workflow.layer, Durable.layer]) {
          const bank = partner()
          const first = Layer.provide(Durable.layer(order), Workflow.layer(charging(bank)))
          const next = Layer.provide(Durable.layer(order), (provide as typeof Durable.layer)(charging(bank)))
          expect(yield* killed(first, "continue", next)).toMatchObject({ status: "done", left: 0 })
          expect([bank.charges.size, bank.refunds]).toEqual([1, []])
        }
      })
  )

  it.effect("a parent can compensate its child's earlier work after a deploy makes the child durable", () =>
    Effect.gen(function* () {
      const bank = partner()
      const first = Layer.provide(Durable.layer(order), Workflow.layer(charging(bank)))
      const free = charging({ ...bank, charge: () => Effect.die("sold out") })
      expect(yield* killed(first, "continue", Layer.provide(Durable.layer(order), Durable.layer(free)))).toMatchObject({
        status: "failed",
        left: 0
      })
      expect([bank.charges.size, bank.refunds.length]).toEqual([0, 1])
    })
  )

  // After the restart, the parent either completes or is terminated.
  it.effect.each(["shutdown", "termination"])(
    "shutting down a worker gracefully does not compensate a child's completed steps (last interruption: %s)",
    (end) =>
      Effect.gen(function* () {
        const bank = partner()
        const layer = Layer.provide(Durable.layer(order, { shutdownTimeout: 0 }), Workflow.layer(charging(bank)))
        const status = yield* beside(Durable.client(Order), layer, (up, memory) =>
          Effect.gen(function* () {
            const id = yield* Durable.start(Order, undefined)
            yield* Effect.scoped(Effect.andThen(upUntilStop(layer, memory), Effect.sleep("5 seconds")))
            yield* Effect.andThen(up, Effect.sleep("5 seconds"))
            if (end === "termination") yield* Durable.cancel(Order, id, { compensate: false })
            yield* Effect.exit(Durable.wait(Order, id))
            return (yield* Durable.get(Order, id)).status
          })
        )
        expect([status, bank.charges.size, bank.refunds]).toEqual([end === "shutdown" ? "done" : "cancelled", 1, []])
      })
  )

  // Work that precedes a state marked `final` is permanent.
  it.effect(
    "cancelling a parent after a crash does not compensate a child that had reached a state marked `final`",
    () =>
      Effect.gen(function* () {
        const bank = partner()
        const layer = Layer.provide(Durable.layer(order), Workflow.layer(charging(bank, true)))
        expect(yield* killed(layer, "cancel")).toMatchObject({ status: "cancelled", left: 0 })
        expect([bank.charges.size, bank.refunds]).toEqual([1, []])
      })
  )

  // The `forEach` belongs to a non-durable grandchild, which starts from the beginning after the restart.
  it.effect(
    "a completed `forEach` item is compensated if the list of items no longer contains it after a restart",
    () =>
      Effect.gen(function* () {
        const { charge, charges, refund } = partner()
        const lists = [
          ["lamp", "desk"],
          ["desk", "chair"]
        ]
        const undone: Array<unknown> = []
        const payment = Payment.implement({
          Charge: Payment.forEach(
            "Charge",
            () => lists.shift()!,
            (context) => Effect.as(charge(context), { price: 5 })
          )
            .compensate((context) => Effect.as(refund(context), void undone.push(context.item, context.value)))
            .join(Join.all, (context) => next(context)),
          ...slowly
        })
        const checkout = Checkout.implement({
          Pay: Workflow.call(Payment, () => 25, { Paid: ({ to }) => to.Paid() })
        })
        const outer = Order.implement({
          Pay: Workflow.call(Checkout, () => undefined, { Paid: ({ to }) => to.Paid() })
        })
        const layer = Layer.provide(
          Durable.layer(outer),
          Layer.provide(Workflow.layer(checkout), Workflow.layer(payment))
        )
        expect(yield* killed(layer, "continue")).toMatchObject({ status: "done", left: 0 })
        expect([...charges].map((key) => key.split(".").at(-1))).toEqual(["desk", "chair"])
        expect(undone).toEqual(["lamp", { price: 5 }])
      })
  )

  it.effect("cancelling a parent after a crash compensates the steps of its durable grandchild", () =>
    Effect.gen(function* () {
      const bank = partner()
      const checkout = Checkout.implement({
        Pay: Workflow.call(Payment, () => 25, { Paid: ({ to }) => to.Paid() })
      })
      const outer = Order.implement({
        Pay: Workflow.call(Checkout, () => undefined, { Paid: ({ to }) => to.Paid() })
      })
      const children = Layer.provide(Workflow.layer(checkout), Durable.layer(charging(bank)))
      expect(yield* killed(Layer.provide(Durable.layer(outer), children), "cancel")).toMatchObject({
        status: "cancelled"
      })
      expect([bank.charges.size, bank.refunds.length]).toEqual([0, 1])
    })
  )

  // The result holds a function, so it could not be stored. Cancelling the parent then fails the run.
  it.effect(
    "a cancelled parent fails and asks for manual compensation if a crash lost the result of a child's branch",
    () =>
      Effect.gen(function* () {
        const { charge, charges } = partner()
        const payment = Payment.implement({
          Charge: Payment.split("Charge", { card: (context) => Effect.as(charge(context), { cancel: () => {} }) })
            .compensate({ card: ({ value }) => value.cancel() })
            .join(Join.all, (context) => next(context)),
          ...slowly
        })
        const ended = yield* killed(Layer.provide(Durable.layer(order), Workflow.layer(payment)), "cancel")
        expect(ended).toMatchObject({ status: "failed", left: 1 })
        expect(ended?.failure).toContain(`Undo the work '${[...charges][0]}' of 'Payment' by hand`)
      })
  )

  it.effect("each failed attempt is compensated under a different idempotency key, before and after a crash", () =>
    Effect.gen(function* () {
      const undone: Array<readonly [key: string, work: string]> = []
      const payment = Payment.implement({
        Charge: Payment.task("Charge", (context) =>
          undone.length < 6 ? Effect.fail("declined") : Effect.succeed(next(context))
        )
          .compensate({}, { unfinished: ({ run }) => void undone.push([run.idempotencyKey, run.workKey]) })
          .retry({ schedule: Schedule.spaced("2 seconds") })
          .catch(Effect.die),
        ...slowly
      })
      const layer = Layer.provide(Durable.layer(order), Workflow.layer(payment))
      expect(yield* killed(layer, "continue")).toMatchObject({ status: "done" })
      expect([0, 1].map((part) => new Set(undone.map((keys) => keys[part])).size)).toEqual([6, 6])
    })
  )

  // The parent is blocked once the count exceeds `maxRecoveries`.
  it.effect(
    "a parent becomes blocked after repeated crashes, although its child completes a step between the crashes",
    () => {
      const { charge, refund } = partner()
      const payment = Payment.implement({
        Charge: Payment.task("Charge", (context) => Effect.as(charge(context), next(context))).compensate(
          { Confirm: refund },
          { unfinished: refund }
        ),
        ...slowly
      })
      const layer = Layer.provide(Durable.layer(order, { maxRecoveries: 2 }), Workflow.layer(payment))
      return beside(Durable.client(Order), layer, (up) =>
        Effect.gen(function* () {
          const id = yield* Durable.start(Order, undefined)
          for (let n = 0; n < 4; n++) yield* Effect.scoped(Effect.andThen(up, Effect.sleep("5 seconds")))
          expect((yield* Durable.get(Order, id)).status).toBe("blocked")
        })
      )
    }
  )
})

describe.each([
  ["an in-memory", Workflow.layer as unknown as typeof Durable.layer],
  ["a durable", Durable.layer]
])("a child's failed compensation (kind of child: %s workflow)", (_, provide) => {
  const call = Order.task(
    "Pay",
    Workflow.call(Payment, () => 25, { Paid: ({ to }) => to.Paid() })
  )

  it.effect.each([
    ["a retry", call.retry({ times: 1 }), Effect.die("no van")],
    [
      "being cancelled while a guard races two calls",
      call.guard((work) => Effect.race(work, Effect.delay(work, 10))),
      Effect.never
    ]
  ] as const)(
    "calling `undoAgain` on a parent retries its child's compensation (compensation first triggered by: %s)",
    ([, Pay, confirm]) =>
      Effect.gen(function* () {
        const { charge, charges, refund } = partner()
        let refunds = 0
        const payment = Payment.implement({
          Charge: Payment.task("Charge", (context) => Effect.as(charge(context), next(context))).compensate({
            Confirm: (context) => (refunds++ === 0 ? Effect.die("down") : refund(context))
          }),
          Confirm: (context) => Effect.andThen(confirm, pay(context)),
          Settle: pay
        })
        const layer = Layer.provide(Durable.layer(Order.implement({ Pay })), provide(payment))
        const seen = yield* beside(Durable.client(Order), layer, (up) =>
          Effect.gen(function* () {
            const id = yield* Durable.start(Order, undefined)
            yield* Effect.andThen(up, Effect.sleep("5 seconds"))
            yield* Effect.ignore(Durable.cancel(Order, id))
            yield* Effect.exit(Durable.wait(Order, id))
            const before = [(yield* Durable.get(Order, id)).status, charges.size]
            yield* Durable.undoAgain(Order, id)
            yield* Effect.exit(Durable.wait(Order, id))
            return [...before, charges.size, (yield* Durable.toUndo(Order, id)).length]
          })
        )
        expect(seen).toEqual(["failed", 1, 0, 0])
      })
  )
})
