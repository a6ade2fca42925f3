/**
 * Runs during a partner's outage: a split that a full worker has parked, a retry that sleeps inside a guard, and a batch
 * that was killed in the `.catch` of a child that had timed out.
 */
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"

export class Parcel extends Workflow.durable("Parcel", { timeout: "100 days" })
  .state("Book", Schema.Void, ["Booked", "Unbooked"])
  .exit("Booked")
  .exit("Unbooked")
  .start("Book") {}

export class Notice extends Workflow.durable("Notice", { timeout: "100 days" })
  .state("Send", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Send") {}

class Payment extends Workflow.durable("Payment", { timeout: "3 seconds" })
  .state("Charge", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

export class Batch extends Workflow.durable("Batch", { timeout: "100 days" })
  .state("Bill", Schema.Void, ["Billed"])
  .exit("Billed")
  .start("Bill") {}

export const workersWith = (request: (what: string, key: string) => Effect.Effect<void, "down">) => {
  const onceMore = { times: 1, delay: "2 days", maxDelay: "2 days" } as const
  const Book = Parcel.split("Book", { carrier: ({ run }) => request("book", run.idempotencyKey) })
    .policy({ carrier: (branch) => branch.retry(onceMore) })
    .join(Join.all, ({ to }) => to.Booked())
    .catch(({ to }) => to.Unbooked())
  const Send = Notice.task("Send", ({ run, to }) => Effect.as(request("send", run.idempotencyKey), to.Sent()))
    .retry(onceMore)
    .guard((work) => work)
  const Charge = Payment.task("Charge", ({ run, to }) => Effect.as(request("charge", run.idempotencyKey), to.Paid()))
  const Bill = Batch.forEach(
    "Bill",
    () => ["ada"],
    Workflow.call(Payment, ({ item }) => item)
  )
    .policy((item) => item.catch(({ run }) => request("remind", run.idempotencyKey)))
    .join(Join.all, ({ to }) => to.Billed())
  return Durable.group()
    .add(Parcel.implement({ Book }), { concurrency: 1 })
    .add(Notice.implement({ Send }))
    .add(Batch.implement({ Bill }))
    .add(Payment.implement({ Charge }))
    .layer()
}

export const leave = Effect.gen(function* () {
  // Stored stack traces would name the folder of the clone.
  Error.stackTraceLimit = 0
  const workers = workersWith((what, key) => {
    console.log(what, key)
    return what === "remind" ? Effect.never : Effect.fail("down")
  })
  const starting = Effect.all([
    Durable.start(Parcel, undefined, { id: "p" }),
    Durable.start(Parcel, undefined, { id: "q" }),
    Durable.start(Notice, undefined, { id: "n" }),
    Durable.start(Batch, undefined, { id: "b" })
  ])
  yield* Effect.provide(Effect.andThen(starting, Effect.sleep("15 seconds")), yield* Layer.build(workers))
})
