/**
 * Checks the types of signal and timer handlers that run concurrently with a state's work, and of signals as branches.
 */
import { Data, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { expectType } from "tsd"

class Busy extends Data.TaggedError("Busy") {}
declare const pack: (order: string) => Effect.Effect<string>
declare const remind: (order: string) => Effect.Effect<void, Busy>

class Order extends Workflow.define("Order")
  .signal("Cancel", Schema.String, { reply: Schema.Int })
  .signal("Move", Schema.String)
  .signal("Skip", Schema.Void, { early: "drop" })
  .signals({ Ask: { payload: Schema.Int, reply: Schema.Int, early: "keep" } })
  .store({ address: Schema.String })
  .state("Pack", Schema.String, ["Sent", "Late"])
  .exit("Sent", Schema.String)
  .exit("Late", Schema.String)
  .exit("Cancelled", Schema.String)
  .fallback(["Cancelled"])
  .start("Pack") {}

// A signal that is dropped in its turn has the types of any other, in both forms of declaration.
class Call extends Workflow.define("Call")
  .signal("Bye", Schema.String, { early: "drop" })
  .signals({ Who: { reply: Schema.Int, early: "drop" } })
  .state("Talking", Schema.Void, ["Ended"])
  .exit("Ended", Schema.String)
  .start("Talking") {}

Call.wait("Talking", {
  Bye: ({ signal, to }) => {
    expectType<string>(signal)
    return to.Ended(signal)
  },
  Who: ({ stay }) => stay(1)
})

// A signal handler receives both the state's payload and the signal's. It can stay in the state or leave it.
const Pack = Order.task("Pack", ({ payload, to }) => Effect.map(pack(payload), to.Sent))
  .on({
    Move: ({ payload, signal, state, stay, store }) => {
      expectType<string>(payload)
      expectType<string>(signal)
      expectType<"Pack">(state)
      return Effect.as(store.set("address", signal), stay())
    },
    Ask: ({ signal, stay }) => stay(signal + 1)
  })
  .remind("nudge", "1 day", ({ payload, stay }) => Effect.as(remind(payload), stay.after("1 day")))
  .after("3 days", ({ payload, to }) => to.Late(payload))

// The shared policy can handle a signal for every state, and its catch also covers the timer handler's error.
const order = Order.implement(
  { Pack },
  {
    policy: (step) =>
      step.on({ Cancel: ({ signal, to }) => to.Cancelled(signal).reply(1) }).catch(({ to }) => to.Cancelled(""))
  }
)
expectType<Workflow.Workflow<typeof Order, never, never>>(order)

// Without that catch, the timer handler's error becomes an error of the workflow.
expectType<Workflow.Workflow<typeof Order, Busy, never>>(
  Order.implement(
    { Pack },
    { policy: (step) => step.on({ Cancel: ({ signal, to }) => to.Cancelled(signal).reply(1) }) }
  )
)

class Release extends Workflow.define("Release")
  .signal("Tested", Schema.Int)
  .signal("Signed", Schema.String)
  .state("Wait", Schema.Array(Schema.String), ["Published"])
  .exit("Published", Schema.Struct({ tested: Schema.Int, signed: Schema.String }))
  .start("Wait") {}

// `Workflow.signal` can be a branch or the work of an item. Its result is the signal's payload.
Release.split("Wait", {
  tested: Workflow.signal("Tested", ({ payload, signal }) => payload.length === signal),
  signed: Workflow.signal("Signed")
}).join(Join.all, ({ results, to }) => {
  expectType<{ readonly tested: number; readonly signed: string }>(results)
  return to.Published(results)
})
Release.forEach(
  "Wait",
  ({ payload }) => payload,
  Workflow.signal("Signed", ({ item, signal }) => item === signal)
).join(Join.atLeast(2), ({ results, to }) => {
  const { value } = results.successes[0]!
  expectType<string>(value)
  return to.Published({ tested: 1, signed: value })
})
