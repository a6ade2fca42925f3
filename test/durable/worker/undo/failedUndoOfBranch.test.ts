import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, everySecond, playWith } from "../../../support/business.ts"

class Trip extends Workflow.durable("Trip", { timeout: "7 days" })
  .state("Book", Schema.Void, ["Booked", "GivenUp"])
  .exit("Booked")
  .exit("GivenUp")
  .start("Book") {}

it.live.each([4, 9, 14, 19])("a restart among failing undos repeats no branch (second: %i)", (second) =>
  playWith(Durable.client(Trip))(function* ({ bank }) {
    const Book = Trip.split("Book", {
      flight: ({ run }) => bank.pay("flight", run),
      hotel: ({ run }) => bank.pay("hotel", run),
      car: ({ run }) => Effect.delay(bank.pay("car", run), "1 second")
    })
      .journal({ flight: Schema.String, hotel: Schema.String })
      .undo({ flight: bank.refund, hotel: bank.refund }, { retry: everySecond(1) })
      .join(Join.all, ({ to }) => to.Booked())
      .catch(({ to }) => to.GivenUp())
    const workers = Durable.layer(Trip.implement({ Book }), abruptly)
    bank.down.add("car").add("refund")
    bank.slow.set("refund", 5000)
    const stop = yield* boot(workers)
    yield* Durable.start(Trip, undefined, { id: "t" })
    yield* Effect.delay(stop, second * 1000)
    bank.down.delete("refund")
    yield* boot(workers)
    const { status } = yield* Effect.delay(Durable.get(Trip, "t"), "10 minutes")
    // By second 14, the first undo has failed for good.
    expect(status).toBe(second < 14 ? "done" : "blocked")
    expect(bank.statement.filter((entry) => entry.startsWith("+"))).toEqual(["+flight", "+hotel"])
  })
)
