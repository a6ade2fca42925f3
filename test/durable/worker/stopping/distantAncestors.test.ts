/** A run starts no work once any of its ancestors has stopped, however far up that is, and even if it has no worker. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, connectTo, playWith } from "../../../support/business.ts"

const define = <const Name extends string>(name: Name) =>
  Workflow.durable(name, { timeout: "1 day" }).state("Call", Schema.Void, ["Done"]).exit("Done").start("Call")

class Country extends define("Country") {}
class Region extends define("Region") {}
class City extends define("City") {}
class Shop extends define("Shop") {}

class Sale extends Workflow.durable("Sale", { timeout: "1 day" })
  .state("Charge", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Charge") {}

const nothing = () => undefined

const ancestors = Durable.layer(
  Country.implement({ Call: Workflow.call(Region, nothing, { Done: ({ to }) => to.Done() }) }),
  abruptly
).pipe(
  Layer.provide(
    Durable.layer(Region.implement({ Call: Workflow.call(City, nothing, { Done: ({ to }) => to.Done() }) }), abruptly)
  ),
  Layer.provide(
    Durable.layer(City.implement({ Call: Workflow.call(Shop, nothing, { Done: ({ to }) => to.Done() }) }), abruptly)
  ),
  Layer.provide(
    Durable.layer(Shop.implement({ Call: Workflow.call(Sale, nothing, { Done: ({ to }) => to.Done() }) }), abruptly)
  ),
  Layer.provide(Durable.client(Sale))
)

const salesOf = (bank: Bank) =>
  Durable.layer(
    Sale.implement({
      Charge: Sale.task("Charge", ({ run, to }) => Effect.as(bank.pay("ada", run), to.Ship.after("1 minute"))).undo(
        bank.refund
      ),
      Ship: ({ run, to }) => Effect.as(bank.pay("parcel", run), to.Done())
    })
  )

const playCountry = playWith(Durable.client(Country))

describe("a sale with four unloaded ancestors", () => {
  it.live.each([
    ["ships if they go on", "goes on", ["+ada", "+parcel"], ["+ada", "+parcel"]],
    ["ships if the topmost is paused", "is paused", ["+ada", "+parcel"], ["+ada", "+parcel"]],
    ["does not ship if the topmost is cancelled", "is cancelled", ["+ada"], ["+ada", "-ada"]],
    ["does not ship if the topmost times out", "times out", ["+ada"], ["+ada", "-ada"]]
  ] as const)("%s", ([, fate, meanwhile, atEnd]) =>
    playCountry(function* ({ bank, memory }) {
      const journal = connectTo(memory)
      const inProcess = Layer.provide(Layer.succeed(Durable.Journal, journal))
      yield* boot(inProcess(salesOf(bank)))
      const stopAncestors = yield* boot(inProcess(ancestors))
      yield* Durable.start(Country, undefined, { id: "c", timeout: fate === "times out" ? "50 seconds" : undefined })
      yield* Effect.delay(stopAncestors, "40 seconds")
      if (fate === "is cancelled") yield* Durable.cancel(Country, "c")
      if (fate === "is paused") yield* Durable.pause(Country, "c")

      yield* Effect.sleep("3 minutes")
      expect(bank.statement).toEqual(meanwhile)
      yield* Effect.andThen(boot(inProcess(ancestors)), Effect.sleep("5 minutes"))
      expect(bank.statement).toEqual(atEnd)
    })
  )
})
