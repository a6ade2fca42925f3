/** A run that has stored the summaries of two joins, and waits in the second one. */
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"

export class Tour extends Workflow.durable("Tour", { timeout: Infinity })
  .signal("Vote")
  .state("Ask", Schema.Void, ["Approve"])
  .state("Approve", Schema.Void, ["Booked"])
  .exit("Booked")
  .start("Ask") {}

export const tours = Durable.layer(
  Tour.implement({
    Ask: Tour.split("Ask", {
      air: () => Effect.sleep(20),
      rail: () => Effect.fail("strike"),
      road: () => Effect.never
    })
      .policy({ rail: (branch) => branch.retry({ times: 1, delay: 0 }) })
      .join(Join.any, ({ to }) => to.Approve())
      .catch(({ to }) => to.Approve()),
    Approve: Tour.split("Approve", { check: () => Effect.sleep(20), vote: Workflow.signal("Vote") })
      .journal({ check: Schema.Void, vote: Schema.Void })
      .join(Join.all, ({ to }) => to.Booked())
  })
)

export const leave = Effect.flatMap(Layer.build(tours), (services) =>
  Effect.provide(Durable.start(Tour, undefined, { id: "t" }), services)
)
