/** An in-memory child's compensation fails, and its parent then waits to retry the compensation of another branch. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, Down, play } from "../../../support/business.ts"

class Trip extends Workflow.define("Trip")
  .failure(Schema.Unknown)
  .state("Book", Schema.Void, ["Done"])
  .exit("Done")
  .start("Book") {}

class Hotel extends Workflow.define("Hotel")
  .failure(Schema.Union([Schema.String, Down, CompensationFailed]))
  .state("Pay", Schema.Void, ["Confirm"])
  .state("Confirm", Schema.Void, ["Booked"])
  .exit("Booked")
  .start("Pay") {}

it.live("the next process tries a child's failed compensation again, although its error has no schema", () =>
  play(function* ({ bank }) {
    const hotel = Hotel.implement({
      Pay: Hotel.task("Pay", ({ run, to }) => Effect.as(bank.pay("hotel", run), to.Confirm())).compensate({
        Confirm: (context) => Effect.mapError(bank.refund(context), () => new RangeError("down"))
      }),
      Confirm: ({ to }) => Effect.as(Effect.delay(Effect.fail("full"), 1000), to.Booked())
    })
    const trip = Trip.implement({
      Book: Trip.split("Book", {
        hotel: Workflow.call(Hotel, () => undefined),
        flight: ({ run }) => bank.pay("flight", run)
      })
        .journal({ flight: Schema.String })
        .compensate({ flight: bank.refund }, { retry: { times: 1, delay: "30 minutes", maxDelay: "30 minutes" } })
        .join(Join.all, ({ to }) => to.Done())
    })
    const workers = Layer.provide(Durable.layer(trip), Workflow.layer(hotel))
    bank.down.add("refund")
    const stop = yield* boot(workers)
    yield* Effect.provide(Durable.start(Trip, undefined), Durable.client(Trip))
    yield* Effect.delay(stop, "10 minutes")
    expect(bank.statement).toEqual(["+hotel", "+flight"])

    bank.down.clear()
    yield* Effect.andThen(boot(workers), Effect.sleep("50 minutes"))
    expect(bank.statement).toEqual(["+hotel", "+flight", "-flight", "-hotel"])
  })
)
