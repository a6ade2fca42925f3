import { expect, it } from "@effect/vitest"
import { Clock, Effect, Fiber, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"

class Offer extends Workflow.define("Offer")
  .signal("Question")
  .state("Write", Schema.Void, ["Wait"])
  .state("Wait", Schema.Void, ["Expired"])
  .exit("Expired", Schema.Number)
  .start("Write") {}

const offer = Workflow.layer(
  Offer.implement({
    Write: ({ to }) => Effect.as(Effect.sleep(100), to.Wait()),
    Wait: Offer.wait("Wait", { Question: ({ stay }) => Effect.as(Effect.sleep(300), stay()) }).after(1000, ({ to }) =>
      Effect.map(Clock.currentTimeMillis, (now) => to.Expired(now))
    )
  })
)

it.effect("handling a buffered signal does not postpone the deadline of a `wait` state", () =>
  Effect.gen(function* () {
    const run = yield* Effect.forkChild(Offer.run(undefined, { id: "o" }))
    yield* TestClock.adjust(50)
    yield* Offer.signal("o", "Question")
    yield* TestClock.adjust(2000)
    expect((yield* Fiber.join(run)).payload).toBe(1100)
  }).pipe(Effect.provide(offer))
)
