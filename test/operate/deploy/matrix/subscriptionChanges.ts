/** The changes to a subscription with Effect schemas, which has a trial and then three periods of ten days. */
import { changesOf, migrate, type NamedEdits } from "./edits.ts"

const active = `Order.wait("Active", { Withdraw: (c) => c.to.Ended(), Upgrade: (c) => c.to.Bill({ ...c.payload, plan: "pro" }) }).after("10 days", (c) => (c.payload.period > 2 ? c.to.Ended() : c.to.Bill(c.payload)))`
const trial = `.after("7 days", (c) => c.to.Ended())`
const subscription = `
const Plan = Schema.Literals(["starter", "team", "pro"])
const Account = Schema.Struct({ customer: Schema.String, plan: Plan, seats: Schema.Int, period: Schema.Int })
export class Order extends Workflow.durable("Order", { timeout: "400 days", version: 1 })
  .signal("Card", Schema.Struct({ token: Schema.String })).signal("Upgrade").signal("Withdraw")
  .store({ invoices: Schema.Array(Schema.String) }, { invoices: [] })
  .state("Welcome", Account, ["Trial"])
  .state("Trial", Account, ["Bill", "Ended"])
  .state("Bill", Account, ["Active"])
  .state("Active", Account, ["Bill", "Ended"])
  .exit("Ended")
  .start("Welcome") {}
export const order = Order.implement({
  Welcome: (c) => Effect.as(work("welcome", c), c.to.Trial(c.payload)),
  Trial: Order.wait("Trial", { Card: (c) => c.to.Bill(c.payload), Withdraw: (c) => c.to.Ended() })${trial},
  Bill: Order.task("Bill", function* (c) {
    const invoice = yield* work("bill", c, c.payload.seats)
    yield* c.store.append("invoices", invoice)
    return c.to.Active({ ...c.payload, period: c.payload.period + 1 })
  }),
  Active: ${active}
})
export const input = (id) => ({ customer: "c1", plan: id.endsWith("late") ? "starter" : "team", seats: 3, period: 0 })
export const forward = { Card: { token: "t" }, Upgrade: undefined }
export const steps = ["welcome", "bill"]`

// biome-ignore format: One change per line is easier to scan.
const subscriptionEdits: ReadonlyArray<NamedEdits> = [
  ["stored invoices become objects", ["Schema.Array(Schema.String)", "Schema.Array(Schema.Struct({ id: Schema.String }))"], ['"invoices", invoice)', '"invoices", { id: invoice })']],
  ["stored invoices become objects, with a migration", ["Schema.Array(Schema.String)", "Schema.Array(Schema.Struct({ id: Schema.String }))"], ['"invoices", invoice)', '"invoices", { id: invoice })'], ...migrate("store: (c) => ({ invoices: c.store.invoices?.map((id) => ({ id })) })")],
  ["seats are renamed, with a default for old runs", ["seats: Schema.Int", "licences: Schema.Int.pipe(Schema.withDecodingDefaultKey(Effect.succeed(1)))"], ["c.payload.seats", "c.payload.licences"], ["seats: 3", "licences: 3"]],
  ["the trial's length depends on the plan", ['.after("7 days"', '.after((c) => (c.payload.plan === "team" ? "14 days" : "7 days")']],
  ["a notice before each renewal, in a state of its own", ['"Active", Account, ["Bill", "Ended"])', '"Active", Account, ["Bill", "Notice", "Ended"]).state("Notice", Account, ["Bill"])'], ['.after("10 days", (c) => (c.payload.period > 2 ? c.to.Ended() : c.to.Bill(c.payload)))', '.after("7 days", (c) => (c.payload.period > 2 ? c.to.Ended() : c.to.Notice(c.payload))),\n  Notice: (c) => Effect.as(work("notice", c), c.to.Bill.after("3 days", c.payload))']],
  ["the wait for the next period becomes a delayed transition", [active, 'Order.task("Active", (c) => (c.payload.period > 2 ? c.to.Ended() : c.to.Bill(c.payload))).on({ Withdraw: (c) => c.to.Ended(), Upgrade: (c) => c.to.Bill({ ...c.payload, plan: "pro" }) })'], ["c.to.Active({", 'c.to.Active.after("10 days", {']],
  ["a retry and a dunning state for the bill", ['"Bill", Account, ["Active"])', '"Bill", Account, ["Active", "Dunning"]).state("Dunning", Account, ["Bill", "Ended"])'], ["+ 1 })\n  }),", `+ 1 })\n  }).timeout("1 hour").retry({ times: 3 }).catch((c) => c.to.Dunning(c.payload)),\n  Dunning: Order.wait("Dunning", { Card: (c) => c.to.Bill(c.payload) })${trial},`]],
  ["the welcome mail moves behind the trial", ['"Welcome", Account, ["Trial"]', '"Welcome", Account, ["Bill"]'], ['"Trial", Account, ["Bill"', '"Trial", Account, ["Welcome"'], ['start("Welcome")', 'start("Trial")'], ["Card: (c) => c.to.Bill(", "Card: (c) => c.to.Welcome("], ["c.to.Trial(", "c.to.Bill("]]
]

export const subscriptionChanges = changesOf(subscription, subscriptionEdits)
