/** Runs that wait for signals and timers, after some of their handlers have run. */
import { Effect, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { immediately, later, refuse, request, setDown } from "./service.ts"

const ways = ["Stayed", "PutBack", "First", "Timers"] as const

export class Wait extends Workflow.durable("Wait", { timeout: Infinity })
  .failure(Schema.Union([Schema.String, CompensationFailed]))
  .signal("Note", Schema.String)
  .state("Plan", Schema.Literals(ways), ways)
  .state("Stayed", Schema.Void, ["Done"])
  .state("PutBack", Schema.Void, ["Done"])
  .state("First", Schema.Void, ["Away", "Done"])
  .state("Away", Schema.Void, ["First"])
  .state("Timers", Schema.Void, ["Done"])
  .exit("Done", Schema.String)
  .start("Plan") {}

const wait = Wait.implement({
  Plan: ({ payload, to }) => to[payload](),
  Stayed: Wait.wait("Stayed", {
    Note: (c) => Effect.as(request(c, "note"), c.signal === "last" ? c.to.Done("last") : c.stay())
  }).undo((c) => (c.result ? Effect.void : request(c, "cancel")), immediately),
  PutBack: Wait.wait("PutBack", {
    Note: (c) =>
      c.signal === "first"
        ? Effect.as(request(c, "first"), c.stay())
        : request(c, "second").pipe(Effect.andThen(refuse), Effect.as(c.to.Done("second")))
  })
    .undo((c) => (c.result ? Effect.void : request(c, "cancel")), immediately)
    .retry(later),
  First: Wait.wait("First", { Note: ({ to }) => to.Away() })
    .after("22 days", ({ to }) => to.Done("deadline"), { since: "first" })
    .remind("nudge", "21 days", (c) => Effect.as(request(c, "reminder"), c.stay()), { since: "first" }),
  Away: ({ to }) => to.First.after("20 days"),
  Timers: Wait.wait("Timers", { Note: ({ to }) => to.Done("note") })
    .remind("nudge", 0, (c) => Effect.as(request(c, "deadline"), c.stay.after("20 days")))
    .remind(
      "second",
      () => 0,
      (c) => Effect.as(request(c, "computed"), c.stay.after("21 days"))
    )
    .remind(
      "third",
      () => 0,
      (c) => Effect.as(request(c, "computed, too"), c.stay.after("22 days"))
    )
})

export const live = Durable.layer(wait)
export const client = Durable.client(Wait)

export const leave = Effect.gen(function* () {
  const note = (id: string, payload: string) => Durable.signal(Wait, id, { signal: "Note", payload })
  for (const way of ways) yield* Durable.start(Wait, way, { id: `w-${way}` })
  yield* Durable.start(Wait, "Stayed", { id: "w-cancelled" })
  for (const id of ["w-Stayed", "w-cancelled", "w-PutBack", "w-First"]) yield* note(id, "first")
  yield* note("w-PutBack", "second")
  yield* setDown()
  yield* Durable.work(live)
  yield* Effect.provideService(Durable.cancel(Wait, "w-cancelled"), Durable.Operator, "Ada")
  yield* Durable.work(live)
})

export const resume = Durable.cancel(Wait, "w-Stayed")
