/** When a run enters its next state, and when it lets other fibers take a turn. */
import { describe, expect, it } from "@effect/vitest"
import { Array, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Observer from "sluice/observer"
import { Fan, implement } from "../../../support/fan.ts"
import { Loop } from "../../../support/loop.ts"
import { say, storyOf } from "../../../support/story.ts"

describe("a delayed transition", () => {
  class Seat extends Workflow.define("Seat")
    .state("Reserve", Schema.Finite, ["Review"])
    .state("Review", Schema.Void, ["Booked"])
    .exit("Booked")
    .phase("Holding", ["Review"], ["Booked"])
    .start("Reserve") {}

  it.live.each([
    [99, 99],
    [100, 100],
    [101, 0]
  ])("enters its target early only if a timer is due before the end of its %i ms", ([delay, enteredAt]) =>
    Effect.gen(function* () {
      const times: Array<number> = []
      const Again = Loop.task("Again", ({ payload, to }) =>
        payload === 0 ? Effect.succeed(to.Again.after(delay!, 1)) : Effect.never
      ).after(100, ({ to }) => to.Done(0), { since: "first" })
      const observer = Observer.layer((event) => void (event._tag === "StateEntered" && times.push(event.time)))
      expect(yield* storyOf(Effect.provide(Loop.implement({ Again }).run(0), observer))).toBe("100 Done")
      expect(times[1]! - times[0]!).toBe(enteredAt)
    })
  )

  it.live.each([
    [0, 1],
    [1, 2]
  ])("of %i ms asks for its phase's deadline in advance only if there is a delay", ([delay, expectedCalls]) =>
    Effect.gen(function* () {
      let calls = 0
      const date = () => new Date(1000 + calls++)
      const seat = Seat.implement({
        Reserve: ({ payload, to }) => to.Review.after(payload),
        ...Workflow.phase(Seat, "Holding", { Review: ({ to }) => Effect.as(say("review"), to.Booked()) }, (step) =>
          step.after(date, ({ to }) => to.Booked())
        )
      })
      expect(yield* storyOf(seat.run(delay!))).toBe(`${delay} review, ${delay} Booked`)
      expect(calls).toBe(expectedCalls)
    })
  )
})

describe("5,000 units of synchronous work", () => {
  const loop = (count: () => void) =>
    Loop.implement({
      Again: ({ payload, to }) => {
        count()
        return payload < 4999 ? to.Again(payload + 1) : to.Done(0)
      }
    }).run(0)
  const forEach = (work: () => Effect.Effect<unknown>) =>
    implement(
      Fan.forEach("Work", () => Array.range(1, 5000), work, { concurrency: 1 }).join(Join.all, ({ to }) => to.Done(0))
    ).run()

  it.live.each<[string, (count: () => void) => Effect.Effect<unknown, unknown>]>([
    ["transitions", loop],
    ["items", (count) => forEach(() => Effect.succeed(count()))]
  ])("let another fiber run after at most 2,048, but not much more often (%s)", ([, work]) =>
    Effect.gen(function* () {
      const batches = [0]
      const startBatch = Effect.sync(() => batches.at(-1) !== 0 && batches.push(0))
      yield* Effect.forkChild(Effect.forever(Effect.andThen(startBatch, Effect.yieldNow), { disableYield: true }))
      yield* work(() => void batches[batches.length - 1]!++)
      expect(Math.max(...batches)).toBeLessThanOrEqual(2048)
      expect(batches.filter((size) => size > 0)).toHaveLength(3)
    })
  )
})
