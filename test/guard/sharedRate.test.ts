/** The limits of `Guard.sharedRate`, within one process and among several. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Clock, Effect, Fiber, Logger, Random } from "effect"
import { TestClock } from "effect/testing"
import * as Guard from "sluice/guard"
import type { SharedRateOptions } from "sluice/types"
import { JournalUnavailable } from "../../src/core/base/JournalUnavailable.ts"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { Journal } from "../../src/durable/journal/Journal.ts"
import { rateNoteName } from "../../src/durable/journal/storedNames.ts"
import { passing } from "../support/processes.ts"
import { peakOf } from "../support/rates.ts"

const calls = { limit: 40, window: "1 second" } as const
const concurrently = { concurrency: "unbounded" } as const

/** Makes `count` concurrent calls, and returns their start times. */
const flood = (count: number, options: SharedRateOptions = { limits: { calls } }) =>
  Effect.replicateEffect(Guard.sharedRate("model", () => options)(Clock.currentTimeMillis), count, concurrently)

const itSeeded = <A>(name: string, scenario: () => Effect.fn.Return<A, unknown>) =>
  it.live(name, () => passing(Effect.gen(scenario)).pipe(Random.withSeed(1), Effect.provide(Logger.layer([]))))

describe("Guard.sharedRate", () => {
  for (const limit of [1, 7, 40])
    itSeeded(
      `without a journal, calls never exceed a limit of ${limit} per second, and reach at least 95% of that rate`,
      function* () {
        const times = yield* flood(5 * limit, { limits: { calls: { ...calls, limit } } })
        expect(peakOf(times)).toBe(limit)
        expect(Math.max(...times)).toBeLessThan(5000 / 0.95)
      }
    )

  itSeeded("when both calls and tokens are limited, the tighter limit applies", function* () {
    expect(peakOf(yield* flood(30, { limits: { calls, tokens: { ...calls, limit: 1000, tokens: 100 } } }))).toBe(10)
  })

  itSeeded("a call can consume a fraction of a token", function* () {
    expect(peakOf(yield* flood(30, { limits: { tokens: { ...calls, limit: 2, tokens: 0.25 } } }))).toBe(8)
  })

  it.effect("waiting calls start at their scheduled times during one large `TestClock.adjust`", () =>
    Effect.gen(function* () {
      const calling = yield* Effect.forkChild(flood(5, { limits: { calls: { limit: 1, window: "1 minute" } } }))
      yield* TestClock.adjust("10 minutes")
      expect(yield* calling.pollUnsafe()!).toEqual([0, 60_000, 123_000, 186_000, 249_000])
    })
  )

  itSeeded("a tenant with a low `perTenant` limit leaves the rest of the shared limit to other tenants", function* () {
    const withPlan = (limit: number) =>
      flood(4 * limit, { tenant: `${limit}`, limits: { calls, plan: { ...calls, limit, perTenant: true } } })
    const [small, large] = yield* Effect.all([withPlan(2), withPlan(50)], concurrently)
    expect([peakOf(small), peakOf([...small, ...large])]).toEqual([2, 40])
    expect(Math.max(...small, ...large)).toBeLessThan(5600)
  })

  itSeeded("a new tenant's calls do not wait behind another tenant's backlog", function* () {
    yield* Effect.forkChild(flood(500))
    yield* Effect.sleep(1000)
    expect(Math.max(...(yield* flood(3, { tenant: "small", limits: { calls } })))).toBeLessThan(1400)
  })

  itSeeded("capacity reserved by interrupted calls becomes available to later calls", function* () {
    yield* Effect.timeoutOption(flood(500), 1000)
    expect(Math.max(...(yield* flood(1)))).toBeLessThan(1200)
  })

  for (const [wrong, words] of [
    [{ limit: 0 }, "`calls.limit`"],
    [{ window: 0 }, "`calls.window`"],
    [{ tokens: Number.NaN }, "`calls.tokens`"],
    [{ tokens: -0.5 }, "`calls.tokens` must be a finite number of at least 0"],
    [{ tokens: 41 }, "a call takes 41 tokens of 'calls', whose limit is 40"]
  ] as const)
    itSeeded(
      `an invalid limit fails only the call that specifies it, with an error that mentions ${words}`,
      function* () {
        const others = yield* Effect.forkChild(flood(10), { startImmediately: true })
        const cause = yield* Effect.flip(Effect.sandbox(flood(1, { limits: { calls: { ...calls, ...wrong } } })))
        expect(Cause.pretty(cause)).toContain(words)
        expect(yield* Fiber.join(others)).toHaveLength(10)
      }
    )
})

describe("Guard.sharedRate with a journal", () => {
  /** Makes many calls from each of three processes. `before` runs before each journal read or write. */
  const fromThree = (before: Effect.Effect<unknown, JournalUnavailable>, memory = new MemoryDatabase()) =>
    Effect.forEach(
      [make(memory), make(memory), make(memory)],
      (journal) =>
        Effect.provideService(flood(80), Journal, {
          ...journal,
          note: (name) => Effect.flatMap(before, () => journal.note(name)),
          replaceNote: (...given) => Effect.flatMap(before, () => journal.replaceNote(...given))
        }),
      concurrently
    )

  for (const latency of [1, 50])
    itSeeded(`three processes share the limit fairly when the journal has ${latency} ms of latency`, function* () {
      const times = yield* fromThree(Effect.sleep(latency))
      expect(peakOf(times.flat())).toBeLessThanOrEqual(latency === 1 ? 41 : 43)
      expect(Math.max(...times.flat())).toBeLessThan(6000 / 0.9)
      for (const own of times) expect(own.filter((at) => at < 3000).length).toBeGreaterThan(25)
    })

  itSeeded("calls wait while the journal is down, and do not burst past the limit when it recovers", function* () {
    const outage = Effect.flatMap(Clock.currentTimeMillis, (now) =>
      now > 1000 && now < 9000 ? Effect.fail(new JournalUnavailable({ reason: "down" })) : Effect.void
    )
    const times = (yield* fromThree(Effect.delay(outage, 1))).flat()
    expect(times.filter((at) => at > 2000 && at < 9000)).toEqual([])
    expect(peakOf(times)).toBeLessThanOrEqual(41)
  })

  itSeeded("the journal stores no tenant names, and expired counters are removed", function* () {
    const journal = make(new MemoryDatabase())
    for (const tenant of ["north", "south"]) {
      yield* Effect.sleep(1000)
      yield* Effect.provideService(
        flood(1, { tenant, limits: { plan: { ...calls, perTenant: true } } }),
        Journal,
        journal
      )
    }
    const note = yield* journal.note(rateNoteName("model"))
    expect(note).not.toContain("south")
    expect(JSON.parse(note!)).toHaveLength(1)
  })
})
