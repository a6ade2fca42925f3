/** A run that waits for a blocked descendant says so in its `reason`, and ends an `unlessBlocked`. No other run does. */
import { expect, it } from "@effect/vitest"
import { Array, Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot, playWith } from "../../../support/business.ts"

class Payment extends Workflow.durable("Payment", { timeout: "1 day" })
  .signal("Settle")
  .state("Charge", Schema.String, ["Wait"])
  .state("Wait", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

class Order extends Workflow.durable("Order", { timeout: "2 days" })
  .state("Pay", Schema.String, ["Done"])
  .exit("Done")
  .start("Pay") {}

class Batch extends Workflow.durable("Batch", { timeout: "3 days" })
  .state("All", Schema.Array(Schema.String), ["Done"])
  .exit("Done")
  .start("All") {}

class Starter extends Workflow.durable("Starter", { timeout: "3 days" })
  .state("Both", Schema.Void, ["Done"])
  .exit("Done")
  .start("Both") {}

const order = Order.implement({
  Pay: Workflow.call(Payment, ({ payload }) => payload, { Paid: ({ to }) => to.Done() })
})

const batch = Batch.implement({
  All: Batch.forEach(
    "All",
    ({ payload }) => payload,
    Workflow.call(Order, ({ item }) => item),
    { concurrency: 200 }
  ).join(Join.all, ({ to }) => to.Done())
})

const starter = Starter.implement({
  Both: Starter.split("Both", {
    called: Workflow.call(Payment, () => "ada"),
    started: ({ run }) => Effect.orDie(Durable.start(Payment, "closed", { id: run.idempotencyKey }))
  })
    .journal({ started: Schema.String })
    .join(Join.all, ({ to }) => to.Done())
})

const groupOf = (bank: Bank) => {
  const payment = Payment.implement({
    Charge: ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Wait()),
    Wait: Payment.wait("Wait", { Settle: ({ to }) => to.Paid() })
  })
  return Durable.group().add(payment).add(order).add(batch).add(starter)
}

const playParents = playWith(
  Layer.mergeAll(Durable.client(Payment), Durable.client(Order), Durable.client(Batch), Durable.client(Starter))
)

const bootWithClosedAccount = (bank: Bank) => {
  bank.down.add("closed")
  return boot(groupOf(bank).layer())
}

const blockedIds = Effect.map(
  Effect.delay(Durable.list(Payment, { status: "blocked", limit: 1000 }), "10 seconds"),
  (runs) => runs.map(({ id }) => id)
)

const naming = (id?: string) => `its child workflow '${id}' of 'Payment' is blocked: retry or cancel that run`

it.live("`get` and `list` name a blocked child until it is retried", () =>
  playParents(function* ({ bank }) {
    yield* bootWithClosedAccount(bank)
    for (const id of ["closed", "ada"]) yield* Durable.start(Order, id, { id })
    const [child] = yield* blockedIds
    expect(yield* Durable.get(Order, "closed")).toMatchObject({
      status: "waiting",
      reason: naming(child),
      stalled: naming(child)
    })
    const reasons = Effect.map(Durable.list(Order), (runs) => runs.map(({ reason }) => reason))
    expect(yield* reasons).toEqual([undefined, naming(child)])

    bank.down.clear()
    yield* Durable.retry(Payment, child!)
    expect(yield* reasons).toEqual([undefined, undefined])
  })
)

it.live("a blocked grandchild is found among many healthy ones", () =>
  playParents(function* ({ bank }) {
    yield* bootWithClosedAccount(bank)
    yield* Durable.start(Batch, ["closed", ...Array.makeBy(110, String)], { id: "b" })
    const error = yield* Effect.flip(Durable.wait(Batch, "b", { unlessBlocked: true }))
    const [grandchild] = yield* blockedIds
    expect(error).toMatchObject({ _tag: "RunNotReady", workflow: "Payment", runId: grandchild })
    expect((yield* Durable.get(Batch, "b")).reason).toBe(naming(grandchild))
    expect((yield* Durable.list(Batch))[0]!.reason).toBe(naming(grandchild))
  })
)

it.live("in an outage, each listed parent names its own child", () =>
  playParents(function* ({ bank }) {
    yield* bootWithClosedAccount(bank)
    yield* Effect.forEach(Array.range(1, 210), () => Durable.start(Order, "closed"))
    expect(yield* blockedIds).toHaveLength(210)
    const runs = yield* Durable.list(Order, { limit: 210 })
    expect(runs.map(({ reason }) => reason)).toEqual(runs.map(({ callee }) => naming(callee)))
  })
)

it.live("a run that a handler has only started is no child, although its id has the same prefix", () =>
  playParents(function* ({ bank }) {
    yield* bootWithClosedAccount(bank)
    yield* Durable.start(Starter, undefined, { id: "s" })
    expect(yield* blockedIds).toHaveLength(1)
    expect((yield* Durable.get(Starter, "s")).reason).toBeUndefined()
  })
)

it.live("a cancelled parent needs no operator for its blocked child", () =>
  playParents(function* ({ bank }) {
    const stop = yield* bootWithClosedAccount(bank)
    yield* Durable.start(Order, "closed", { id: "o" })
    yield* Effect.andThen(blockedIds, stop)
    yield* Durable.cancel(Order, "o")
    expect((yield* Durable.get(Order, "o")).reason).toBeUndefined()
  })
)
