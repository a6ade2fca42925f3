/** Rejects `telemetry: false` for a durable workflow. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import type { WorkflowOptions } from "sluice/types"

class Link extends Workflow.define("Link").state("Dial", Schema.Void, ["Closed"]).exit("Closed").start("Dial") {}

export const hidden = Link.implement({ Dial: ({ to }) => to.Closed() }, { telemetry: false })
export const chosen = (telemetry?: boolean) => Link.implement({ Dial: ({ to }) => to.Closed() }, { telemetry })

// expect: "boolean"
export const word = Link.implement({ Dial: ({ to }) => to.Closed() }, { telemetry: "off" })

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

// expect: "operators must be able to see a durable run"
export const durable = Order.implement({ Pay: ({ to }) => to.Paid() }, { telemetry: false })

export const withPolicy = Order.implement(
  { Pay: ({ to }) => to.Paid() },
  // expect: "operators must be able to see a durable run"
  { policy: (step) => step.retry({ times: 1 }), telemetry: false }
)

export const shown = Order.implement({ Pay: ({ to }) => to.Paid() }, { telemetry: true })
export const unset = Order.implement({ Pay: ({ to }) => to.Paid() }, { telemetry: undefined })

type Options = WorkflowOptions<typeof Order, never, never, never, never, never>
export const forwarded = (options: Omit<Options, "policy">) => Order.implement({ Pay: ({ to }) => to.Paid() }, options)

export const generic = <Socket>() =>
  Workflow.define("Generic")
    .state("Dial", Workflow.type<Socket>(), ["Closed"])
    .exit("Closed")
    .start("Dial")
    .implement({ Dial: ({ to }) => to.Closed() }, { telemetry: false })
