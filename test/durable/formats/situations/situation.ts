/** What the situations share. Each has workflows of its own, so a test can continue it alone. */
import { Effect, Schema, type Scope } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { quietly } from "../continued.ts"
import { immediately, refuse, request, service, setDown } from "../names/service.ts"

export interface Situation {
  /** Name of its workflow, and id of its run. Those of its further runs begin with it. */
  readonly name: string
  /** Stored text on which the outcome depends. Absent if only a form that no longer exists depended on it. */
  readonly mark?: string
  /** What the release has done. Its process is killed before the scope closes. Absent if only earlier releases could do it. */
  readonly leave?: Effect.Effect<unknown, unknown, Durable.Journal | Scope.Scope>
  /** Continues the runs, and may return the answer that an operator or a sender gets. */
  readonly resume: Effect.Effect<string | void, unknown, Durable.Journal>
}

/** The options of a fork that starts an ended run again from its first state. */
export const forkOf = (id: string) => ({ from: 0, id: `${id}-fork`, repeat: true })

/** Returns an order, and its usual handlers. Each reservation leads to `amount()`, and the shipment fails in the release. */
export const orderNamed = (name: string, amount: () => number = () => 1, final = false) => {
  class Order extends Workflow.durable(name, { timeout: Infinity })
    .failure(Schema.Unknown)
    .signal("Go")
    .state("Reserve", Schema.Void, ["Pay"])
    .state("Pay", Schema.Int, ["Ship"])
    .state("Ship", Schema.Void, ["Done"])
    .exit("Done", Schema.Void, { final })
    .start("Reserve") {}

  const usual = {
    Reserve: Order.task("Reserve", (c) => Effect.as(request(c, "reserve"), c.to.Pay(amount()))).undo(
      (c) => c.result && request(c, "release"),
      immediately
    ),
    Pay: Order.task("Pay", (c) => Effect.as(request(c, `pay ${c.payload}`), c.to.Ship())),
    Ship: Order.task("Ship", ({ to }) => Effect.as(refuse, to.Done()))
  }
  return { Order, usual, untilGo: Order.wait("Ship", { Go: ({ to }) => to.Done() }) }
}

/** Returns the beginning of the reason for a block, or the errors of Sluice within a failure. */
const summaryOf = (status: string, reason = ""): string => {
  if (status === "blocked") return reason.split(/[,.] /)[0]!
  return [...new Set(reason.match(/CompensationFailed|RunCancelled|The fork '.+?' needs this step/g))].sort().join(", ")
}

/**
 * Continues a situation. Returns its answer, its requests in their order, and the ends of its runs. `~` stands for exactly the text with
 * which its keys have begun before.
 */
export const outcomeAmong = Effect.fnUntraced(function* (situations: ReadonlyArray<Situation>, name: string) {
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
