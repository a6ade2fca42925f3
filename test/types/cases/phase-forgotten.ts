/** Rejects members whose handlers never went through `Workflow.phase`, although `X.handlers` accepts them. */
import type { Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Call, Calling, Ringing, Talking } from "../right/phase-members.ts"
import { Cart, Fill, makeJob, open } from "../right/phases.ts"

const rest = Cart.handlers({ Charge: ({ to }) => to.Paid() })

// expect: "state 'Fill' has the target 'Dropped' from the phase 'Open': pass its handler to Workflow.phase"
Cart.implement({ ...open, ...Cart.handlers({ Fill }), ...rest })

// expect: "state 'Quote' has the target 'Dropped' from the phase 'Open': pass its handler to Workflow.phase"
Cart.implement({ ...open, ...rest, Quote: ({ to }) => to.Charge(1) })

// expect: "state 'Quote' declares the target 'Charge', but its handler never goes there"
Cart.handlers({ Quote: ({ to }) => to.Dropped("") })

// expect: "state 'Fill' declares the target 'Quote', but its handler never goes there"
Cart.handlers({ Fill: Cart.wait("Fill", { Next: ({ stay }) => stay() }) })

const early = Workflow.phase(Call, "Early", { Calling, Ringing }, (step) => step.on({ Cancel: ({ to }) => to.Ended() }))

// expect: "state 'Talking' has the target 'Ended' from the phase 'InDialog'"
Call.implement({ ...early, Talking })

export const implementJob = <T>(schema: Schema.Codec<T>) => {
  class Job extends makeJob(schema) {}
  const part = Job.handlers({ Work: Job.task("Work", ({ payload, to }) => to.Done(payload)) })
  // expect: "state 'Work' has the target 'Stopped' from the phase 'Busy'"
  return Job.implement(part)
}

// expect: '"Erly"'
Durable.list(Call, { state: "Erly" })
