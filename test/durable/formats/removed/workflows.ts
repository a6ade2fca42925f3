/**
 * Workflows that 0.12.0 ran with forms that no longer exist: six join rules, `X.route`, `X.pause`, and `early` on a
 * wait. `runs.ts` implements them with those forms, and the test with the replacements that the changelog names.
 */
import { Effect, Layer, Record, Schema } from "effect"
import { type Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { hang, request, service } from "../names/service.ts"

export const ruleNames = ["quorum", "percentage", "partialResults", "tolerate", "settled", "partialTimeout"] as const

/** A run is left while its branch `road` is working, while it only waits for `Vote`, or in the state after the join. */
export const situations = ["killed", "parked", "joined"] as const

/** Stands for any join rule, because these workflows read no results. */
type Rule = typeof Join.allSettled

export interface Forms {
  /** Each must proceed once three of four branches have succeeded, and the fourth has failed. */
  readonly rules: Readonly<Record<(typeof ruleNames)[number], Rule>>
  /** Must end after a moment, even if no branch has. */
  readonly briefRule: Rule
  readonly route: <Choose>(definition: object, state: string, choose: Choose) => Choose
  readonly pause: <Then>(definition: object, state: string, limit: string, then: Then) => Then
  readonly waitOptions: readonly []
  readonly signalOptions: { readonly early?: "drop" }
}

/** Calls a method without the compiler's checks, which only one of the two releases would pass. */
export const call = <A>(owner: object, method: string, ...args: ReadonlyArray<unknown>): A =>
  Reflect.get(owner, method).apply(owner, args)

const tripWith = (rule: Rule, name: string) => {
  class Trip extends Workflow.durable(name as "Trip", { timeout: "100 days" })
    .signal("Vote")
    .signal("Confirm")
    .state("Book", Schema.Literals(situations), ["Hold"])
    .state("Hold", Schema.Void, ["Booked"])
    .exit("Booked")
    .start("Book") {}
  const workflow = Trip.implement({
    Book: Trip.split("Book", {
      air: (context) => request(context, "air"),
      rail: (context) => Effect.andThen(request(context, "rail"), Effect.fail("strike")),
      road: (context) => Effect.andThen(request(context, "road"), context.payload === "killed" ? hang : Effect.void),
      vote: Workflow.signal("Vote")
    })
      .journal({ air: Schema.Void, rail: Schema.Void, road: Schema.Void, vote: Schema.Void })
      .undo({ air: (context) => request(context, "cancel air"), road: (context) => request(context, "cancel road") })
      .join(rule, ({ to }) => to.Hold()),
    Hold: Trip.wait("Hold", { Confirm: ({ to }) => to.Booked() })
  })
  return { Trip, workflow }
}

export const workflowsWith = ({ briefRule, pause, route, rules, signalOptions, waitOptions }: Forms) => {
  class Order extends Workflow.durable("Order", { timeout: "100 days" })
    .signal("Approve", Schema.Void, signalOptions)
    .state("Pay", Schema.Literals(["route", "pause", "wait"]), ["Choose"])
    .state("Choose", Schema.Void, ["Rest", "Review"])
    .state("Rest", Schema.Void, ["Ship"])
    .state("Review", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Shipped"])
    .exit("Shipped")
    .start("Pay") {}
  const order = Order.implement({
    Pay: Order.task("Pay", (context) => Effect.as(request(context, "pay"), context.to.Choose())).undo((context) =>
      request(context, "refund")
    ),
    Choose: route(Order, "Choose", ({ input, to }: Workflow.Context<typeof Order, "Choose">) => {
      if (input === "route" && service.isLeaving) throw new Error("No route")
      return input === "pause" ? to.Rest() : to.Review()
    }),
    Rest: pause(Order, "Rest", "20 days", ({ to }: Workflow.Context<typeof Order, "Rest">) => to.Ship()),
    Review: Order.wait("Review", { Approve: ({ to }) => to.Ship() }, ...waitOptions),
    Ship: (context) => Effect.as(request(context, "ship"), context.to.Shipped())
  })

  class Survey extends Workflow.durable("Survey", { timeout: "100 days" })
    .state("Ask", Schema.Void, ["Asked"])
    .exit("Asked")
    .start("Ask") {}
  const survey = Survey.implement({
    Ask: Survey.split("Ask", { ada: (context) => Effect.andThen(request(context, "ask"), hang) })
      .journal({ ada: Schema.Void })
      .join(briefRule, ({ to }) => to.Asked())
  })

  const trips = Record.map(rules, tripWith)
  const workers = Layer.mergeAll(
    Durable.layer(order),
    Durable.layer(survey),
    ...Object.values(trips).map(({ workflow }) => Durable.layer(workflow))
  )
  const workflows = { order, survey, ...Record.map(trips, ({ workflow }) => workflow) }
  return { Order, Survey, trips: Record.map(trips, ({ Trip }) => Trip), workers, workflows }
}
