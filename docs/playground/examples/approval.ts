// An expense waits for a decision. Send one with the buttons above the diagram.
// Try it: change `{ by: "Ada" }` to `{ name: "Ada" }`, to send a wrong payload.
import { Console, Effect, Schema } from "effect"
import { Workflow } from "sluice"

class Expense extends Workflow.define("Expense")
  .signal("Approve", Schema.Struct({ by: Schema.String }))
  .signal("Reject", Schema.String)
  .state("Review", Schema.Int, ["Pay", "Rejected"])
  .state("Pay", Schema.Int, ["Paid"])
  .exit("Paid", Schema.Int)
  .exit("Rejected", Schema.String)
  .start("Review") {}

export const workflow = Expense.implement({
  Review: Expense.wait("Review", {
    *Approve({ payload, signal, to }) {
      yield* Console.log(`Approved by ${signal.by}`)
      return to.Pay(payload)
    },
    Reject: ({ signal, to }) => to.Rejected(signal)
  }).after("3 days", ({ to }) => to.Rejected("nobody answered")),

  *Pay({ payload, to }) {
    yield* Effect.sleep("500 millis")
    return to.Paid(payload)
  }
})

export const input: Workflow.Input<typeof Expense> = 12_000

// The playground shows a button for each of these.
export const buttons = {
  Approve: (id: string) => workflow.signal(id, "Approve", { by: "Ada" }),
  Reject: (id: string) => workflow.signal(id, "Reject", "no receipt")
}
