/** Rejects an input of a child or job that misspells an optional field, or that nothing would run or await. */
import { Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Scheduler from "sluice/scheduler"
import { Batch, Quiet, release, Wide } from "../right/values.ts"

const Bill = Schema.Struct({ cents: Schema.Int, discount: Schema.optional(Schema.Int) })
const Row = Schema.Struct({ id: Schema.String, cents: Schema.Int })
const Method = Schema.Union([
  Schema.Struct({ kind: Schema.Literal("card"), card: Schema.String, holder: Schema.optional(Schema.String) }),
  Schema.Struct({ kind: Schema.Literal("invoice"), days: Schema.Int })
])

class Charge extends Workflow.define("Charge").state("Book", Bill, ["End"]).exit("End").start("Book") {}
class Pay extends Workflow.define("Pay").state("Book", Method, ["End"]).exit("End").start("Book") {}
class Order extends Workflow.define("Order").state("Work", Row, ["Done"]).exit("Done").start("Work") {}

export const state = Order.task(
  "Work",
  // expect: "the input of the child 'Charge' has 'discont', which is not declared"
  Workflow.call(Charge, ({ payload }) => ({ cents: payload.cents, discont: 40 }), { End: ({ to }) => to.Done() })
)
export const branches = Order.split("Work", {
  spread: Workflow.call(Charge, ({ payload }) => ({ ...payload, discont: 40 })), // expect: "has 'discont'"
  onOnePath: Workflow.call(Charge, ({ payload }) => (payload.id ? { cents: 1 } : { cents: 1, discont: 40 })), // expect: "has 'discont'"
  member: Workflow.call(Pay, () => ({ kind: "card", card: "1", holdr: "Ada" })) // expect: "has 'holdr'"
})
export const item = Order.forEach(
  "Work",
  () => [1],
  Workflow.call(Charge, ({ item }) => ({ cents: item, discont: 40 })) // expect: "has 'discont'"
)
export const job = Scheduler.job(Charge, { input: () => ({ cents: 1, discont: 40 }) }) // expect: "the input of a job has 'discont'"

export const effect = Batch.split("Work", { a: Workflow.call(Wide, () => release(1)) }) // expect: "the input of the child 'Wide'", 'an Effect'
export const promise = Batch.split("Work", { a: Workflow.call(Wide, async () => 1) }) // expect: "the input of the child 'Wide'", 'Promise'
export const nothing = Batch.split("Work", { a: Workflow.call(Quiet, async () => {}) }) // expect: "the input of the child 'Quiet'", 'Promise'

// These are correct: the context's own values, and wider values that lack no field.
export const correct = Order.split("Work", {
  payload: Workflow.call(Charge, ({ payload }) => payload),
  input: Workflow.call(Charge, ({ input }) => ({ ...input, cents: 1 })),
  complete: Workflow.call(Charge, () => ({ cents: 1, discount: 40, note: "" })),
  member: Workflow.call(Pay, () => ({ kind: "invoice", days: 30, note: "" }))
}).join(Join.all, ({ to }) => to.Done())
export const row = Order.forEach(
  "Work",
  () => [{ sku: "lamp", cents: 1 }],
  Workflow.call(Charge, ({ item }) => item)
)
