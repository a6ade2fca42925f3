/** The ways in which the handlers of a phase's members reach `Workflow.phase` and `implement`. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Runs } from "sluice/promise"
import type { AnyDefinition, Handler, RunFilter } from "sluice/types"
import { Cart, drop, Fill, makeJob, open, Quote } from "./phases.ts"

const isFree: boolean = Math.random() < 0.5

const members = Cart.handlers({ Fill, Quote: ({ to }) => to.Charge(1) })
const chosen = Cart.handlers({ Quote: isFree ? Cart.task("Quote", ({ to }) => to.Charge(0)) : Quote })
const rest = Cart.handlers({ Charge: ({ to }) => to.Paid() })

Cart.implement({ ...Workflow.phase(Cart, "Open", members, (step) => step.catch(drop)), ...rest })
Workflow.phase(Cart, "Open", Cart.merge([Cart.handlers({ Fill }), chosen]), (step) => step.catch(drop))
Cart.implement(Cart.merge([Cart.handlers(open), rest]))

export const annotated: Handler<typeof Cart, "Fill", "Quote" | "Dropped", unknown, never> = open.Fill

export const runJobInParts = <T>(schema: Schema.Codec<T>, input: T) => {
  const Job = makeJob(schema)
  const part = Job.handlers({ Work: Job.task("Work", ({ payload, to }) => to.Done(payload)) })
  const busy = Workflow.phase(Job, "Busy", part, (step) => step.on({ Stop: ({ to }) => to.Stopped() }))
  return Effect.asVoid(Job.implement(busy).run(input))
}

const makeNested = <const Name extends string, M, E, R>(
  name: Name,
  message: Schema.Codec<M>,
  send: (it: M) => Effect.Effect<void, E, R>
) => {
  const Link = Workflow.define(name)
    .signal("Bye")
    .state("A", message, ["B"])
    .state("B", message, ["Done"])
    .exit("Done")
    .exit("Ended")
    .exit("Failed")
    .phase("Early", ["A"], ["Ended"])
    .phase("Sending", ["A", "B"], ["Failed"])
    .start("A")
  const A = Link.task("A", ({ payload, to }) => Effect.as(send(payload), to.B(payload)))
  const early = Workflow.phase(Link, "Early", { A }, (step) => step.on({ Bye: ({ to }) => to.Ended() }))
  const B = Link.task("B", ({ to }) => to.Done())
  return Link.implement(Workflow.phase(Link, "Sending", { ...early, B }, (step) => step.catch(({ to }) => to.Failed())))
}

const makeWithoutPhases = <M>(message: Schema.Codec<M>) => {
  const Link = Workflow.define("Link").state("A", message, ["B"]).state("B", message, ["Done"]).exit("Done").start("A")
  const A = Link.task("A", ({ payload, to }) => Effect.succeed(to.B(payload)))
  return Link.implement({ A, ...Link.handlers({ B: ({ to }) => to.Done() }) })
}

void [makeNested, makeWithoutPhases]

class Steps extends Workflow.define("Steps")
  .state("1", Schema.Void, ["Done"])
  .exit("Done")
  .exit("Failed")
  .phase("All", ["1"], ["Failed"])
  .start("1") {}

Steps.handlers({ 1: ({ to }) => to.Done() })

export class Call extends Workflow.define("Call")
  .signals({ Next: {}, Cancel: {}, Bye: {} })
  .state("Calling", Schema.Void, ["Ringing"])
  .state("Ringing", Schema.Void, ["Talking"])
  .state("Talking", Schema.Void, [])
  .exit("Ended")
  .phase("Early", ["Calling", "Ringing"], ["Ended"])
  .phase("InDialog", ["Ringing", "Talking"], ["Ended"])
  .start("Calling") {}

export const { Calling, Ringing, Talking } = Call.handlers({
  Calling: Call.wait("Calling", { Next: ({ to }) => to.Ringing() }),
  Ringing: Call.wait("Ringing", { Next: ({ to }) => to.Talking() }),
  Talking: Call.wait("Talking", { Next: ({ stay }) => stay() })
})
const early = Workflow.phase(Call, "Early", { Calling, Ringing }, (step) => step.on({ Cancel: ({ to }) => to.Ended() }))
const inDialog = Workflow.phase(Call, "InDialog", { Ringing: early.Ringing, Talking }, (step) =>
  step.on({ Bye: ({ to }) => to.Ended() })
)
Call.implement({ ...early, ...inDialog })
Call.implement(Object.assign({}, early, inDialog))

type FilteredState = NonNullable<RunFilter<typeof Call>["state"]>
export const labels: Record<FilteredState, string> = { Calling: "", Ringing: "", Talking: "", Ended: "" }

export const listEarly = (calls: Runs<typeof Call>) => calls.list({ state: "Early", status: "waiting" })
export const listInDialog = Durable.list(Call, { state: "InDialog" })
export const listAny = <D extends AnyDefinition>(runs: Runs<D>, filter: RunFilter<D>) => runs.list(filter)
export const fakeCalls: Pick<Runs<typeof Call>, "list"> = { list: async (_?: RunFilter<typeof Call>) => [] }
