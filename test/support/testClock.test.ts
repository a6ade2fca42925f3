import { expect, it } from "@effect/vitest"
import { Clock, Effect, Fiber } from "effect"
import { TestClock } from "effect/testing"

it.effect("the test clock does not advance past a busy fiber, even if the fiber takes over a real second", () =>
  Effect.gen(function* () {
    const woken = Effect.gen(function* () {
      yield* Effect.sleep(10)
      yield* Effect.yieldNow
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1100)
      yield* Effect.replicateEffect(Effect.yieldNow, 20)
      return yield* Clock.currentTimeMillis
    })
    const fiber = yield* Effect.forkChild(woken)
    yield* TestClock.adjust("1 hour")
    expect(yield* Fiber.join(fiber)).toBe(10)
  })
)
