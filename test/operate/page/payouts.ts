/**
 * Two versions of a payout workflow, and a batch workflow that calls it. Version 2 renames a state and makes a field
 * secret.
 */
import { Effect, Redacted, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"

const Secret = Schema.RedactedFromValue(Schema.String)
const Asked = Schema.Struct({ cents: Schema.Int, pin: Secret })

export class Old extends Workflow.durable("Payout", { timeout: Infinity })
  .signal("Approval")
  .state("Check", Asked, ["Book"])
  .state("Book", Schema.Struct({ cents: Schema.Int, iban: Schema.String }), ["Approve"])
  .state("Approve", Schema.Int, ["Paid"])
  .exit("Paid")
  .start("Check") {}

export class Payout extends Workflow.durable("Payout", { version: 2, timeout: Infinity })
  .failure(CompensationFailed)
  .signal("Approval")
  .state("Check", Asked, ["Book", "Paid", "Failed"])
  .state("Book", Schema.Struct({ cents: Schema.Int, iban: Secret }), ["Review"])
  .state("Review", Schema.Int, ["Paid"])
  .exit("Paid")
  .exit("Failed")
  .start("Check") {}

/** The amounts whose bookings were undone. */
export const unbooked: Array<number> = []

export const old = Old.implement({
  Check: ({ payload: { cents }, to }) => to.Book({ cents, iban: "DE89370400" }),
  Book: ({ payload, to }) => to.Approve(payload.cents),
  Approve: Old.wait("Approve", { Approval: ({ to }) => to.Paid() })
})

export const payout = Payout.implement({
  Check: ({ payload: { cents }, to }) => {
    if (cents < 0) return to.Failed()
    return cents < 100 ? to.Paid() : to.Book({ cents, iban: Redacted.make("DE89370400") })
  },
  Book: Payout.task("Book", ({ payload, to }) => Effect.succeed(to.Review(payload.cents))).undo(
    ({ payload }) => void unbooked.push(payload.cents)
  ),
  Review: Payout.wait("Review", { Approval: ({ to }) => to.Paid() }).after("90 minutes", ({ to }) => to.Paid())
})

export const migrations = [
  Durable.migrate(Old, Payout, {
    states: {
      Book: ({ payload, to }) => to.Book({ ...payload, iban: Redacted.make(payload.iban) }),
      Approve: ({ payload, to }) => to.Review(payload)
    }
  })
]

export const asked = (cents: number) => ({ cents, pin: Redacted.make("hunter2") })

export class Batch extends Workflow.durable("Batch", { timeout: Infinity })
  .failure(CompensationFailed)
  .state("Next", Schema.Int, ["Pay", "Sent"])
  .state("Pay", Schema.Int, ["Next"])
  .exit("Sent")
  .start("Next") {}

/** Calls as many payouts as its input says. */
export const batch = Batch.implement({
  Next: ({ payload, to }) => (payload === 0 ? to.Sent() : to.Pay(payload)),
  Pay: Workflow.call(Payout, () => asked(1), {
    Paid: ({ payload, to }) => to.Next(payload - 1),
    Failed: ({ payload, to }) => to.Next(payload - 1)
  })
})
