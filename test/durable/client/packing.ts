/**
 * A test workflow that packs orders. When this file is run as a script, it executes the runs in the given SQLite file.
 */
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"

export class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Go", Schema.Void)
  .state("Charge", Schema.Int, ["Pack", "Declined"])
  .state("Pack", Schema.Int, ["Pack", "Send"])
  .state("Send", Schema.Int, ["Deliver"])
  .state("Deliver", Schema.Int, ["Sent"])
  .exit("Sent", Schema.Int)
  .exit("Declined", Schema.Void)
  .start("Charge") {}

/** Packs the items one at a time, with one step per item. */
export const order = Order.implement({
  Charge: ({ payload, to }) => (payload === 0 ? to.Declined() : to.Pack(payload)),
  Pack: ({ payload, to }) => (payload === 1 ? to.Send(payload) : to.Pack(payload - 1)),
  Send: Order.wait("Send", { Go: ({ payload, to }) => to.Deliver(payload) }),
  Deliver: ({ payload, to }) => to.Sent(payload)
})

const [, file, filename] = process.argv
if (file === import.meta.filename) {
  const working = Layer.provide(Durable.layer(order), SqliteJournal.layer({ filename: filename! }))
  process.on("disconnect", () => process.exit())
  await Effect.runPromise(Layer.launch(working))
}
