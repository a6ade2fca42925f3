/**
 * Checks the API's shorthands: declarations without a payload, initial store values, `from`, signal ids, `orDie`
 * and `Workflow.call`.
 */
import { Effect, Schema } from "effect"
import { Join, type RunIdInUse, type RunNotFound, Workflow } from "sluice"
import type { JournalUnavailable } from "sluice/durable"
import type { AnyHandler, Awaitable, HandlerTypes, SignalPayload } from "sluice/types"
import { expectError, expectType } from "tsd"
import type { IsEqual } from "type-fest"
import {
  Billing,
  Busy,
  type Declined,
  type Order,
  type OutOfStock,
  Sale,
  type Shelves,
  Shop,
  type Stock
} from "./shop.js"

/** Returns the type `true` only if the error type of a handler is exactly `E`. */
declare const failsWith: <E>() => <H extends AnyHandler>(handler: H) => IsEqual<H[HandlerTypes]["error"], E>

// A signal, event or exit that is declared without a schema has the payload `void`.
class Ping extends Workflow.define("Ping")
  .signal("Stop")
  .signal("Ask", Schema.Void, { reply: Schema.String })
  .event("Beat")
  .tag("customer", Schema.String, { concurrency: 1 })
  .store({ total: Schema.Int, owner: Schema.String }, { total: 0 })
  .store({ notes: Schema.Array(Schema.String) }, { notes: [] })
  .state("Wait", Schema.Finite, ["Stopped", "Undone"])
  .exit("Stopped")
  .exit("Undone", Schema.Void, { rollback: true })
  .start("Wait") {}
declare const isVoid: <A>() => IsEqual<A, void>
expectType<true>(isVoid<Workflow.Payload<typeof Ping, "Stopped">>())
expectType<true>(isVoid<SignalPayload<typeof Ping, "Stop">>())
expectType<Effect.Effect<void, RunNotFound, Ping>>(Ping.signal("1", "Stop"))
expectError(Workflow.define("A").exit("Undone", undefined, { rollback: true }))
expectError(Workflow.define("A").tag("customer", Schema.String, { concurency: 2 }))

// Reading a store key cannot fail if it has an initial value. Initial values must match the declared keys and schemas.
Ping.task("Wait", function* ({ emit, store, to }) {
  yield* emit.Beat()
  expectType<Awaitable<number>>(store.get("total"))
  expectType<Awaitable<ReadonlyArray<string>>>(store.get("notes"))
  expectError(expectType<Effect.Effect<string>>(store.get("owner")))
  return to.Stopped()
})
expectError(Workflow.define("A").store({ total: Schema.Int }, { total: "none" }))
expectError(Workflow.define("A").store({ total: Schema.Int }, { total: 0, totl: 0 }))

// `from` starts a run at another entry. It must name exactly one entry, with that entry's payload.
declare const order: Order
declare const stock: Stock
declare const shop: Workflow.Workflow<typeof Shop, OutOfStock, Shelves>
const from = { from: { Pack: stock } }
expectType<Effect.Effect<Workflow.Outcome<typeof Shop>, OutOfStock, Shelves>>(shop.run(order, from))
expectType<Effect.Effect<Workflow.Outcome<typeof Shop>, OutOfStock | RunIdInUse, Shelves>>(
  shop.run(order, { id: "1", from: { Check: order } })
)
expectType<Effect.Effect<Workflow.Outcome<typeof Shop>, never, Shop>>(Shop.run(order, { from: { Pack: stock } }))
Shop.fork(order, { from: undefined })
expectError(shop.run(order, { from: { Pack: order } }))
expectError(shop.run(order, { from: { Shipped: undefined } }))
expectError(shop.run(order, { from: { Check: order, Pack: stock } }))
expectError(shop.run(order, { from: {} }))
expectError(Shop.fork(order, { from: { Typo: stock } }))

// Sending a signal with an `id` adds `JournalUnavailable` to the errors.
declare const effectFailsWith: <E>() => <A, Failure, R>(effect: Effect.Effect<A, Failure, R>) => IsEqual<E, Failure>
type Sending = Effect.Error<ReturnType<typeof send>>
const send = () => Sale.signal("1", "Approve", { by: "Ada" })
expectType<true>(
  effectFailsWith<Sending | JournalUnavailable>()(Sale.signal("1", "Approve", { by: "Ada" }, { id: "a" }))
)
expectType<true>(effectFailsWith<Sending>()(Sale.signal("1", "Approve", { by: "Ada" }, { id: undefined })))
expectType<true>(effectFailsWith<Sending | JournalUnavailable>()(Sale.signal("1", "Withdraw", undefined, { id: "a" })))
expectError(Sale.signal("1", "Approve", { by: 1 }, { id: "a" }))
expectError(Sale.signal("1", "Approve", { by: "Ada" }, { id: 1 }))

// `orDie` removes every error from a handler or a branch.
const task = Shop.task("Check", ({ payload, to }) => (payload.total > 0 ? to.Rejected("") : Effect.fail(new Busy())))
expectType<true>(failsWith<Busy>()(task))
expectType<true>(failsWith<never>()(task.orDie()))
expectType<true>(
  failsWith<never>()(
    Shop.split("Check", { a: () => Effect.fail(new Busy()) })
      .policy({ a: (branch) => branch.retry({ times: 1 }).orDie() })
      .join(Join.all, ({ to }) => to.Rejected(""))
  )
)

// `Workflow.call` can replace the function of a state or a task, and adds the child's declared errors.
const paying = Workflow.call(Billing, ({ payload }: Workflow.Context<typeof Sale, "Pay">) => ({ sum: payload }), {
  Paid: ({ result, to }) => to.Sold(result.receipt),
  Refused: ({ to }) => to.Cool()
})
const Pay = Sale.task("Pay", paying)
expectType<true>(failsWith<Declined>()(Pay))
Sale.handlers({
  Pay: Workflow.call(Billing, ({ payload }) => ({ sum: payload }), {
    Paid: ({ payload, result, to }) => {
      expectType<number>(payload)
      expectType<string>(result.receipt)
      return to.Sold(result.receipt)
    },
    Refused: function* ({ to }) {
      yield* Effect.void
      return to.Cool()
    }
  })
})
Sale.task(
  "Pay",
  Workflow.call(Billing, ({ payload }) => ({ sum: payload }), {
    Paid: ({ result, to }) => to.Sold(result.receipt),
    Refused: ({ to }) => to.Cool.after("1 minute")
  })
)
  .timeout("1 hour")
  .catchTag("Declined", ({ error, to }) => to.Sold(error.reason))

// As a state's handler, it needs a handler for each of the child's exits. As a branch, it cannot have exit handlers.
expectError(Sale.handlers({ Pay: Workflow.call(Billing, ({ payload }) => ({ sum: payload })) }))
expectError(
  Sale.handlers({
    Pay: Workflow.call(Billing, ({ payload }) => ({ sum: payload }), {
      Paid: ({ result, to }) => to.Sold(result.receipt)
    })
  })
)
expectError(Sale.split("Pay", { one: paying }))
