/** `npm run bench -- tests` measures a test of a parent with one child, in `Testing.runDurable` and in `Testing.run`. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import { columns, compare, type Subject } from "./harness.ts"

class Mail extends Workflow.durable("Mail", { timeout: "1 day" })
  .state("Send", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Send") {}

class Order extends Workflow.durable("Order", { timeout: "30 days" })
  .signal("Approval", Schema.Void, { reply: Schema.Void, early: "keep" })
  .state("Notify", Schema.Void, ["Approve"])
  .state("Approve", Schema.Int, ["Done"])
  .exit("Done")
  .start("Notify") {}

const mail = Mail.implement({ Send: ({ to }) => to.Sent() })

const makeOrder = (delayMillis: number) =>
  Order.implement({
    Notify: Workflow.call(Mail, () => undefined, { Sent: ({ to }) => to.Approve.after(delayMillis, 0) }),
    Approve: Order.wait("Approve", { Approval: ({ to }) => to.Done().reply() }).after("7 days", ({ to }) => to.Done())
  })

const subject = (test: Effect.Effect<Testing.Report<typeof Order, unknown>>): Subject => ({
  operations: 1,
  run: async () => Testing.assertReport(await Effect.runPromise(test), { outcome: "Done" })
})

const approval = [{ at: "2 hours", signal: "Approval" }] as const
const weekMillis = 7 * 86_400_000

const scenarios = [
  { name: "approved after two hours", order: makeOrder(1), signals: approval },
  { name: "ended by a timer after a week", order: makeOrder(1), signals: [] },
  { name: "a reply is pending for a week", order: makeOrder(weekMillis), signals: approval }
]

columns("CPU time of one test, ms", "durable", "memory", "ratio")
for (const { name, order, signals } of scenarios) {
  const durable = subject(Testing.runDurable(order, undefined, { signals, process: Durable.layer(mail) }))
  const inMemory = subject(Effect.provide(Testing.run(order, undefined, { signals }), Testing.inMemory(mail)))
  const { ours, ratio, theirs } = await compare(name, Number.POSITIVE_INFINITY, durable, inMemory)
  columns(name, (ours / 1e6).toFixed(1), (theirs / 1e6).toFixed(1), ratio.toFixed(1))
}
