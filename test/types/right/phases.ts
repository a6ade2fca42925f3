/** A workflow with nested phases, whose handlers, policies and helpers are exported. */
import { Data, Effect, Schema } from "effect"
import { Workflow } from "sluice"
import type { PhaseName, PhaseStep } from "sluice/types"

export class Down extends Data.TaggedError("Down") {}
export class Broke extends Data.TaggedError("Broke") {}
export declare const quote: Effect.Effect<number, Down | Broke>

const Due = Schema.Struct({ due: Schema.Date })

export const draft = Workflow.define("Cart")
  .signals({ Next: {}, Cancel: {} })
  .state("Fill", Due, ["Quote"])
  .state("Quote", Schema.Struct({ due: Schema.Date, items: Schema.Int }), ["Charge"])
  .state("Charge", Schema.Int, ["Paid"])
  .exit("Paid")
  .exit("Dropped", Schema.String)

export class Cart extends draft
  .phase("Open", ["Fill", "Quote"], ["Dropped"])
  .phase("Unpaid", ["Open", "Charge"])
  .start("Fill") {}

export const Fill = Cart.wait("Fill", { Next: ({ payload, to }) => to.Quote({ ...payload, items: 1 }) })
export const Quote = Cart.task("Quote", ({ to }) => Effect.map(quote, to.Charge))

export const drop = ({ state, to }: Workflow.Context<typeof Cart, "Open">) => to.Dropped(state)
export const cancellable = <E>(step: PhaseStep<typeof Cart, "Open", never, E, never>) =>
  step.on({ Cancel: ({ to }) => to.Dropped("cancelled") })

export const open = Workflow.phase(Cart, "Open", { Fill, Quote }, (step) =>
  cancellable(step)
    .catchTag("Down", drop)
    .after(({ payload }) => payload.due, drop)
)

export const cart = Cart.implement({ ...open, Charge: ({ to }) => to.Paid() })

export const { isIn, outside } = Workflow.outline(Cart)

export const statesOutside = <P extends PhaseName<typeof Cart>>(phase: P) => outside(phase)

export const makeJob = <T>(schema: Schema.Codec<T>) =>
  Workflow.define("Job")
    .signal("Stop", schema)
    .state("Work", schema, ["Done"])
    .exit("Done", schema)
    .exit("Stopped")
    .phase("Busy", ["Work"], ["Stopped"])
    .start("Work")

export const runJob = <T>(schema: Schema.Codec<T>, input: T) => {
  const Job = makeJob(schema)
  const Work = Job.task("Work", ({ payload, to }) => to.Done(payload))
  const busy = Workflow.phase(Job, "Busy", { Work }, (step) => step.on({ Stop: ({ to }) => to.Stopped() }))
  return Effect.asVoid(Job.implement(busy).run(input))
}
