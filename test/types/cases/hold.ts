/** Rejects a `hold` that names no state, has no `until`, or belongs to a durable workflow. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import type { WorkflowOptions } from "sluice/types"

class Link extends Workflow.define("Link")
  .state("Dial", Schema.Void, ["Rest"])
  .state("Rest", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Dial") {}
const handlers = Link.handlers({ Dial: ({ to }) => to.Rest(), Rest: ({ to }) => to.Closed() })

export const right = Link.implement(handlers, { hold: { Dial: { until: ["Rest"] }, Rest: undefined } })

// expect: "'hold' names 'Rets', which is not a state"
export const end = Link.implement(handlers, { hold: { Dial: { until: ["Rets"] } } })

// expect: "'hold' names 'Dail', which is not a state"
export const holder = Link.implement(handlers, { hold: { Dail: { until: [] } } })

const misspelt = { Dial: { until: [] }, Rets: { until: [] } } as const
// expect: "'hold' names 'Rets', which is not a state"
export const variable = Link.implement(handlers, { hold: misspelt })

const widened = { Dial: { until: ["Rest"] } }
// expect: "add 'as const'"
export const wide = Link.implement(handlers, { hold: widened })

// expect: "every exit ends a hold"
export const exit = Link.implement(handlers, { hold: { Dial: { until: ["Closed"] } } })

// expect: "the hold of 'Dial' must list the states that end it"
export const list = Link.implement(handlers, { hold: { Dial: ["Rest"] } })

// expect: "'hold' must be an object"
export const holders = Link.implement(handlers, { hold: ["Dial"] })

class Stored extends Workflow.durable("Stored", { timeout: "1 day" })
  .state("Dial", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Dial") {}

// expect: "a resource cannot outlive a step of a durable run"
export const durable = Stored.implement({ Dial: ({ to }) => to.Closed() }, { hold: { Dial: { until: [] } } })

type Options = WorkflowOptions<typeof Stored, never, never, never, never, never>
export const forwarded = (options: Omit<Options, "policy">) =>
  Stored.implement({ Dial: ({ to }) => to.Closed() }, options)

export const generic = <Socket>(isHeld: boolean) =>
  Workflow.define("Generic")
    .state("Dial", Workflow.type<Socket>(), ["Closed"])
    .exit("Closed")
    .start("Dial")
    .implement(
      { Dial: ({ to }) => to.Closed() },
      { hold: isHeld ? { Dial: { until: [] } } : undefined, policy: (step) => step.retry({ times: 1 }) }
    )
