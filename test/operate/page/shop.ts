/**
 * Shared fixture of the dashboard tests: an order workflow whose runs can wait, block, roll back and fail to roll back.
 */
import { Effect, Layer, Schema } from "effect"
import type { HttpRouter } from "effect/http"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Page from "sluice/page"
import { served } from "../http/shop.ts"

export class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.Union([Schema.String, CompensationFailed]))
  .tag("customer", Schema.String)
  .signal(
    "Approval",
    Schema.Struct({ by: Schema.NonEmptyString, cents: Schema.Int, note: Schema.optionalKey(Schema.String) })
  )
  .signal(
    "Refusal",
    Schema.Struct({ why: Schema.Literals(["price", "taste"]), pin: Schema.RedactedFromValue(Schema.String) })
  )
  .state("Reserve", Schema.Struct({ item: Schema.NonEmptyString, card: Schema.RedactedFromValue(Schema.String) }), [
    "Approve"
  ])
  .state("Approve", Schema.Struct({ shelf: Schema.String }), ["Ship", "Refused"])
  .state("Ship", Schema.Struct({ by: Schema.String }), ["Shipped"])
  .exit("Shipped", Schema.String)
  .exit("Refused", Schema.String, { rollback: true })
  .start("Reserve") {}

/**
 * Values that cause failures: `soldOut` items fail `Reserve`, `stuck` approvers fail `Ship`, and `lost` shelves fail
 * the compensation.
 */
export const soldOut = new Set<string>()
export const stuck = new Set<string>()
export const lost = new Set<string>()

const Reserve = Order.task("Reserve", ({ payload: { item }, to }) =>
  soldOut.has(item) ? Effect.fail(`no ${item}`) : Effect.succeed(to.Approve({ shelf: item }))
)

const handlers = {
  Reserve: Reserve.undo(
    ({ payload: { item } }) => (lost.has(item) ? Effect.die(new Error(`${item} is lost`)) : Effect.void),
    {
      grace: 0,
      retry: { times: 0 }
    }
  ),
  Approve: Order.wait("Approve", {
    Approval: ({ signal, to }) => to.Ship(signal),
    Refusal: ({ signal, to }) => to.Refused(signal.why)
  }).after("2 days", ({ to }) => to.Refused("nobody has answered")),
  Ship: Order.task("Ship", ({ payload: { by }, to }) =>
    stuck.has(by) ? Effect.fail(`no courier for ${by}`) : Effect.succeed(to.Shipped(by))
  )
}

export const order = Order.implement(handlers)

/** An operator can retry `Reserve` with another payload only if its failed attempt has nothing to undo. */
export const orderWithoutUndo = Order.implement({ ...handlers, Reserve })

/** The runs of the shop. */
export const ordersIn = (journal: Layer.Layer<Durable.Journal>, workflow = order) =>
  Layer.provide(Durable.layer(workflow, { tags: ({ input }) => ({ customer: input.item.slice(0, 20) }) }), journal)

/** The page of the shop, with its runs. */
export const shop = (
  options: Partial<Page.PageOptions<typeof order>> = {},
  journal = MemoryJournal.layer,
  workflow = order
) => {
  const page: Layer.Layer<never, never, HttpRouter.HttpRouter | Order> = Page.layer({
    authorize: () => true,
    workflows: [workflow],
    ...options
  })
  const orders = ordersIn(journal, workflow)
  return Layer.provideMerge(served(Layer.provide(page, orders)), orders)
}
