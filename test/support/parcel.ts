/** A workflow that stays in its `Pack` state until it is cancelled, and handles address changes in the meantime. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

export class Parcel extends Workflow.durable("Parcel", { timeout: Infinity })
  .signal("Cancel", Schema.Struct({ why: Schema.NonEmptyString }), { reply: Schema.String })
  .signal("Move", Schema.Struct({ to: Schema.NonEmptyString }))
  .store({ address: Schema.String }, { address: "Paris" })
  .state("Pack", Schema.String, ["Sent"])
  .exit("Sent", Schema.String)
  .exit("Cancelled", Schema.String)
  .fallback(["Cancelled"])
  .start("Pack") {}

export const parcel = Parcel.implement(
  {
    Pack: Parcel.task("Pack", ({ to }) => Effect.as(Effect.never, to.Sent(""))).on({
      Move: ({ signal, stay, store }) => Effect.as(store.set("address", signal.to), stay())
    })
  },
  {
    policy: (step) =>
      step.on({
        Cancel: ({ signal, store, to }) =>
          Effect.map(store.get("address"), (address) => to.Cancelled(signal.why).reply(`not sent to ${address}`))
      })
  }
)
