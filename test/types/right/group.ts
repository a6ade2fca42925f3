/** An application's workflows in one `Durable.group`. The cases use it both from this source and from its declaration file. */
import { Context, Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Page from "sluice/page"

export class Courier extends Context.Service<Courier, { readonly book: Effect.Effect<void> }>()("Courier") {}

export class Box extends Workflow.durable("Box", { timeout: "1 day" })
  .tag("customer", Schema.String)
  .state("Book", Schema.Struct({ customer: Schema.String }), ["Booked"])
  .exit("Booked")
  .start("Book") {}

export class Batch extends Workflow.durable("Batch", { timeout: "1 day" })
  .state("Ship", Schema.String, ["Shipped"])
  .exit("Shipped")
  .start("Ship") {}

export const box = Box.implement({ Book: ({ to }) => Courier.use(({ book }) => Effect.as(book, to.Booked())) })

export const batch = Batch.implement({
  Ship: Workflow.call(Box, ({ payload }) => ({ customer: payload }), { Booked: ({ to }) => to.Shipped() })
})

export const shop = Durable.group()
  .add(batch)
  .add(box, { tags: ({ input }) => input })

export const workers = shop.layer({ shutdownTimeout: "20 seconds" })

export const dashboard = Layer.provide(Page.layer({ workflows: shop.workflows, authorize: () => true }), shop.client)

// The workers need no other service. They are not started, because a release's snapshot loads this file and waits for it to end.
Layer.launch(
  Layer.provide(workers, [MemoryJournal.layer, Layer.succeed(Courier, { book: Effect.void })])
) satisfies Effect.Effect<never, unknown, never>
