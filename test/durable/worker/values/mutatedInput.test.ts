import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, Down, everySecond, play } from "../../../support/business.ts"

class Basket extends Workflow.durable("Basket", { timeout: "1 day" })
  .state("Pick", Schema.mutable(Schema.Array(Schema.String)), ["Pack"])
  .state("Pack", Schema.Void, ["Packed"])
  .exit("Packed")
  .start("Pick") {}

// Otherwise, the input would depend on whether the run had been reloaded in between.
it.live("a handler that mutates the run's input affects neither the next state nor the next attempt", () =>
  play(function* () {
    const taken: Array<string | undefined> = []
    const Pick = Basket.task("Pick", ({ input, to }) => {
      taken.push(input.shift())
      return to.Pack()
    })
    const Pack = Basket.task("Pack", function* ({ attempt, input, to }) {
      taken.push(input.shift())
      return attempt === 1 ? yield* new Down() : to.Packed()
    }).retry(everySecond(1))
    yield* boot(Durable.layer(Basket.implement({ Pick, Pack })))
    yield* Effect.provide(Basket.run(["tea", "milk"], { id: "b" }), Durable.client(Basket))
    expect(taken).toEqual(["tea", "tea", "tea"])
  })
)
