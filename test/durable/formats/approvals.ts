/** Approvals that are left with what format 4 adds: signals and times that they hear, branches that have taken some, and limits by tag. */
import { Effect, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { finish, work } from "./partner.ts"

const ways = ["Work", "Try", "Sign", "Late", "Queue"] as const

export class Approval extends Workflow.durable("Approval", { timeout: Infinity })
  .store({ asked: Schema.Int, reminded: Schema.Int }, { asked: 0, reminded: 0 })
  .signal("Ask", Schema.Int, { reply: Schema.Int })
  .signal("Signed", Schema.String)
  .event("Progress", Schema.Int, { keep: true })
  .tag("team", Schema.String, { concurrency: 4 })
  .state("Plan", Schema.Struct({ way: Schema.Literals(ways), team: Schema.String }), ways)
  .state("Work", Schema.Void, ["Check"])
  .state("Try", Schema.Void, ["Check"])
  .state("Sign", Schema.Void, ["Check"])
  .state("Late", Schema.Void, ["Check"])
  .state("Queue", Schema.Void, ["Check"])
  .state("Check", Schema.String, ["Approved"])
  .exit("Approved", Schema.Struct({ by: Schema.String, asked: Schema.Int, reminded: Schema.Int }))
  .start("Plan") {}

const approval = Approval.implement(
  {
    Plan: ({ payload, to }) => to[payload.way](),
    Work: ({ emit, to }) => Effect.andThen(emit.Progress(50), finish(to.Check("work"))),
    Try: Approval.task("Try", ({ to }) => (work.ends ? Effect.succeed(to.Check("try")) : Effect.fail("busy")))
      .retry(Schedule.spaced("20 days"))
      .remind("nudge", "10 days", ({ stay, store }) =>
        Effect.as(
          store.update("reminded", (n) => n + 1),
          stay()
        )
      )
      .orDie(),
    Sign: Approval.forEach(
      "Sign",
      () => ["Ada", "Bob"],
      Workflow.signal("Signed", ({ item, signal }) => signal === item)
    ).join(Join.all, ({ results, to }) => to.Check(results.join(" and "))),
    Late: Approval.task("Late", ({ to }) => finish(to.Check("late"))).remind("nudge", "1 second", ({ stay, store }) =>
      Effect.as(
        store.update("reminded", (n) => n + 1),
        stay.after("20 days")
      )
    ),
    Queue: ({ to }) => to.Check("queue"),
    Check: ({ payload, store, to }) =>
      Effect.gen(function* () {
        const [asked, reminded] = [yield* store.get("asked"), yield* store.get("reminded")]
        return to.Approved({ by: payload, asked, reminded })
      })
  },
  {
    policy: (step) =>
      step.on({
        Ask: ({ signal, stay, store }) =>
          Effect.map(
            store.update("asked", (n) => n + signal),
            stay
          )
      })
  }
)

const options = { tags: ({ input }: { readonly input: { readonly team: string } }) => ({ team: input.team }) }

export const live = Durable.layer(approval, options)
export const client = Durable.client(Approval, options)

export const start = Effect.gen(function* () {
  for (const way of ways) yield* Durable.start(Approval, { way, team: "blue" }, { id: `a-${way}` })
  yield* Effect.sleep("500 millis")
  yield* Durable.signal(Approval, "a-Work", { signal: "Ask", payload: 5, id: "ask-1" })
  yield* Durable.signal(Approval, "a-Try", { signal: "Ask", payload: 7, id: "ask-1" })
  yield* Durable.signal(Approval, "a-Sign", { signal: "Signed", payload: "Ada" })
})
