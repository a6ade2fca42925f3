/** Rejects catching `CompensationFailed` in a handler, and ignoring it outside the run. */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { purchase } from "../right/buying.ts"
import type { Depot, Payment, Purchase, Teller } from "../right/purchase.ts"
import { Charge, Reserve } from "../right/rollback.ts"
import { Order } from "../right/shop.ts"

// A handler cannot catch `CompensationFailed`, because it ends the run.
export const byTag = Reserve.catchTag("CompensationFailed", ({ to }) => to.SoldOut()) // expect: '"CompensationFailed"'
export const byTags = Reserve.catchTags({
  CompensationFailed: ({ to }) => to.SoldOut() // expect: "'CompensationFailed'", 'Offline'
})
export const seen = Charge.timeout("1 second").catch(({ error, to }) => to.Cancelled(error.failures)) // expect: 'failures', 'StateTimeout'

// The code that runs the workflow cannot ignore it.
const order = new Order({ id: "a", total: 1 })
type Outcome = Workflow.Outcome<typeof Purchase>
export const total: Effect.Effect<Outcome, never, Depot | Teller | Payment> = purchase.run(order) // expect: 'CompensationFailed'

// A Layer requires `.failure` to declare it, whatever the shared policy catches.
class Undeclared extends Workflow.define("Undeclared")
  .state("Begin", Schema.Void, ["End"])
  .exit("End", Schema.Void)
  .start("Begin") {}
const Begin = Undeclared.task("Begin", ({ to }) => to.End()).undo(() => Effect.void)
export const layer = Workflow.layer(Undeclared.implement({ Begin })) // expect: "'CompensationFailed'"
export const branches = Workflow.layer(
  // expect: "'CompensationFailed'"
  Undeclared.implement({
    Begin: Undeclared.split("Begin", { one: () => 1 })
      .undo({ one: () => Effect.void })
      .join(Join.all, ({ to }) => to.End())
      .catch(({ to }) => to.End())
  })
)
export const items = Workflow.layer(
  // expect: "'CompensationFailed'"
  Undeclared.implement({
    Begin: Undeclared.forEach(
      "Begin",
      () => [1],
      ({ item }) => item
    )
      .undo(() => Effect.void)
      .join(Join.all, ({ to }) => to.End())
  })
)
