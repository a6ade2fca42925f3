/** Situations whose outcome depends on one mark of format 7: how they are left, and how they are continued. */
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { quietly } from "../continued.ts"
import { service, setDown } from "../names/service.ts"
import * as children from "./children.ts"
import * as crashes from "./crashes.ts"
import * as orders from "./orders.ts"
import * as requests from "./requests.ts"
import type { Situation } from "./situation.ts"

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

/** Returns the beginning of the reason for a block, or the errors of Sluice within a failure. */
const summaryOf = (status: string, reason = ""): string => {
  if (status === "blocked") return reason.split(/[,.] /)[0]!
  return [...new Set(reason.match(/CompensationFailed|RunCancelled|The fork '.+?' needs this step/g))].sort().join(", ")
}

/**
 * Continues a situation. Returns its answer, its requests in their order, and the ends of its runs. `~` stands for exactly the text with
 * which its keys have begun before.
 */
export const outcomeOf = Effect.fnUntraced(function* (name: string) {
  const journal = yield* Durable.Journal
  const runs = Effect.map(journal.list({ idPrefix: name }, undefined, 100), (runs) => runs.toReversed())
  const origin = (yield* runs)[0]!.origin!.split("/", 2).join("/")
  service.isLeaving = false
  service.requests = []
  yield* setDown()
  const answer = yield* situations.find((situation) => situation.name === name)!.resume
  const ends = (yield* runs).map(({ id, reason, status, visit }) =>
    [`${id} is ${status} at ${visit.place}`, summaryOf(status, reason)].filter(Boolean).join(": ")
  )
  return [...(answer ? [`answer: ${answer.split(". ")[0]}`] : []), ...service.requests, ...ends].map((line) =>
    line.replaceAll(origin, "~").replace(/-fork\/[0-9a-z]{8}/g, "-fork")
  )
}, quietly)
