/** Rejects mistakes in signal and timer handlers that run concurrently with a state's work. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

class Order extends Workflow.define("Order")
  .signal("Cancel", Schema.Void, { reply: Schema.String })
  .signal("Change", Schema.Int)
  .signal("Move", Schema.String)
  .state("Charge", Schema.Int, ["Pack", "Charge"])
  .state("Pack", Schema.Int, ["Sent"])
  .exit("Sent", Schema.Int)
  .exit("Cancelled", Schema.Void)
  .fallback(["Cancelled"])
  .start("Charge") {}

const Charge = Order.task("Charge", ({ payload, to }) => to.Pack(payload))
const Pack = Order.task("Pack", ({ payload, to }) => to.Sent(payload))

export const misspelt = Charge.on({
  Cancle: ({ to }) => to.Cancelled() // expect: "'Cancle' is not a signal of 'Order'. Its signals:", '"Cancel" | "Change" | "Move"'
})
export const noTarget = Charge.on({
  Change: ({ signal, to }) => to.Sent(signal) // expect: "Property 'Sent' does not exist", '"Cancelled"', '"Charge"', '"Pack"'
})
export const unanswered = Charge.on({
  Cancel: ({ to }) => to.Cancelled() // expect: "state 'Charge' gives no reply to its signal", 'to.Cancelled(...).reply(...)'
})
export const nothing = Charge.on({
  Move: ({ signal }) => Effect.log(signal) // expect: "state 'Charge' must return a transition on every path"
})
export const stayItself = Pack.remind("nudge", "1 day", ({ stay }) => stay) // expect: "state 'Pack' returns a function instead of the result of 'stay': call it"
export const noDuration = Pack.remind("nudge", "1 dy", ({ stay }) => stay()) // expect: '"1 dy"'
export const undeclared = Pack.after("1 day", ({ to }) => to.Charge(1)) // expect: "Property 'Charge' does not exist"
export const again = Pack.remind("nudge", "1 day", ({ stay }) => stay.after("1 dy")) // expect: '"1 dy"'
const handlers = { Charge: Order.task("Charge", ({ payload, to }) => [to.Pack(1), to.Charge(payload)][0]!), Pack }
// expect: "no policy goes to the fallback 'Cancelled': use { policy: (step) =>"
export const neverTaken = Order.implement(handlers, { policy: (step) => step.on({ Move: ({ stay }) => stay() }) })
export const wrongPolicy = Workflow.define("Wrong").signal("Skip", Schema.Void, { early: "dorp" }) // expect: '"dorp"'

class Release extends Workflow.define("Release")
  .signal("Tested", Schema.Int)
  .signal("Price", Schema.Int, { reply: Schema.Int })
  .state("Wait", Schema.Array(Schema.String), ["Published"])
  .exit("Published", Schema.Int)
  .start("Wait") {}

export const answered = Release.split("Wait", {
  price: Workflow.signal("Price") // expect: "the signal 'Price' has a reply, which a branch cannot give: use .on or .wait"
})
export const unknown = Release.split("Wait", {
  tested: Workflow.signal("Testd") // expect: '"Testd"', '"Tested"'
})
export const noBoolean = Release.split("Wait", {
  tested: Workflow.signal("Tested", ({ signal }) => signal) // expect: "'number'", "'boolean'"
})
