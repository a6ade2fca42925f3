// Rejects the undeclared transition from Quote to Shipped, in every form of handler that the manual teaches.
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Targets, Transition } from "sluice/types"
import { match } from "ts-pattern"
import { ping } from "../right/activities.ts"

const places = {
  Quote: { to: { Approve: true } },
  Approve: { to: { Approve: true, Shipped: true } },
  Shipped: {}
} as const
const begin = <const Name extends string>(name: Name) =>
  Workflow.define(name).signal("Go").signal("Ask", Schema.Void, { reply: Schema.Int })

class Sale extends begin("Sale").places(places).never({ reach: "Shipped", without: "Approve" }).start("Quote") {}
class Child extends Workflow.define("Child").state("Work", Schema.Void, ["Done"]).exit("Done").start("Work") {}

const Quote = Sale.task("Quote", async ({ to }) => to.Approve())
const Approve = Sale.task("Approve", ({ attempt, to }) => (attempt > 1 ? to.Approve() : to.Shipped()))
const one = () => 1
const items = Sale.forEach("Quote", () => [1], one)

// Functions that are written in place.
Sale.implement({ Approve, Quote: ({ to }) => to.Shipped() }) // expect: "'Shipped' does not exist"
Sale.handlers({ Quote: async ({ to }) => to.Shipped() }) // expect: "'Shipped' does not exist"
Sale.handlers({
  *Quote({ to }) {
    yield* Effect.void
    return to.Shipped() // expect: "'Shipped' does not exist"
  }
})
Sale.task("Quote", ({ to }) => Effect.as(Effect.void, to.Shipped())) // expect: "'Shipped' does not exist"
Sale.task("Quote", ({ to }) => to.Shipped.after("1 day")) // expect: "'Shipped' does not exist"
Sale.task("Quote", ({ attempt, to }) => match(attempt).otherwise(() => to.Shipped())) // expect: "'Shipped' does not exist"
Sale.handlers({ Quote: Durable.once(({ to }) => Effect.succeed(to.Shipped())) }) // expect: "'Shipped' does not exist"
Sale.split("Quote", { one }).join(Join.all, ({ to }) => to.Shipped()) // expect: "'Shipped' does not exist"
items.join(Join.all, ({ to }) => to.Shipped()) // expect: "'Shipped' does not exist"
Workflow.perform(Sale, "Quote", { ping: ping.with(() => {}) }).join(Join.all, ({ to }) => to.Shipped()) // expect: "'Shipped' does not exist"
Sale.wait("Quote", { Go: ({ to }) => to.Shipped() }) // expect: "'Shipped' does not exist"
Sale.wait("Quote", { Ask: ({ to }) => to.Shipped().reply(1) }) // expect: "'Shipped' does not exist"
Sale.wait("Quote", {}).after("1 day", ({ to }) => to.Shipped()) // expect: "'Shipped' does not exist"
Sale.poll("Quote", ({ to }) => to.Shipped(), { schedule: "1 second" }) // expect: "'Shipped' does not exist"
Sale.handlers({ Quote: Workflow.call(Child, () => {}, { Done: ({ to }) => to.Shipped() }) }) // expect: "'Shipped' does not exist"
Sale.task(
  "Quote",
  Workflow.call(Child, () => {}, { Done: ({ to }) => to.Shipped() }) // expect: "'Shipped' does not exist"
)
Quote.catch(({ to }) => to.Shipped()) // expect: "'Shipped' does not exist"
Quote.catchTag("Rejected", ({ to }) => to.Shipped()) // expect: "'Shipped' does not exist"
Quote.catchTags({ Rejected: ({ to }) => to.Shipped() }) // expect: "'Shipped' does not exist"
Quote.on({ Go: ({ to }) => to.Shipped() }) // expect: "'Shipped' does not exist"
Quote.after("1 day", ({ to }) => to.Shipped()) // expect: "'Shipped' does not exist"
Sale.implement({ Approve, Quote }, { policy: (step) => step.catch(({ to }) => to.Shipped()) }) // expect: "'Shipped' does not exist"
Sale.implement({ Approve, Quote }, { policy: (step) => step.on({ Go: ({ to }) => to.Shipped() }) }) // expect: "'Shipped' does not exist"

// Functions with a typed context.
export const typed = ({ to }: Workflow.Context<typeof Sale, "Quote">) => to.Shipped() // expect: "'Shipped' does not exist"
export const onGo = ({ to }: Workflow.SignalContext<typeof Sale, "Quote", "Go">) => to.Shipped() // expect: "'Shipped' does not exist"
const approve = ({ to }: Workflow.Context<typeof Sale, "Approve">) => to.Shipped()
Sale.handlers({ Quote: approve }) // expect: "Approve"
Sale.handlers({ Quote: Sale.task("Quote", approve) }) // expect: "is for state 'Approve'"

// One function for several states.
const ship = ({ to }: { to: Targets<typeof Sale, "Shipped"> }) => to.Shipped()
const go =
  <Target extends string>(target: Target) =>
  ({ to }: { to: Record<Target, () => Transition<typeof Sale, Target>> }) =>
    to[target]()
Sale.handlers({ Quote: go("Approve"), Approve: Sale.task("Approve", go("Approve")).timeout(1).catch(ship) })
Sale.handlers({ Quote: ship }) // expect: "Shipped"
Sale.task("Quote", ship) // expect: "Shipped"
Sale.task("Quote", go("Shipped")) // expect: "Shipped"
Sale.wait("Quote", { Go: ship }) // expect: "Shipped"
Quote.catch(ship) // expect: "Shipped"
Quote.after("1 day", ship) // expect: "Shipped"
items.join(Join.all, ship) // expect: "Shipped"
Sale.handlers({ Quote: Workflow.call(Child, () => {}, { Done: ship }) }) // expect: "Shipped"

// A generic factory, and a table in which a target was replaced.
export const declareSale = <const Name extends string>(name: Name) => {
  class Made extends begin(name).places(places).start("Quote") {}
  Made.task("Quote", ({ to }) => to.Shipped()) // expect: "'Shipped' does not exist"
}
class Packed extends begin("Packed")
  .places({ ...places, Approve: { to: { Pack: true } }, Pack: { to: { Shipped: true } } })
  .start("Quote") {}
Packed.task("Approve", ({ to }) => to.Shipped()) // expect: "'Shipped' does not exist"

// A union of states is not checked, because this correct program has the same type as an incorrect one.
export const either = (state: "Quote" | "Approve") =>
  Sale.task(state, ({ to }) => (state === "Approve" ? to.Shipped() : to.Approve()))
