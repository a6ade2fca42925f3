/** A poll behind a circuit breaker: which outcomes of the poll count as failures. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { TestClock } from "effect/testing"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { breaker, Carriers, Parcel, parcel, type Shipment, Unavailable, type Whereabouts } from "../support/tracking.ts"

type Answer = Effect.Effect<Whereabouts, Unavailable>

/**
 * A fake `Carriers` service that gives these answers in order and then repeats the last one. It records each tracking
 * number in `asked`.
 */
const openCarriers = (first: Answer, ...others: ReadonlyArray<Answer>) => {
  const answers = [first, ...others]
  const asked: Array<string> = []
  const carriers = Layer.succeed(Carriers)({
    locate: (_, number) =>
      Effect.suspend(() => {
        asked.push(number)
        return answers[Math.min(asked.length, answers.length) - 1] ?? first
      })
  })
  return {
    asked,
    services: Layer.provide(Durable.layer(parcel, { shutdownTimeout: 0 }), [MemoryJournal.layer, carriers, breaker])
  }
}

const onItsWay = Effect.succeed("on its way" as const)
const delivered = Effect.succeed("delivered" as const)
const down = Effect.fail(new Unavailable({ carrier: "Heron" }))

const shipment: Shipment = { number: "H-1", carrier: "Heron", daysLeft: 2 }

describe("a circuit breaker around a poll", () => {
  // Each carrier has its own circuit.
  it.effect("a breaker with one circuit per key opens just the circuit of the key whose polls fail", () => {
    const { asked, services } = openCarriers(down, down, down, down, delivered)
    const gullShipment = { ...shipment, carrier: "Gull" }
    return Effect.gen(function* () {
      yield* Effect.forkChild(Parcel.run({ ...gullShipment, number: "G-1" }))
      yield* Effect.forkChild(Parcel.run({ ...gullShipment, number: "G-2" }))
      yield* TestClock.adjust("1 hour")
      yield* Effect.forkChild(Parcel.run({ ...gullShipment, number: "G-3" }))
      yield* TestClock.adjust("20 minutes")
      expect(asked).toEqual(["G-1", "G-2", "G-1", "G-2"])
      expect(yield* Parcel.run(shipment)).toMatchObject({ _tag: "Delivered" })
      yield* TestClock.adjust("3 days")
      // The next day, the first poll is the trial call. The others follow once its success has closed the circuit.
      expect(asked.slice(4)).toEqual(["H-1", "G-1", "G-2", "G-3"])
    }).pipe(Effect.provide(services))
  })

  // The error is `PollExhausted`. The `catchTag` comes before the breaker in the chain, so the breaker wraps it.
  it.effect("a poll that gives up does not open the circuit if `catchTag` handles the error first", () => {
    const { asked, services } = openCarriers(onItsWay)
    return Effect.gen(function* () {
      yield* Effect.forkChild(Parcel.run(shipment))
      yield* Effect.forkChild(Parcel.run({ ...shipment, number: "H-2" }))
      yield* TestClock.adjust("2 hours")
      yield* Effect.forkChild(Parcel.run({ ...shipment, number: "H-3" }))
      yield* TestClock.adjust("1 minute")
      expect(asked.at(-1)).toBe("H-3")
    }).pipe(Effect.provide(services))
  })
})
