/**
 * Builds the workflows for a test case: takes the handler of its place, and wraps it in the policies that the other
 * axes need.
 */
import { Effect } from "effect"
import type { Workflow } from "sluice"
import type { Cell } from "./cells.ts"
import { deadline } from "./circumstances.ts"
import type { Callee, Order } from "./definitions.ts"
import { type Disturbance, disturbances } from "./disturbances.ts"
import type { Step } from "./forms.ts"
import { makeParts } from "./parts.ts"
import { type Place, places } from "./places.ts"
import type { World } from "./World.ts"

/** `death` is aborted when the process dies. */
export const implement = (world: World, scenario: Cell, Order: Order, Callee: Callee, death: AbortSignal) => {
  const place: Place = places[scenario.place]
  const { policy }: Disturbance = disturbances[scenario.disturbance]
  const isWork = place.endedBy === "work"
  // Handling a backlog of signals takes until after the deadline, unless the state has work that must finish before
  // then.
  const parts = makeParts(world, scenario, Order, Callee, {
    abort: place.abort,
    callsChild: place.callsChild,
    death,
    perSignal: isWork ? 0.05 : 1
  })
  const { charge, due, guarded, isSent, undoable } = parts
  const { expire, others, own, refund } = place.abort === undefined ? parts : parts.promised
  world.time.hasPromises = place.abort !== undefined

  const listening = (step: Step) => {
    const byOn = isSent("Note") ? others : {}
    const functions = place.isWait || !isSent("Deposit") ? byOn : { ...own, ...byOn }
    return Object.keys(functions).length === 0 ? step : step.on(functions)
  }

  // Every handler has the methods of `Step`.
  let step = place.handler(parts) as Step
  if (!place.callsChild && (scenario.journal === "none" || !place.hasUndoableBranches))
    step = guarded(step, isWork ? 40 : 400)
  if (!place.refundsItself && place.charges !== 0) step = undoable(step, refund)
  step = listening(step)
  if (!place.isWait && place.endedBy !== "deadline") step = step.after(deadline * 1000, expire)
  const failure = place.abort === undefined ? "Down" : "Rejected"
  if (policy === "catch") step = step.catchTag(failure, ({ to }: Workflow.Context<Order, "Pay">) => to.Expired())

  // The casts are safe because policies do not change a handler's state, and a retry absorbs every timeout.
  const retried = <H>(handler: H) => guarded(handler as Step) as H
  const Ship = Order.task("Ship", ({ run, to }) =>
    Effect.as(
      world.ask("notice", "shipment", run.idempotencyKey, 1),
      scenario.ending === "exit" ? to.Shipped() : to.SoldOut()
    )
  )
  const openAt = (seconds: number) =>
    Effect.map(world.time.sleepUntil(seconds), () => {
      world.facts.opened = world.time.now
    })
  const order = Order.implement({
    Open: ({ to }) => Effect.as(openAt(10), to.Pay(Order.graph.version)),
    Hold: ({ payload, to }) => Effect.as(openAt(payload), to.Shipped()),
    // The cast is safe because policies do not change a handler's state.
    Pay: step as never,
    Ship: retried(Ship)
  })
  const callee = Callee.implement({
    Announce: retried(
      Callee.task("Announce", ({ run, to }) =>
        Effect.as(world.ask("notice", "announcement", run.idempotencyKey, 1), to.Charge())
      )
    ),
    Charge: undoable(
      retried(
        Callee.task("Charge", (context) => Effect.as(Effect.andThen(due(), charge(context)), context.to.Charged()))
      ),
      parts.refund
    )
  })
  return { order, callee }
}
