/** What a rollback needs from earlier steps. */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { workUntilIdle } from "../continued.ts"
import { changed, hang, immediately, refuse, request, service } from "../names/service.ts"
import type { Situation } from "../situations/situation.ts"
import { shutDownIn } from "./task.ts"

const saleNamed = (name: string) => {
  class Sale extends Workflow.durable(name, { timeout: Infinity })
    .failure(Schema.Unknown)
    .signal("Packed")
    .state("Reserve", Schema.Int, ["Charge"])
    .state("Charge", Schema.Int, ["Pack"])
    .state("Pack", Schema.String, ["Done"])
    .exit("Done")
    .start("Reserve") {}

  const client = Effect.provide(Durable.client(Sale))
  return {
    Sale,
    client,
    usual: {
      Reserve: Sale.task("Reserve", ({ payload, to }) => to.Charge(payload)),
      Pack: Sale.wait("Pack", { Packed: ({ to }) => to.Done() })
    },
    start: client(Durable.start(Sale, 40, { id: name })),
    cancel: client(Durable.cancel(Sale, name))
  }
}

/** An activity has charged 40. Since then, a deploy has doubled what its `.with` selects. */
export const activityInput = (name: string): Situation => {
  const { Sale, cancel, start, usual } = saleNamed(name)
  const charge = Workflow.activity(
    (cents: number, c) => Effect.as(request(c, `charge ${cents}`), "receipt"),
    Schema.String
  ).undo((c) => request(c, `refund ${c.input} for ${c.result}`), immediately)
  const Charge = Workflow.perform(Sale, "Charge", { card: charge.with(({ payload }) => changed(1, 2) * payload) }).join(
    Join.all,
    ({ results, to }) => to.Pack(results.card)
  )
  const work = workUntilIdle(Durable.layer(Sale.implement({ ...usual, Charge })))
  return { name, mark: "!input ", leave: Effect.andThen(start, work), resume: Effect.andThen(cancel, work) }
}

/** A rollback has released the reservation, but the refund has failed. An operator repeats it. */
export const failedRefund = (name: string): Situation => {
  const { Sale, cancel, client, start, usual } = saleNamed(name)
  const Reserve = usual.Reserve.undo((c) => request(c, "release"), immediately)
  const Charge = Sale.task("Charge", ({ to }) => to.Pack("receipt")).undo(
    (c) => Effect.andThen(request(c, `refund ${c.payload} for ${c.result?.payload}`), refuse),
    immediately
  )
  const work = workUntilIdle(Durable.layer(Sale.implement({ ...usual, Reserve, Charge })))
  const undos = Effect.map(client(Durable.history(Sale, name)), (steps) =>
    steps
      .flatMap(({ state, undos = [] }) => undos.map(({ error, result }) => [state, result, error].join(" ").trim()))
      .join(", ")
  )
  return {
    name,
    mark: "result",
    leave: Effect.all([start, work, cancel, work]),
    resume: Effect.andThen(Effect.all([client(Durable.undoAgain(Sale, name)), work]), undos)
  }
}

/**
 * A charge was cut off, by its timeout or by a shutdown, and its second attempt has succeeded. The first may still arrive
 * during 50 days of grace, so a refund must wait until then.
 */
export const cutOffCharge = (name: string, cutOff: "aborted" | "crashed"): Situation => {
  const { Sale, cancel, start, usual } = saleNamed(name)
  let attempts = 0
  const Charge = Sale.task("Charge", (c) =>
    Effect.as(Effect.andThen(request(c, "charge"), ++attempts === 1 ? hang : Effect.void), c.to.Pack("receipt"))
  )
    .timeout(cutOff === "aborted" ? "1 second" : "1 hour")
    .retry({ times: 1, delay: 0 })
    .undo((c) => request(c, "refund"), { grace: "50 days" })
  const live = Durable.layer(Sale.implement({ ...usual, Charge }), { shutdownTimeout: 0 })
  const work = workUntilIdle(live)
  const firstAttempt = cutOff === "aborted" ? Effect.andThen(work, service.hanging.take(1)) : shutDownIn(live)
  return {
    name,
    mark: `grace/${cutOff}/`,
    leave: Effect.all([start, firstAttempt, work]),
    resume: Effect.andThen(cancel, work)
  }
}

/**
 * A migration has moved a run from its delayed invoice to a payment by card. A later deploy gives that payment an undo,
 * which must not also apply to the step of the invoice.
 */
export const skippedInvoice = (name: string): Situation => {
  class Old extends Workflow.durable(name, { timeout: Infinity })
    .state("Choose", Schema.Void, ["Card", "Invoice"])
    .state("Card", Schema.Void, ["Done"])
    .state("Invoice", Schema.Void, ["Done"])
    .exit("Done")
    .start("Choose") {}

  class Order extends Workflow.durable(name, { timeout: Infinity, version: 2 })
    .failure(Schema.Unknown)
    .signal("Packed")
    .state("Choose", Schema.Void, ["Card"])
    .state("Card", Schema.Void, ["Card", "Pack"])
    .state("Pack", Schema.Void, ["Done"])
    .exit("Done")
    .start("Choose") {}

  const old = Old.implement({
    Choose: ({ to }) => (service.isLeaving ? to.Invoice.after("2 seconds") : to.Card()),
    Card: ({ to }) => to.Done(),
    Invoice: ({ to }) => to.Done()
  })
  const Card = Order.task("Card", (c) =>
    Effect.match(request(c, "charge"), { onSuccess: () => c.to.Pack(), onFailure: () => c.to.Card() })
  )
  const work = Effect.suspend(() => {
    const order = Order.implement({
      Choose: ({ to }) => to.Card(),
      Card: service.isLeaving ? Card : Card.undo((c) => request(c, "refund"), immediately),
      Pack: Order.wait("Pack", { Packed: ({ to }) => to.Done() })
    })
    const migration = Durable.migrate(Old, Order, { states: { Invoice: ({ to }) => to.Card() } })
    return workUntilIdle(Durable.layer(order, { migrations: [migration] }))
  })
  return {
    name,
    mark: "moved",
    leave: Effect.all([
      Effect.provide(Durable.start(Old, undefined, { id: name }), Durable.client(Old)),
      workUntilIdle(Durable.layer(old)),
      Effect.delay(work, "2 seconds")
    ]),
    resume: Effect.andThen(Effect.provide(Durable.cancel(Order, name), Durable.client(Order)), work)
  }
}
