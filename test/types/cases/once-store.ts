/** Rejects a change of the store inside `Durable.once`, and allows a read. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"

class Bill extends Workflow.durable("Bill", { timeout: "1 day" })
  .store({ total: Schema.Int }, { total: 0 })
  .state("Book", Schema.Void, ["Booked"])
  .exit("Booked", Schema.Int)
  .start("Book") {}

export const inGenerator = Bill.task(
  "Book",
  Durable.once(function* ({ store, to }) {
    yield* store.update("total", (total) => total + 40) // expect: "change it after once, or in the next state"
    return to.Booked(yield* store.get("total"))
  })
)

export const inEffect = Bill.task(
  "Book",
  Durable.once(({ store, to }) => Effect.as(store.set("total", 40), to.Booked(40))) // expect: "change it after once"
)

export const afterwards = Bill.task("Book", function* (context) {
  const booked = yield* Durable.once(() => Effect.succeed(context.to.Booked(40)))(context)
  yield* context.store.update("total", (total) => total + booked.payload)
  return booked
})
