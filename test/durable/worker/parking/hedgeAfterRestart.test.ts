/** A guard's progress cannot be stored, so a restart replays how its earlier attempts ended, without calling them again. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { abruptly, boot, Order, orderAfter, play, shipOf } from "../../../support/business.ts"

it.live.each([
  ["failed", 10],
  ["timed out", 60_000]
] as const)(
  "a guard's first attempt that has %s is not made again if the run is unloaded during the second",
  ([, millis]) =>
    play(function* ({ bank }) {
      bank.down.add("ada")
      bank.slow.set("ada", millis)
      const Charge = Order.task("Charge", ({ payload, run, to }) =>
        Effect.map(bank.pay(payload, run), (receipt) => (receipt ? to.Ship() : to.Declined()))
      )
        .retry({ times: 1, delay: "1 minute", maxDelay: "1 minute", while: () => bank.timesOf("ada").length > 1 })
        .guard((work) => Effect.catch(Effect.timeout(work, 5000), () => work))
      const workers = Durable.layer(Order.implement({ Charge, Ship: shipOf(bank) }), abruptly)
      const shutDown = yield* boot(workers)
      yield* Effect.andThen(Durable.start(Order, "ada", { id: "o" }), Effect.sleep(1))
      bank.slow.clear()
      yield* Effect.delay(shutDown, "30 seconds")
      expect(bank.timesOf("ada")).toHaveLength(2)

      bank.down.clear()
      yield* boot(workers)
      expect([(yield* orderAfter("5 minutes")).status, bank.statement]).toEqual(["done", ["+ada", "+parcel"]])
      const [, second, third, ...others] = bank.timesOf("ada")
      expect([third! - second! >= 60_000, others]).toEqual([true, []])
    })
)
