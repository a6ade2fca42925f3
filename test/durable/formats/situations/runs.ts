/** Situations whose outcome depends on one mark of format 7: how they are left, and how they are continued. */
import { Effect } from "effect"
import { service } from "../names/service.ts"
import * as children from "./children.ts"
import * as crashes from "./crashes.ts"
import * as orders from "./orders.ts"
import * as requests from "./requests.ts"
import { outcomeAmong, type Situation } from "./situation.ts"

export const situations: ReadonlyArray<Situation> = [
  orders.doubted("Doubted"),
  orders.undecided("Undecided"),
  orders.confirmed("Confirmed"),
  orders.listReadTwice("Reread"),
  orders.orderedUndo("Ordered"),
  orders.forked("Forked"),
  orders.emptyList("Empty"),
  children.cancelledChild("Cancelled"),
  children.failedCancellation("Stuck"),
  children.refundedByHand("Resolved"),
  children.partlyUndone("Partly"),
  children.replacedChild("Replaced"),
  children.retriedChild("Retried"),
  requests.refusedRequest("Refused"),
  requests.repeatedStart("Started"),
  // These leave work in progress, so they come last.
  crashes.unfinishedDeploy("Limited"),
  crashes.overduePayment("Overdue"),
  crashes.lostRun("Lost")
]

export const leave = Effect.gen(function* () {
  service.isLeaving = true
  for (const { leave } of situations) if (leave !== undefined) yield* leave
})

export const outcomeOf = (name: string) => outcomeAmong(situations, name)
