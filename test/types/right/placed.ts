/** Whatever names the states of a definition by record: handlers, calls, tests and a migration. */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import { CardRefused, Mixed, Order1, Order2, Parcels, Strange } from "./places.ts"

export const Charge = Order2.task("Charge", ({ payload, to }) =>
  payload.sum > 0 ? Effect.succeed(to.Review()) : Effect.fail(new CardRefused())
)
  .undo(({ input }) => Effect.log(input))
  .catchTag("CardRefused", ({ to }) => to.Check("refused"))

export const Check = Order2.split("Check", { one: () => 1, two: () => Effect.succeed(2) }).join(
  Join.all,
  ({ results, to }) => to.Charge({ sum: results.one })
)

export const Review = Order2.wait("Review", {
  Approval: ({ signal, to }) => (signal.by === "" ? to.Charge({ sum: 1 }) : to.Send()),
  Question: ({ signal, stay }) => stay(signal.length),
  Withdrawal: ({ to }) => to.Declined("withdrawn")
}).after("1 day", ({ to }) => to.Charge({ sum: 2 }))

export const Send = Order2.task(
  "Send",
  Workflow.call(Parcels, ({ input }) => input.length, {
    Posted: ({ result, to }) => to.Done(result),
    Lost: ({ to }) => to.Charge({ sum: 3 })
  })
)

export const order = Order2.implement(
  { Charge, Check, Review, Send },
  { policy: (step) => step.catch(({ to }) => to.Declined("")) }
)

export const some = Order2.handlers({
  Charge: ({ payload, to }) => (payload.sum > 0 ? to.Review() : to.Check("")),
  *Check({ emit, to }) {
    yield* emit.Progress(1)
    yield* emit.Begun()
    return to.Charge.after("1 minute", { sum: 1 })
  }
})

export const merged = Order2.implement(Order2.merge([some, { Review, Send }]), {
  policy: (step) => step.catch(({ to }) => to.Declined(""))
})

export const parcels = Workflow.layer(
  Parcels.implement({ Pack: ({ payload, to }) => (payload > 0 ? to.Posted("") : to.Lost()) })
)

export const tested = Testing.run(order, "", {
  stubs: { Charge: ({ to }) => to.Review(), Check: Effect.never },
  signals: [{ at: 1, signal: "Withdrawal" }]
})

export const moved = Durable.migrate(Order1, Order2, {
  states: {
    Enter: ({ payload, to }) => to.Check(payload),
    Bill: ({ payload, to }) => to.Charge({ sum: payload.length })
  }
})

export const outcome = (outcome: Workflow.Outcome<typeof Order2>): string =>
  outcome._tag === "Done" ? outcome.payload : outcome.payload

export const mixed = Mixed.implement(
  {
    First: ({ to }) => (Math.random() > 0.5 ? to.Second("") : to.Fourth()),
    Second: ({ payload, to }) => (payload === "" ? to.First("") : to.Third(1)),
    Third: ({ to }) => (Math.random() > 0.5 ? to.Second("") : to.End()),
    Fourth: ({ to }) => (Math.random() > 0.5 ? to.Third(1) : to.Fifth(1)),
    Fifth: ({ to }) => to.End()
  },
  { policy: (step) => step.catch(({ to }) => to.Gone("")) }
)

export const strange = Strange.implement({
  constructor: ({ payload, to }) => to.toString(payload),
  toString: ({ payload, to }) => to["1"](payload),
  1: ({ payload, to }) => to.valueOf(payload)
})

export const schema = Schema.toStandardSchemaV1(Strange.outcome())
