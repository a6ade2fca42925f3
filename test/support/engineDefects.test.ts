import { expect, it } from "@effect/vitest"
import { Effect, Exit, Layer } from "effect"
import * as Durable from "sluice/durable"
import { boot, connectTo, orderOf, play } from "./business.ts"
import { untyped } from "./loose.ts"

it.live.each([
  ["fails if the worker trips over `undefined`", Effect.undefined, false],
  ["passes if the test has only planted a defect", Effect.die(new TypeError("planted")), true]
] as const)("a scenario that ends as expected %s", ([, claim, passes]) =>
  Effect.gen(function* () {
    const scenario = play(function* ({ bank, memory }) {
      const journal = Layer.succeed(Durable.Journal, { ...connectTo(memory), take: () => untyped<never>(claim) })
      yield* Effect.andThen(boot(Layer.provide(Durable.layer(orderOf(bank)), journal)), Effect.sleep(1000))
    })
    expect(Exit.isSuccess(yield* Effect.exit(scenario))).toBe(passes)
  })
)
