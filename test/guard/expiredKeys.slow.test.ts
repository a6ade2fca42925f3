/** `Guard.layer` forgets the keys of expired rate limits, and only those. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { TestClock } from "effect/testing"
import * as Guard from "sluice/guard"
import { onTestFinished, vi } from "vitest"
import { heapInUse } from "../support/memory.ts"
import { sweepsRateLimits } from "../support/rates.ts"

const algorithms = ["fixed-window", "token-bucket"] as const

if (sweepsRateLimits)
  it.effect.each(algorithms)("the heap stays flat although every visitor has a %s limit", (algorithm) =>
    Effect.gen(function* () {
      const guards = Guard.layer()
      const guard = Guard.rateLimiter({ key: (visitor: string) => visitor, limit: 10, window: "1 minute", algorithm })
      const visit = (count: number) =>
        Effect.provide(
          Effect.forEach(Array(count).keys(), (n) => guard(Effect.void, `${count}-${n}`), { discard: true }),
          guards
        )
      yield* visit(1000)
      const before = heapInUse()
      yield* visit(40_000)
      const held = heapInUse() - before
      yield* TestClock.adjust("2 minutes")
      yield* visit(1)
      expect(heapInUse() - before).toBeLessThan(held / 4)
      // Using the Layer again keeps it from being collected as a whole.
      yield* visit(1)
    })
  )

it.effect.each(algorithms)("a weekly %s limit outlives its scopes and the sweeps, by the caller's clock", (algorithm) =>
  Effect.gen(function* () {
    const weekly = Guard.rateLimiter({ key: "ada", limit: 1, window: "7 days", algorithm })
    const call = Effect.isSuccess(Effect.provide(weekly(Effect.void), Guard.layer()))
    expect(yield* Effect.replicateEffect(Effect.tap(call, TestClock.adjust("3 days")), 4)).toEqual([
      true,
      false,
      false,
      true
    ])
  })
)

it("neither making the Layer nor using it sets a timer", () => {
  const timers = (["setTimeout", "setInterval", "setImmediate"] as const).map((name) => vi.spyOn(globalThis, name))
  onTestFinished(() => void vi.restoreAllMocks())
  Effect.runSync(Effect.provide(Guard.rateLimiter({ key: "a", limit: 1, window: 1000 })(Effect.void), Guard.layer()))
  for (const timer of timers) expect(timer).not.toHaveBeenCalled()
})
