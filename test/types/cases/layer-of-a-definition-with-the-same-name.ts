/** Rejects the Layer of another definition that has the same name. */
import { Effect, type Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Scheduler from "sluice/scheduler"

class Billing extends Workflow.define("Order")
  .state("Begin", Schema.Void, ["Billed"])
  .exit("Billed", Schema.String)
  .start("Begin") {}
class Shipping extends Workflow.define("Order")
  .state("Begin", Schema.Void, ["Shipped"])
  .exit("Shipped", Schema.Number)
  .start("Begin") {}
class Either extends Workflow.define("Order")
  .state("Begin", Schema.Void, ["Billed", "Shipped"])
  .exit("Billed", Schema.String)
  .exit("Shipped", Schema.Number)
  .start("Begin") {}
class OtherPayload extends Workflow.define("Order")
  .state("Begin", Schema.Void, ["Billed"])
  .exit("Billed", Schema.Number)
  .start("Begin") {}

const shipping = Workflow.layer(Shipping.implement({ Begin: ({ to }) => to.Shipped(1) }))
const either = Workflow.layer(
  Either.implement({ Begin: ({ to }) => (Math.random() > 0.5 ? to.Billed("") : to.Shipped(1)) })
)
const otherPayload = Workflow.layer(OtherPayload.implement({ Begin: ({ to }) => to.Billed(1) }))

export const ofAnother: Effect.Effect<unknown> = Effect.provide(Billing.run(), shipping) // expect: "'Billing'"
export const ofMore: Effect.Effect<unknown> = Effect.provide(Billing.run(), either) // expect: "'Billing'"
export const ofLess: Effect.Effect<unknown> = Effect.provide(Either.run(), shipping) // expect: "'Either'"
export const ofOtherPayload: Effect.Effect<unknown> = Effect.provide(Billing.run(), otherPayload) // expect: "'Billing'"
export const layer: Layer.Layer<Billing> = shipping // expect: "'Billing'", "'Shipping'"

class Nightly extends Scheduler.define("Jobs", { bill: Scheduler.job(Billing, {}) }) {}
class Weekly extends Scheduler.define("Jobs", { ship: Scheduler.job(Shipping, {}) }) {}
export const ofOtherJobs: Effect.Effect<unknown, never, Shipping> = Effect.provide(Nightly.list(), Weekly.layer()) // expect: "'Nightly'"
