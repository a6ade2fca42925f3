/**
 * Workflows for testing `final` states and exits: a monthly subscription, a payment, and a basket that calls the
 * payment as a child.
 */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { declare } from "./bothWays.ts"

/**
 * Defines the subscription. With `final` set to false, this is the older definition, from before `Active` was made
 * final.
 */
export const defineBilling = (final: boolean, isDurable = true) =>
  declare("Billing", isDurable)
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
      .split("Charge", { fee: ({ payload }) => payload, price: ({ payload }) => payload }, { concurrency: 1 })
      .journal({ fee: Schema.Int, price: Schema.Int })
      .undo({
        fee: ({ payload }) => recording(`refund fee ${payload}`),
        price: ({ payload }) => recording(`refund ${payload}`)
      })
      .join(Join.all, ({ payload, to }) => to.Pending(payload)),
    Pending: definition
      .wait("Pending", {
        Settle: ({ payload, to }) => to.Active(payload),
        SettleLater: ({ payload, to }) => to.Active.after("1 day", payload),
        Break: () => Effect.die("bug"),
        Refuse: ({ to }) => to.Refused()
      })
      .undo(({ payload, result }) => result?._tag === "Active" && recording(`unsettle ${payload}`)),
    Active: definition
      .wait("Active", { Renew: ({ payload, to }) => to.Charge(payload + 1) })
      .undo(({ result }) => result && recording(`unrenew ${result.payload}`))
  })
}

/** The compensations that a rollback runs while the given month is pending. */
export const refundsOf = (month: number): ReadonlyArray<string> => [
  `refund ${month}`,
  `refund fee ${month}`,
  ...(month === 1 ? [] : [`unrenew ${month}`])
]

export const definePayment = (isDurable: boolean) =>
  declare("Payment", isDurable)
    .state("Send", Schema.Literals(["paid", "paidLater", "held", "lost"]), ["Paid", "Sent"])
    .state("Sent", Schema.String, ["Mail"], { final: true })
    .state("Mail", Schema.String, ["Held", "Lost"])
    .exit("Paid", Schema.Void, { final: true })
    .exit("Held", Schema.Void)
    .exit("Lost", Schema.Void, { rollback: true })
    .start("Send")

export class Payment extends definePayment(true) {}

export const payment = (record: (what: string) => void, definition: ReturnType<typeof definePayment> = Payment) =>
  definition.implement({
    Send: definition
      .task("Send", ({ payload, to }) => {
        if (payload === "paidLater") return to.Paid.after("20 millis")
        return payload === "paid" ? to.Paid() : to.Sent(payload)
      })
      .undo(() => record("unsend")),
    Sent: definition.task("Sent", ({ payload, to }) => to.Mail(payload)).undo(() => record("unmail")),
    Mail: ({ payload, to }) => (payload === "lost" ? to.Lost() : to.Held())
  })

/** Calls `Payment` as a child twice, once from a state and once from a branch, and then rolls back. */
export const defineBasket = (isDurable: boolean) =>
  declare("Basket", isDurable)
    .state("Reserve", Schema.Literals(["paid", "paidLater", "held", "lost"]), ["Pay"])
    .state("Pay", Schema.Literals(["paid", "paidLater", "held", "lost"]), ["Tip", "Off"])
    .state("Tip", Schema.Literals(["paid", "paidLater", "held", "lost"]), ["Off"])
    .exit("Off", Schema.Void, { rollback: true })
    .start("Reserve")

export class Basket extends defineBasket(true) {}

export const basket = (
  record: (what: string) => void,
  definition: ReturnType<typeof defineBasket> = Basket,
  child: ReturnType<typeof definePayment> = Payment
) =>
  definition.implement({
    Reserve: definition.task("Reserve", ({ payload, to }) => to.Pay(payload)).undo(() => record("release")),
    Pay: Workflow.call(child, ({ payload }) => payload, {
      Paid: ({ payload, to }) => to.Tip(payload),
      Held: ({ payload, to }) => to.Tip(payload),
      Lost: ({ to }) => to.Off()
    }),
    Tip: definition
      .split("Tip", { tip: Workflow.call(child, ({ payload }) => payload) })
      .join(Join.all, ({ to }) => to.Off())
  })

/** The compensations that a basket is expected to run, for each way in which its payments can end. */
export const basketCases = [
  ["paid", ["release"]],
  ["paidLater", ["release"]],
  ["held", ["unmail", "unmail", "release"]],
  ["lost", ["unmail", "release"]]
] as const
