/** A restart after a join's `within` deadline books nothing again, and loses no refund. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import { local, shareOf } from "../../../support/shares.ts"
import { forms, race } from "./race.ts"

const rule = Join.allSettled({ within: "15 seconds" })
const winners = ["middle", "near"]
const bookedOnce = { winners, kept: winners, booked: ["far", "farthest", "middle", "near"] }

describe.each(shareOf(forms))("a race with a deadline among %s", (form) => {
  it.effect.each([
    ["while the losers are in their grace period", 17],
    ["after one loser has stored its late answer", 25],
    ["during the first refund", 31],
    ["during the second refund", 33],
    ["during the join function", 40]
  ] as const)("does not book a loser again if the process stops %s", ([, stopAtSeconds]) =>
    Effect.gen(function* () {
      for (const stop of ["a crash", "a shutdown"] as const)
        expect(yield* race({ form, rule, stop, stopAtSeconds }), stop).toEqual(bookedOnce)
    })
  )

  it.effect("does not book a loser again if the run is parked during a refund", () =>
    Effect.map(race({ form, rule, stop: "parking", stopAtSeconds: 600 }), (result) =>
      expect(result).toEqual(bookedOnce)
    )
  )

  it.effect(
    "counts or refunds each booking that was under way when the process went down until after the deadline",
    () =>
      Effect.gen(function* () {
        const { kept, winners } = yield* race({ form, rule, stop: "a crash", stopAtSeconds: 7, downSeconds: 60 })
        expect(winners).toContain("near")
        expect(kept).toEqual(winners)
      })
  )
})

local.describe("children that miss a deadline", () => {
  it.effect("a child that missed the deadline is not called again, wherever the process crashes", () =>
    Effect.gen(function* () {
      const bookings = new Set<string>()
      class Hotel extends Workflow.durable("Hotel", { timeout: "1 day" })
        .state("Book", Schema.Int, ["Booked"])
        .exit("Booked")
        .start("Book") {}
      const hotel = Hotel.implement({
        Book: Hotel.task("Book", ({ payload, run, to }) => {
          bookings.add(run.idempotencyKey)
          return Effect.as(Effect.sleep(payload * 1000), to.Booked())
        }).undo(() => Effect.sleep("2 seconds"), { grace: 0 })
      })
      class Trip extends Workflow.durable("Trip", { timeout: "1 day" })
        .state("Stay", Schema.Void, ["Done"])
        .exit("Done", Schema.Int)
        .start("Stay") {}
      const trip = Trip.implement({
        Stay: Trip.forEach(
          "Stay",
          () => [1, 600],
          Workflow.call(Hotel, ({ item }) => item)
        ).join(rule, ({ results, to }) => to.Done(results.successes.length))
      })
      const report = yield* Testing.crashes(trip, undefined, {
        process: Durable.layer(hotel),
        reset: () => bookings.clear(),
        effects: () => bookings.size
      })
      expect(report).toMatchObject({ effects: 2, run: { status: "done", payload: 1 } })
      Testing.assertSurvives(report)
    })
  )
})
