/** Rejects a deadline that stays, and a reminder that cannot. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

class Order extends Workflow.define("Order")
  .signal("Approve")
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

const Ask = Order.wait("Ask", { Approve: ({ to }) => to.Done() })

// expect: ".after must leave the state: to stay, write .remind(name, limit, handler)"
export const stays = Ask.after("1 day", ({ stay }) => stay())

// expect: ".after must leave the state: to stay, write .remind(name, limit, handler)"
export const repeats = Ask.after("1 day", ({ stay }) => Effect.succeed(stay.after("1 day")))

// expect: "state 'Ask': this .remind never stays, so it is a deadline: write .after(limit, handler)"
export const leaves = Ask.remind("nudge", "1 day", ({ to }) => to.Done())
