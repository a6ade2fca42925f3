/** A batch that calls one durable order per row. Each order charges, ships and then waits until it is delivered. */
import { type Duration, Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"

export class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Delivered")
  .state("Charge", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Deliver", "Done"])
  .state("Deliver", Schema.Void, ["Done"])
  .exit("Done")
  .start("Charge") {}

export class Batch extends Workflow.durable("Batch", { timeout: Infinity })
  .state("All", Schema.Array(Schema.String), ["Done", "Dropped"])
  .exit("Done")
  .exit("Dropped", Schema.Void, { rollback: true })
  .start("All") {}

export const orders = Batch.forEach(
  "All",
  ({ payload }) => payload,
  Workflow.call(Order, ({ item }) => item),
  { name: ({ item }) => item }
)

type Context = Pick<Workflow.Context<typeof Batch, "All">, "payload" | "to">

export const drop = ({ to }: Context) => to.Dropped()
export const finish = ({ payload, to }: Context) => (payload.length > 0 ? to.Done() : to.Dropped())

export const allOrders = orders.join(Join.all, finish)

export const timedOrders = orders
  .policy((order) => order.timeout(({ item }) => (item === "hangs" ? "1 second" : "1 hour")))
  .join(Join.all, finish)
  .catch(drop)
export const firstOrder = orders.join(Join.any, finish)

/** The order for the row "wins" completes after one second, and the order for "hangs" never completes. */
export class Shop {
  readonly charged = new Map<string, string>()
  readonly shipped = new Set<string>()
  readonly refunded: Array<string> = []
  chargeTime: Duration.Input = "5 seconds"
  refundTime: Duration.Input = "10 seconds"
  /** Rows whose refund fails. */
  readonly unrefundable = new Set<string>()

  readonly order = Order.implement({
    Charge: Order.task("Charge", ({ payload: row, run, to }) => {
      if (row === "hangs") return Effect.never
      this.charged.set(run.idempotencyKey, row)
      return Effect.as(Effect.sleep(row === "wins" ? "1 second" : this.chargeTime), to.Ship(row))
    }).undo(({ run }) => this.refund(run.workKey), { grace: 0, retry: { times: 0 } }),
    Ship: ({ payload: row, to }) => {
      this.shipped.add(row)
      return row === "wins" ? to.Done() : to.Deliver()
    },
    Deliver: Order.wait("Deliver", { Delivered: ({ to }) => to.Done() })
  })

  /** Rows that have been charged and not refunded. */
  get kept(): ReadonlyArray<string> {
    return [...this.charged.values()].sort()
  }

  /** The batches differ in their errors, which the tests never decode. */
  layerOf(batch: Workflow.Workflow<typeof Batch, unknown, Order>) {
    const workers = Durable.layer(batch as Workflow.Workflow<typeof Batch, never, Order>)
    return Layer.provideMerge(workers, Durable.layer(this.order))
  }

  private refund(key: string): Effect.Effect<void, string> {
    return Effect.gen({ self: this }, function* () {
      const row = this.charged.get(key)
      if (row === undefined) return
      if (this.unrefundable.has(row)) return yield* Effect.fail("refund rejected")
      yield* Effect.sleep(this.refundTime)
      this.charged.delete(key)
      this.refunded.push(row)
    })
  }
}
