/** A rollback remembers how far it has got, and each undo gets the time and the operator's attention that it needs. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, playWith } from "../../../support/business.ts"

class Trip extends Workflow.durable("Trip", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Flight", Schema.Void, ["Hotel"])
  .state("Hotel", Schema.Void, ["Confirm"])
  .state("Confirm", Schema.Void, ["SoldOut"])
  .exit("SoldOut", Schema.Void, { rollback: true })
  .start("Flight") {}

const playTrip = playWith(Durable.client(Trip))

const [flight, hotel, confirm] = [
  Trip.task("Flight", ({ to }) => to.Hotel()),
  Trip.task("Hotel", ({ to }) => to.Confirm()),
  Trip.task("Confirm", ({ to }) => to.SoldOut())
]

const leftToUndo = Effect.map(Durable.toUndo(Trip, "t"), (steps) => steps.map(({ state }) => state))

it.live("a compensation that has failed for good is not called again when its run wakes up for the next one", () =>
  playTrip(function* () {
    const calls: Array<string> = []
    const refund = (name: string) => () => (calls.push(name) < 3 ? Effect.fail("down") : Effect.void)
    const trip = Trip.implement({
      Flight: flight.undo(refund("flight"), { retry: { times: 1, delay: 600_000, maxDelay: 600_000 } }),
      Hotel: hotel.undo(refund("hotel"), { retry: { times: 0 } }),
      Confirm: confirm
    })
    const workers = Durable.layer(trip, abruptly)
    yield* Effect.andThen(
      Durable.start(Trip, undefined, { id: "t" }),
      Effect.flatMap(boot(workers), Effect.delay(5000))
    )
    yield* Effect.andThen(boot(workers), Effect.sleep("11 minutes"))
    expect([calls, yield* leftToUndo]).toEqual([["hotel", "flight", "flight"], ["Hotel"]])
  })
)

it.live(
  "each undo of a failed attempt has the whole `compensationTimeout`, although the run is unloaded in between",
  () =>
    playTrip(function* ({ bank }) {
      bank.losing.add("flight")
      bank.slow.set("refund", 6000)
      const Flight = Trip.task("Flight", ({ run, to }) => Effect.as(bank.pay("flight", run), to.Hotel()))
        .undo(bank.refund)
        .retry({ times: 1, delay: 600_000, maxDelay: 600_000 })
        .catch(({ to }) => to.Hotel())
      yield* boot(Durable.layer(Trip.implement({ Flight, Hotel: hotel, Confirm: confirm })))
      yield* Effect.exit(Trip.run(undefined, { id: "t", compensationTimeout: 10_000 }))
      expect([bank.statement, yield* leftToUndo]).toEqual([["+flight", "-flight", "+flight", "-flight"], []])
    })
)

it.live("a step that two shutdowns have interrupted is undone and reported once, a grace period after the second", () =>
  playTrip(function* ({ bank, warnings }) {
    bank.slow.set("flight", 100_000)
    const Flight = Trip.task("Flight", ({ run, to }) => Effect.as(bank.pay("flight", run), to.Hotel())).undo(
      bank.refund
    )
    const workers = Durable.layer(Trip.implement({ Flight, Hotel: hotel, Confirm: confirm }), abruptly)
    const serve = (millis: number) => Effect.flatMap(boot(workers), Effect.delay(millis))
    yield* Effect.all([Durable.start(Trip, undefined, { id: "t" }), serve(5000), serve(5000)])
    yield* Effect.andThen(Durable.cancel(Trip, "t"), serve(60_000))
    const seconds = bank.timesOf("refund").map((millis) => Math.floor(millis / 1000))
    expect([seconds, yield* leftToUndo]).toEqual([[40], ["Flight"]])
    expect(warnings.filter((warning) => warning.includes("keeps a step of state 'Flight'"))).toHaveLength(1)
  })
)
