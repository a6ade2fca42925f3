/**
 * A sale that was unloaded within the grace period of a crash, and a parked trip with a skipped branch, a child that has
 * ended, and a child whose branch has a timeout.
 */
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"

export class Sale extends Workflow.durable("Sale", { timeout: "300 days" })
  .state("Charge", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

export class Trip extends Workflow.durable("Trip", { timeout: "400 days" })
  .state("Book", Schema.Void, ["Booked", "Late"])
  .exit("Booked")
  .exit("Late")
  .start("Book") {}

export const workersWith = (request: (what: string) => Effect.Effect<unknown, string>) => {
  const Charge = Sale.task("Charge", ({ payload, to }) => Effect.as(request(payload), to.Paid()))
    .retry({ times: 1, delay: "2 days", maxDelay: "2 days" })
    .undo(({ input }) => request(`refund ${input}`), { grace: "100 days" })
  const Book = Trip.split("Book", {
    flight: Workflow.call(Sale, () => "flight"),
    hotel: Workflow.call(Sale, () => "hotel"),
    car: Workflow.call(Sale, () => "car")
  })
    .policy({
      hotel: (call) => call.timeout("1 day"),
      car: (call) => call.guard(() => Effect.fail("skipped")).catch(() => null)
    })
    .join(Join.allSettled, ({ to }) => to.Booked())
    .after("3 days", ({ to }) => to.Late())
  const options = { shutdownTimeout: 0 }
  return Layer.provideMerge(
    Durable.layer(Trip.implement({ Book }), options),
    Durable.layer(Sale.implement({ Charge }), options)
  )
}

/** Makes each loaded run look as it does after a crash. */
const afterCrash = Layer.effect(
  Durable.Journal,
  Effect.map(
    Durable.Journal,
    (journal): Durable.Journal => ({
      ...journal,
      take: (...args) =>
        Effect.map(journal.take(...args), (runs) =>
          runs.map((run) => (run.id === "s" ? { ...run, recoveries: 1 } : run))
        )
    })
  )
)

export const leave = Effect.gen(function* () {
  const workers = workersWith((what) => (what === "flight" ? Effect.void : Effect.fail("down")))
  const starting = Effect.all([Durable.start(Sale, "lamp", { id: "s" }), Durable.start(Trip, undefined, { id: "t" })])
  yield* Effect.provide(Effect.andThen(starting, Effect.sleep("3 seconds")), workers)
  yield* Effect.provide(
    Effect.andThen(Durable.pause(Sale, "s"), Effect.sleep("3 seconds")),
    Layer.provide(Layer.fresh(workers), afterCrash)
  )
})
