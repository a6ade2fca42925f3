/** Checks the types that are inferred for handlers and branches that return a Promise. */
import { type Effect, Schema } from "effect"
import { Join, type Rejected, type StateTimeout, Workflow } from "sluice"
import { expectError, expectType } from "tsd"

class Order extends Workflow.define("Order")
  .store({ sum: Schema.Int }, { sum: 0 })
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Int)
  .start("Pay") {}

/** Extracts the error type of an Effect, so that `expectType` can check it. */
declare const errorOf: <E>(effect: Effect.Effect<unknown, E>) => E

// An async handler receives an `AbortSignal`, and can await store operations without losing their types.
const Pay = Order.task("Pay", async ({ abortSignal, store, to }) => {
  expectType<AbortSignal>(abortSignal)
  expectType<number>(await store.get("sum"))
  expectType<ReadonlyArray<"sum">>(await store.keys)
  expectError(await store.set("sum", ""))
  return to.Paid(1)
})

// An async function adds `Rejected` to the errors, which policies treat like any other error.
expectType<Rejected>(errorOf(Order.implement({ Pay }).run()))
expectType<Rejected | StateTimeout>(errorOf(Order.implement({ Pay: Pay.timeout("1 second") }).run()))
expectType<never>(errorOf(Order.implement({ Pay: Pay.catchTag("Rejected", ({ to }) => to.Paid(0)) }).run()))
expectType<Rejected>(errorOf(Order.implement({ Pay: Pay.catch(async ({ to }) => to.Paid(0)) }).run()))
Pay.retry({ times: 3, while: ({ cause }) => !(cause instanceof TypeError) })

// The result of an async branch is the value that its Promise resolves to.
const Split = Order.split("Pay", { price: async () => 1, sum: ({ store }) => store.get("sum") })
Split.undo({ price: async ({ result }) => expectType<number | undefined>(result) })
Split.join(Join.all, ({ results, to }) => {
  expectType<number>(results.price)
  expectType<number>(results.sum)
  return to.Paid(results.price)
})

// A store operation can be awaited, but it is an Effect, so returning one does not add `Rejected`.
const Stored = Order.split("Pay", { sum: ({ store }) => store.get("sum") }).join(Join.all, ({ to }) => to.Paid(0))
expectType<never>(errorOf(Order.implement({ Pay: Stored }).run()))
