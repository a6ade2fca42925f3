/** Runs that use what 0.3.0 added to format 7: blocks after a failure, runs that are closed for good, and shared rates. */
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import { immediately, refuse, request, service } from "../names/service.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Charge", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Charge") {}

class Batch extends Workflow.durable("Batch", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Call", Schema.Void, ["Done"])
  .exit("Done")
  .start("Call") {}

class Question extends Workflow.durable("Question", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

const order = Order.implement({
  Charge: Order.task("Charge", (context) => Effect.as(request(context, "charge"), context.to.Ship())).undo(
    (context) => context.result && request(context, "refund"),
    immediately
  ),
  Ship: (context) => request(context, "ship").pipe(Effect.andThen(refuse), Effect.as(context.to.Done()))
})

const batch = Batch.implement({
  Call: Batch.forEach(
    "Call",
    () => ["a", "b"],
    Workflow.call(Order, () => undefined)
  ).join(Join.all, ({ to }) => to.Done())
})

const question = Question.implement({
  Ask: Question.task("Ask", (context) => Effect.as(request(context, "ask"), context.to.Done())).guard(
    Guard.sharedRate("model", () => ({ limits: { calls: { limit: 1, window: "20 days" } } }))
  )
})

const work = Effect.repeat(
  Durable.work(Layer.merge(Layer.provide(Durable.layer(batch), Durable.layer(order)), Durable.layer(question)), {
    timeout: "1 minute"
  }),
  { times: 10, while: (next) => next !== undefined && next.epochMilliseconds <= Date.now() }
)
const clients = Effect.provide([Durable.client(Order), Durable.client(Batch), Durable.client(Question)])

export const leave = Effect.gen(function* () {
  service.isLeaving = true
  for (const id of ["retried", "cancelled", "closed"]) yield* Durable.start(Order, undefined, { id })
  yield* Durable.start(Order, undefined, { id: "expired", timeout: "20 days" })
  yield* Durable.start(Batch, undefined, { id: "batch" })
  for (const id of ["asked", "delayed"]) yield* Durable.start(Question, undefined, { id })
  yield* work
  yield* Durable.cancel(Order, "closed")
  yield* work
}).pipe(clients)

export const resume = Effect.gen(function* () {
  service.isLeaving = false
  service.requests = []
  yield* Durable.retry(Order, "retried")
  yield* Durable.cancel(Order, "cancelled")
  yield* Effect.flip(Durable.retry(Order, "closed"))
  yield* Durable.cancel(Batch, "batch")
  yield* work
}).pipe(clients, Effect.orDie)
