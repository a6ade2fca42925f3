/** `Durable.follow` delivers every step of a run once and in order, whichever process executes the run. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"

class Count extends Workflow.durable("Count", { timeout: Infinity })
  .signal("Go", Schema.Number)
  .state("Wait", Schema.Number, ["Step"])
  .state("Step", Schema.Number, ["Step", "Wait", "Done"])
  .exit("Done", Schema.Number)
  .start("Wait") {}

const count = Count.implement({
  Wait: Count.wait("Wait", { Go: ({ payload, signal, to }) => to.Step(payload + signal) }),
  Step: ({ payload, to }) =>
    payload >= 500 ? to.Done(payload) : payload % 100 === 0 ? to.Wait(payload) : to.Step(payload + 1)
})

const memory = () => {
  const memory = new MemoryDatabase()
  const journal = Layer.sync(Durable.Journal, () => make(memory))
  return { works: Layer.provide(Durable.layer(count), journal), looks: Layer.provide(Durable.client(Count), journal) }
}

const go = (n: number) => Durable.signal(Count, "c", { signal: "Go", payload: 1, id: `go-${n}` })

/** Follows a run from its start while five signals advance it. Returns the sequence numbers of its steps. */
const followed = (looks: Layer.Layer<Count>) =>
  Effect.gen(function* () {
    yield* Durable.start(Count, 0, { id: "c" })
    const all = Stream.runCollect(Stream.map(Durable.follow(Count, "c"), ({ seq }) => seq))
    const follower = yield* Effect.forkChild(Effect.provide(all, looks))
    for (let n = 0; n < 5; n++) {
      yield* TestClock.adjust("1 minute")
      yield* go(n)
      yield* go(n)
    }
    yield* TestClock.adjust("1 minute")
    return yield* Fiber.join(follower)
  })

describe("`Durable.follow`", () => {
  // The run is followed from the worker's own Layer ("works") or from a separate client ("looks").
  it.effect.each(["works", "looks"] as const)(
    "following a run emits each of its steps once, in order (followed from: %s)",
    (who) => {
      const layers = memory()
      return Effect.gen(function* () {
        const seqs = yield* followed(layers[who])
        const { length } = yield* Durable.history(Count, "c")
        assert.isAbove(length, 500)
        assert.deepStrictEqual(
          seqs,
          Array.from({ length }, (_, seq) => seq)
        )
      }).pipe(Effect.provide(layers.works))
    }
  )

  it.effect("the `from` option starts the stream at the given step", () => {
    const { works } = memory()
    return Effect.gen(function* () {
      yield* followed(works)
      const rest = yield* Stream.runCollect(Durable.follow(Count, "c", { from: 500 }))
      assert.deepStrictEqual(rest, yield* Durable.history(Count, "c", { from: 500 }))
      assert.lengthOf(yield* Durable.history(Count, "c", { from: 500, limit: 3 }), 3)
      assert.strictEqual((yield* Effect.flip(Stream.runDrain(Durable.follow(Count, "no"))))._tag, "RunNotFound")
    }).pipe(Effect.provide(works))
  })
})
