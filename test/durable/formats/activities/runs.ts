/** A run that has performed an activity, and was killed in the `.catch` of an item that it had refunded. */
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"

export class Sale extends Workflow.durable("Sale", { timeout: "100 days" })
  .state("Reserve", Schema.String, ["Charge"])
  .state("Charge", Schema.Void, ["Unpaid"])
  .exit("Unpaid", Schema.Void, { rollback: true })
  .start("Reserve") {}

export const salesWith = (request: (what: string, key: string) => Effect.Effect<string, string>) => {
  const reserve = Workflow.activity(
    (item: string, { run }) => request(`reserve ${item}`, run.idempotencyKey),
    Schema.String
  ).undo(({ input, run }) => request(`release ${input}`, run.workKey))
  const Reserve = Workflow.perform(Sale, "Reserve", { item: reserve.with(({ payload }) => payload) }).join(
    Join.all,
    ({ to }) => to.Charge()
  )
  const Charge = Sale.forEach(
    "Charge",
    () => ["card"],
    ({ run }) => request("charge", run.idempotencyKey),
    { name: ({ item }) => item }
  )
    .journal(Schema.String)
    .policy((item) => item.catch(({ error, run }) => request(`voucher for ${error}`, run.idempotencyKey)))
    .undo(({ run }) => request("refund", run.workKey))
    .join(Join.all, ({ to }) => to.Unpaid())
  return Durable.layer(Sale.implement({ Charge, Reserve }))
}

const sales = salesWith((what, key) => {
  console.log(what, key)
  if (what === "charge") return Effect.fail("no answer")
  return what.startsWith("voucher") ? Effect.never : Effect.succeed("ok")
})

export const leave = Effect.flatMap(Layer.build(sales), (services) =>
  Effect.provide(Effect.andThen(Durable.start(Sale, "lamp", { id: "s" }), Effect.sleep("2 seconds")), services)
)
