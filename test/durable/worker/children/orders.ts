/** A batch whose children each confirm, charge and ship, in every kind of call. */
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"

export class Order extends Workflow.durable("Order", { timeout: "10 minutes" })
  .signal("Payment")
  .state("Confirm", Schema.String, ["Charge"])
  .state("Charge", Schema.String, ["Await", "Ship"])
  .state("Await", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Shipped"])
  .exit("Shipped")
  .start("Confirm") {}

/** The order "unpaid" waits for a signal, and "slow" ships after five minutes. */
const orderOf = (bank: Bank) =>
  Order.implement({
    Confirm: ({ payload, run, to }) => Effect.as(bank.pay(`mail ${payload}`, run), to.Charge(payload)),
    Charge: Order.task("Charge", ({ payload, run, to }) => {
      const ship = payload === "slow" ? to.Ship.after("5 minutes", payload) : to.Ship(payload)
      return Effect.as(bank.pay(payload, run), payload === "unpaid" ? to.Await(payload) : ship)
    }).undo(bank.refund, { grace: 1000 }),
    Await: Order.wait("Await", { Payment: ({ payload, to }) => to.Ship(payload) }),
    Ship: ({ payload, run, to }) => Effect.as(bank.pay(`parcel ${payload}`, run), to.Shipped())
  })

export class Agent extends Workflow.durable("Agent", { timeout: "1 day" })
  .state("Order", Schema.String, ["Done"])
  .exit("Done")
  .start("Order") {}

const agent = Agent.implement({
  Order: Workflow.call(Order, ({ payload }) => payload, { Shipped: ({ to }) => to.Done() })
})

export class Batch extends Workflow.durable("Batch", { timeout: "7 days" })
  .state("Work", Schema.Array(Schema.String), ["Done", "GaveUp"])
  .exit("Done")
  .exit("GaveUp")
  .start("Work") {}

type Working = Pick<Workflow.Context<typeof Batch, "Work">, "to">

const leaveTo =
  (exit: "Done" | "GaveUp") =>
  ({ to }: Working) =>
    to[exit]()

export const [done, giveUp] = [leaveTo("Done"), leaveTo("GaveUp")]

export const oneOrder = Batch.task(
  "Work",
  Workflow.call(Order, ({ payload }) => payload[0]!, { Shipped: done })
)

export const throughAgent = Batch.task(
  "Work",
  Workflow.call(Agent, ({ payload }) => payload[0]!, { Done: done })
)

export const eachOrder = Batch.forEach(
  "Work",
  ({ payload }) => payload,
  Workflow.call(Order, ({ item }) => item)
)

export const twoOrders = Batch.split("Work", {
  first: Workflow.call(Order, ({ payload }) => payload[0]!),
  second: Workflow.call(Order, ({ payload }) => payload[1]!)
})

export const workersOf = (bank: Bank, Work: unknown) =>
  Durable.layer(Batch.implement({ Work: untyped<typeof oneOrder | typeof throughAgent>(Work) }), abruptly).pipe(
    Layer.provide(Durable.layer(agent, abruptly)),
    Layer.provide(Durable.layer(orderOf(bank), abruptly))
  )

export const playBatch = playWith(Layer.mergeAll(Durable.client(Batch), Durable.client(Agent), Durable.client(Order)))

export const unpaidOrder = Effect.map(
  Durable.list(Order),
  (runs) => runs.find((run) => run.state !== undefined && run.input === "unpaid")!
)

export const pay = Effect.flatMap(unpaidOrder, ({ id }) => Durable.signal(Order, id, { signal: "Payment" }))

export const start = (...names: ReadonlyArray<string>) => Durable.start(Batch, names, { id: "b" })

/** The batch's exit, or else its status, after a further delay. */
export const resultAfter = (minutes: number) =>
  Effect.map(Effect.delay(Durable.get(Batch, "b"), minutes * 60_000), ({ state, status }) =>
    status === "done" ? state : status
  )

export const bookingsOf = ({ statement }: Bank, name: string): string =>
  statement.filter((entry) => entry.endsWith(name)).join(" ")
