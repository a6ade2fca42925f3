/**
 * Workflows for testing `final` states and exits: a monthly subscription, a payment, and a basket that calls the
 * payment as a child.
 */
import { Effect, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"

/**
 * Defines the subscription. With `final` set to false, this is the older definition, from before `Active` was made
 * final.
 */
export const defineBilling = (final: boolean) =>
  Workflow.define("Billing")
    .failure(CompensationFailed)
    .signal("Settle")
    .signal("SettleLater")
    .signal("Renew")
    .signal("Break")
    .signal("Refuse")
    .state("Charge", Schema.Int, ["Pending"])
    .state("Pending", Schema.Int, ["Active", "Refused"])
    .state("Active", Schema.Int, ["Charge"], { final })
    .exit("Refused", Schema.Void, { rollback: true })
    .start("Charge", "Active")

export class Billing extends defineBilling(true) {}

/** Implements the subscription. Each compensation reports what it undoes to the callback. */
export const billing = (record: (what: string) => void, definition: ReturnType<typeof defineBilling> = Billing) => {
  const recording = (what: string) => Effect.sync(() => record(what))
  return definition.implement({
    Charge: definition
      .split("Charge", { fee: ({ payload }) => payload })
      .journal({ fee: Schema.Int })
      .compensate({ fee: ({ value }) => recording(`refund fee ${value}`) })
      .join(Join.all, ({ payload, to }) => to.Pending(payload))
      .compensate({ Pending: ({ payload }) => recording(`refund ${payload}`) }),
    Pending: definition
      .wait("Pending", {
        Settle: ({ payload, to }) => to.Active(payload),
        SettleLater: ({ payload, to }) => to.Active.after("1 day", payload),
        Break: () => Effect.die("bug"),
        Refuse: ({ to }) => to.Refused()
      })
      .compensate({ Active: ({ payload }) => recording(`unsettle ${payload}`) }),
    Active: definition
      .wait("Active", { Renew: ({ payload, to }) => to.Charge(payload + 1) })
      .compensate({ Charge: ({ payload }) => recording(`unrenew ${payload}`) })
  })
}

/** The compensations that a rollback runs while the given month is pending. */
export const refundsOf = (month: number): ReadonlyArray<string> => [
  `refund ${month}`,
  `refund fee ${month}`,
  ...(month === 1 ? [] : [`unrenew ${month}`])
]

export class Payment extends Workflow.define("Payment")
  .failure(CompensationFailed)
  .state("Send", Schema.Literals(["paid", "paidLater", "held", "bug"]), ["Paid", "Sent"])
  .state("Sent", Schema.String, ["Mail"], { final: true })
  .state("Mail", Schema.String, ["Held"])
  .exit("Paid", Schema.Void, { final: true })
  .exit("Held", Schema.Void)
  .start("Send") {}

export const payment = (record: (what: string) => void) =>
  Payment.implement({
    Send: Payment.task("Send", ({ payload, to }) => {
      if (payload === "paidLater") return to.Paid.after("20 millis")
      return payload === "paid" ? to.Paid() : to.Sent(payload)
    }).compensate({ Paid: () => record("unsend"), Sent: () => record("unsend") }),
    Sent: Payment.task("Sent", ({ payload, to }) => to.Mail(payload)).compensate({ Mail: () => record("unmail") }),
    Mail: ({ payload, to }) => (payload === "bug" ? Effect.die("bug") : Effect.succeed(to.Held()))
  })

/** Calls `Payment` as a child twice, once from a state and once from a branch, and then rolls back. */
export class Basket extends Workflow.define("Basket")
  .failure(CompensationFailed)
  .state("Reserve", Schema.Literals(["paid", "paidLater", "held", "bug"]), ["Pay"])
  .state("Pay", Schema.Literals(["paid", "paidLater", "held", "bug"]), ["Tip"])
  .state("Tip", Schema.Literals(["paid", "paidLater", "held", "bug"]), ["Off"])
  .exit("Off", Schema.Void, { rollback: true })
  .start("Reserve") {}

export const basket = (record: (what: string) => void) =>
  Basket.implement({
    Reserve: Basket.task("Reserve", ({ payload, to }) => to.Pay(payload)).compensate({ Pay: () => record("release") }),
    Pay: Workflow.call(Payment, ({ payload }) => payload, {
      Paid: ({ payload, to }) => to.Tip(payload),
      Held: ({ payload, to }) => to.Tip(payload)
    }),
    Tip: Basket.split("Tip", { tip: Workflow.call(Payment, ({ payload }) => payload) }).join(Join.all, ({ to }) =>
      to.Off()
    )
  })

/** The compensations that a basket is expected to run, for each way in which its payments can end. */
export const basketCases = [
  ["paid", ["release"]],
  ["paidLater", ["release"]],
  ["held", ["unmail", "unmail", "release"]],
  ["bug", ["unmail", "release"]]
] as const
