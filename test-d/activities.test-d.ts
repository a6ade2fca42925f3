/** Checks that an activity's result, errors and services reach the workflow that performs it. */
import { Context, Effect, Schema } from "effect"
import { type BranchTimeout, type CompensationFailed, Join, type Rejected, Workflow } from "sluice"
import type { Activity, CompleteActivity } from "sluice/types"
import { expectAssignable, expectError, expectNotAssignable, expectType } from "tsd"
import * as z from "zod"
import type { Busy, Stock } from "./shop.js"

class Audit extends Context.Service<Audit, { readonly record: Effect.Effect<void, "full"> }>()("Audit") {}
declare const take: (sku: string) => Effect.Effect<number, Busy, Stock>
declare const isPreferred: boolean

const hold = Workflow.activity(take, Schema.Int)
expectType<Activity<string, number, Busy, Stock>>(hold)
expectType<Activity<string, number, Busy | BranchTimeout, Stock>>(hold.policy((work) => work.timeout(1)))
expectType<Activity<string, number, never, Stock>>(hold.policy((work) => work.catch(() => 0)))

// The result has the schema's type, because a durable run decodes it and drops undeclared properties.
expectType<Activity<void, { id: string }, Rejected>>(
  Workflow.activity(async () => ({ id: "a", secret: 1 }), z.object({ id: z.string() }))
)

const reserve = hold.undo(({ input }) => {
  expectType<string>(input)
  return Audit.use((audit) => audit.record)
})
expectType<CompleteActivity<string, number, Busy, Stock | Audit>>(reserve)
expectType<CompleteActivity<string, number, Busy, Stock | Audit>>(
  hold.undo(() => {}, { retry: { while: () => Effect.as(Audit, true) } })
)

// A parameter can accept activities with or without an undo, but cannot drop an error or a service.
expectAssignable<CompleteActivity<string, number, Busy, Stock>>(hold)
expectNotAssignable<Activity<string, number, Busy, Stock | Audit>>(reserve)
expectNotAssignable<Activity<string, number, never, Stock>>(hold)
expectNotAssignable<Activity<number, number, Busy, Stock>>(hold)
expectNotAssignable<CompleteActivity<string, number, Busy, Stock>>(reserve)

class Cart extends Workflow.define("Cart").state("Place", Schema.String, ["Placed"]).exit("Placed").start("Place") {}

const plain = Cart.implement({
  Place: Workflow.perform(Cart, "Place", {
    count: hold.with(({ payload }) => payload),
    label: async () => "gift"
  }).join(Join.all, ({ results, to }) => {
    expectType<number>(results.count)
    expectType<string>(results.label)
    return to.Placed()
  })
})
expectType<Workflow.Workflow<typeof Cart, Busy | Rejected, Stock>>(plain)

// The undo's own errors arrive as `CompensationFailed`, even if a flag chooses the activity.
const [held, reserved] = [hold.with(() => "lamp"), reserve.with(() => "lamp")]
const undoable = Cart.implement({
  Place: Workflow.perform(Cart, "Place", { count: isPreferred ? reserved : held }).join(Join.all, ({ to }) =>
    to.Placed()
  )
})
expectType<Workflow.Workflow<typeof Cart, Busy | CompensationFailed, Stock | Audit>>(undoable)

// A branch that was declared elsewhere is checked against the state's payload.
const bySku = reserve.with(({ payload }: { payload: { sku: string } }) => payload.sku)
expectError(Workflow.perform(Cart, "Place", { bySku }))
