/**
 * Compares random calls of a delaying rate limiter with a model, in which the first call that still waits starts as soon
 * as its tokens are available. So a call that gives up can neither use tokens nor hold up another after it has left.
 */
import { Clock, Effect, Option } from "effect"
import * as fc from "fast-check"
import * as Guard from "sluice/guard"
import { expect, it } from "vitest"
import { passing } from "../support/processes.ts"
import { numberOf, seeds } from "../support/seeds.ts"

const window = 1200

const cases = fc.record({
  algorithm: fc.constantFrom("fixed-window" as const, "token-bucket" as const),
  limit: fc.constantFrom(1, 2, 3, 6),
  calls: fc.array(
    fc.record({
      tokens: fc.integer({ min: 1, max: 8 }),
      arrival: fc.integer({ min: 0, max: 40 }),
      patience: fc.integer({ min: 0, max: 40 })
    }),
    { maxLength: 20, size: "max" }
  )
})

type Case = typeof cases extends fc.Arbitrary<infer A> ? A : never

/** Each call arrives and gives up at its own offsets within 100 ms, so that no two events coincide. */
const timetableOf = ({ calls }: Case) =>
  calls
    .map(({ arrival, patience, tokens }, index) => ({
      tokens,
      from: arrival * 100 + index,
      until: (arrival + patience) * 100 + 50 + index
    }))
    .toSorted((a, b) => a.from - b.from)

/** When so many tokens are available, and how to take them. */
interface Supply {
  availableAt(tokens: number, now: number): number
  take(tokens: number, now: number): void
}

const fixedWindow = (limit: number): Supply => {
  let [used, endsAt] = [0, 0]
  return {
    availableAt: (tokens, now) => (used + tokens <= limit ? now : Math.max(now, endsAt)),
    take: (tokens, now) => {
      if (now >= endsAt) [used, endsAt] = [0, now + window * Math.max(1, tokens / limit)]
      used += tokens
    }
  }
}

const tokenBucket = (limit: number): Supply => {
  let fullAt = 0
  return {
    availableAt: (tokens, now) => Math.max(now, fullAt - ((limit - tokens) * window) / limit),
    take: (tokens, now) => {
      fullAt = Math.max(fullAt, now) + (tokens * window) / limit
    }
  }
}

/** Returns `undefined` if a call gives up at the very moment of its turn, because either result is right then. */
const predict = (given: Case) => {
  const supply = (given.algorithm === "fixed-window" ? fixedWindow : tokenBucket)(given.limit)
  const starts: Array<number | null> = []
  let now = 0
  for (const { from, tokens, until } of timetableOf(given)) {
    now = Math.max(now, from)
    const at = supply.availableAt(Math.min(tokens, given.limit), now)
    if (at === until) return undefined
    if (at < until) supply.take(tokens, at)
    starts.push(at < until ? at : null)
    now = Math.max(now, Math.min(at, until))
  }
  return starts
}

const observe = Effect.fnUntraced(function* (given: Case) {
  const { algorithm, limit } = given
  const origin = yield* Clock.currentTimeMillis
  return yield* Effect.forEach(
    timetableOf(given),
    ({ from, tokens, until }) =>
      Effect.map(Clock.currentTimeMillis, (now) => now - origin).pipe(
        Guard.rateLimiter({ key: "bank", limit, tokens, window, algorithm, onExceeded: "delay" }),
        Effect.timeoutOption(until - from),
        Effect.map(Option.getOrNull),
        Effect.delay(from)
      ),
    { concurrency: "unbounded" }
  )
})

it.each(seeds)("a delayed call starts as soon as it is first in line and has its tokens (random seed: %i)", (seed) =>
  fc.assert(
    fc.property(
      cases.filter((given) => predict(given) !== undefined),
      async (given) => {
        const starts = await Effect.runPromise(passing(Effect.provide(observe(given), Guard.layer())))
        expect(starts).toEqual(predict(given))
      }
    ),
    { seed, numRuns: numberOf("SLUICE_CASES") ?? 200 }
  )
)
