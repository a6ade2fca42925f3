/** Diagrams and timelines use the same format for configured durations and for measured ones. */
import { expect, it } from "@effect/vitest"
import { Duration, Effect, Fiber, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import * as Observer from "sluice/observer"
import * as Timeline from "sluice/timeline"
import type { RunEvent } from "./timeline/Script.ts"

class Order extends Workflow.define("Order")
  .signal("Go")
  .state("Pack", Schema.Void, ["Quote"])
  .state("Quote", Schema.Void, ["Hold"])
  .state("Hold", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pack") {}

it.effect.each([
  [100, "100 ms"],
  [1500, "1.5 s"],
  [90_000, "1 min 30 s"],
  [93_600_000, "1 d 2 h"]
] as const)("diagrams and timelines write a duration in the same way (milliseconds: %i)", ([millis, text]) =>
  Effect.gen(function* () {
    const time = Duration.millis(millis)
    const order = Order.implement({
      Pack: Order.task("Pack", () => Effect.never).after(time, ({ to }) => to.Quote()),
      Quote: Order.split("Quote", { air: () => Effect.void })
        .join(Join.allSettled({ within: time }), ({ to }) => to.Hold())
        .timeout(time),
      Hold: Order.wait("Hold", { Go: ({ to }) => to.Done() }).after(time, ({ to }) => to.Done())
    })
    const run: Array<RunEvent> = []
    const watching = Observer.layer((event) => Effect.sync(() => run.push(event)))
    const fiber = yield* Effect.forkChild(Effect.provide(order.run(undefined, { id: "order-1" }), watching))
    yield* TestClock.adjust(2 * millis)
    yield* Fiber.join(fiber)

    const diagram = Diagram.mermaid(order, { run })
    for (const word of ["took", "ended after", "within", "timeout", "at most"])
      expect(diagram).toContain(`${word} ${text}`)
    expect(Timeline.text(run)).toContain(`→ Quote after ${text}`)
    expect(diagram + Timeline.text(run)).not.toMatch(/ \d+(ms|[smhd])\b/)
  })
)
