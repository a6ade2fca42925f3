/** A workflow with a single state needs no target and no exit, as long as it declares a signal. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as z from "zod"

export class Counter extends Workflow.durable("Counter", { timeout: Infinity })
  .store({ count: z.int() }, { count: 0 })
  .signal("Add", z.int(), { reply: z.int() })
  .state("Counting", z.void(), [])
  .start("Counting") {}

export const counter = Counter.implement({
  Counting: Counter.wait("Counting", {
    Add: async ({ signal, stay, store }) => stay(await store.update("count", (count) => count + signal))
  })
})

export class Inbox extends Workflow.define("Inbox")
  .places({ Open: { to: {} } })
  .signals({ Notify: { payload: Schema.String }, Clear: {} })
  .phase("Active", ["Open"])
  .start("Open") {}

export const latest = <A>(Value: Schema.Codec<A, unknown>) => {
  const Latest = Workflow.define("Latest").signal("Set", Value).state("Open", Schema.Void, []).start("Open")
  return Latest.implement({
    Open: Latest.wait("Open", { Set: ({ signal, stay }) => Effect.as(Effect.log(signal), stay()) })
  }).fork()
}
