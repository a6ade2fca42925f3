/** The changes to an expense approval, which asks a manager, then two departments at once, and then pays in a child. */
import { changesOf, migrate, type NamedEdits, remind, waitIn } from "./edits.ts"

const manager = `Order.wait("Manager", { Approve: (c) => c.to.Board(c.payload), Withdraw: (c) => c.to.Refused() })`
const timers = `${remind('"1 day"')}.after("7 days", (c) => c.to.Refused())`
const board = (branches: ReadonlyArray<string>, join = "Join.all") =>
  `Order.split("Board", { ${branches.map((name) => `${name.toLowerCase()}: Workflow.signal("${name}")`).join(", ")} }).join(${join}, (c) => c.to.Pay(c.payload))`
const expense = `
export class Payout extends Workflow.durable("Payout", { timeout: "30 days" }).state("Send", z.object({ cents: z.int() }), ["Sent"]).exit("Sent", z.string()).start("Send") {}
export const payout = Payout.implement({ Send: Payout.task("Send", (c) => Effect.map(work("pay", c, c.payload.cents), (id) => c.to.Sent(id))).undo(undo) })
const Claim = z.object({ by: z.email(), cents: z.int(), note: z.string().max(500) })
export class Order extends Workflow.durable("Order", { timeout: "200 days", version: 1 })
  .signal("Approve").signal("Finance").signal("Legal").signal("Withdraw")
  .state("Budget", Claim, ["Manager"])
  .state("Manager", Claim, ["Board", "Refused"])
  .state("Board", Claim, ["Pay", "Refused"])
  .state("Pay", Claim, ["Paid"])
  .exit("Paid")
  .exit("Refused", z.void(), { rollback: true })
  .start("Budget") {}
export const order = Order.implement({
  Budget: Order.task("Budget", (c) => Effect.as(work("budget", c), c.to.Manager(c.payload))).undo(undo),
  Manager: ${manager}${timers},
  Board: ${board(["Finance", "Legal"])}.after("10 days", (c) => c.to.Refused()),
  Pay: Workflow.call(Payout, (c) => ({ cents: c.payload.cents }), { Sent: (c) => c.to.Paid() })
})
export const input = () => ({ by: "ada@example.com", cents: 900, note: "taxi" })
export const forward = { Approve: undefined, Finance: undefined, Legal: undefined }
export const steps = ["budget", "pay"]`
const both = board(["Finance", "Legal"])

// biome-ignore format: One change per line is easier to scan.
const expenseEdits: ReadonlyArray<NamedEdits> = [
  ["a third department must agree", ['.signal("Withdraw")', '.signal("Withdraw").signal("Security")'], [both, board(["Finance", "Legal", "Security"])], ["Legal: undefined", "Legal: undefined, Security: undefined"]],
  ["one department is enough", [both, board(["Finance", "Legal"], "Join.any")]],
  ["a department no longer has to agree", ['.signal("Legal").signal("Withdraw")', '.signal("Withdraw")'], [both, board(["Finance"])], [", Legal: undefined", ""]],
  ["the departments agree one after the other", ['"Board", Claim, ["Pay", "Refused"])', '"Board", Claim, ["Counsel", "Refused"]).state("Counsel", Claim, ["Pay", "Refused"])'], [both, `${waitIn("Board", "Finance: (c) => c.to.Counsel(c.payload)")}.after("10 days", (c) => c.to.Refused()),\n  Counsel: ${waitIn("Counsel", "Legal: (c) => c.to.Pay(c.payload)")}`]],
  ["small claims skip the departments", ['"Manager", Claim, ["Board"', '"Manager", Claim, ["Pay", "Board"'], ["Approve: (c) => c.to.Board(c.payload)", "Approve: (c) => (c.payload.cents < 1000 ? c.to.Pay(c.payload) : c.to.Board(c.payload))"]],
  ["the manager's wait becomes an automatic approval", [manager + timers, "(c) => (c.payload.cents < 1000 ? c.to.Board(c.payload) : c.to.Refused())"], ['.after("10 days"', '.on({ Approve: (c) => c.stay(), Withdraw: (c) => c.to.Refused() }).after("10 days"']],
  ["the reminder repeats every day", ["c.stay()", 'c.stay.after("1 day")']],
  ["the manager has three days, with no reminder", [timers, '.after("3 days", (c) => c.to.Refused())']],
  ["the departments' signals are dropped if they come early", ['.signal("Finance").signal("Legal")', '.signal("Finance", z.void(), { early: "drop" }).signal("Legal")']],
  ["the payout's result becomes an object", ['.exit("Sent", z.string())', '.exit("Sent", z.object({ id: z.string() }))'], ["c.to.Sent(id)", "c.to.Sent({ id })"]],
  ["the payout gains a first state", ['.state("Send", z.object', '.state("Verify", z.object({ cents: z.int() }), ["Send"]).state("Send", z.object'], ['start("Send")', 'start("Verify")'], ["implement({ Send:", 'implement({ Verify: (c) => Effect.as(work("verify", c), c.to.Send(c.payload)), Send:']],
  ["the budget is no longer reserved, with a migration", ['  .state("Budget", Claim, ["Manager"])\n', ""], ['start("Budget")', 'start("Manager")'], ['  Budget: Order.task("Budget", (c) => Effect.as(work("budget", c), c.to.Manager(c.payload))).undo(undo),\n', ""], ...migrate("states: { Budget: (c) => c.to.Manager(c.payload) }, undo: { Budget: undo }")]
]

export const expenseChanges = changesOf(expense, expenseEdits)
