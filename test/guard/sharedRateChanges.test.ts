/**
 * `Guard.sharedRate` when conditions change while calls are waiting: the service asks clients to back off, a limit
 * changes, or a clock is wrong.
 */
import { AsyncLocalStorage } from "node:async_hooks"
import { describe, expect, it } from "@effect/vitest"
import { Cause, Clock, type Duration, Effect, Fiber, Logger, Random } from "effect"
import { TestClock } from "effect/testing"
import * as Guard from "sluice/guard"
import type { SharedRateOptions } from "sluice/types"
import { JournalUnavailable } from "../../src/core/base/JournalUnavailable.ts"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { Journal } from "../../src/durable/journal/Journal.ts"
import { rateNoteName } from "../../src/durable/journal/storedNames.ts"
import { passing, patientClock } from "../support/processes.ts"
import { peakOf } from "../support/rates.ts"

const perSecond = (limit: number) => ({ limit, window: "1 second" }) as const
const together = { concurrency: "unbounded" } as const

/** Makes many calls at the same moment, and returns their start times. */
const flood = (count: number, optionsOf: () => SharedRateOptions) =>
  Effect.replicateEffect(Guard.sharedRate("model", optionsOf)(Clock.currentTimeMillis), count, together)

const countBetween = (times: ReadonlyArray<number>, from: number, to: number) =>
  times.filter((at) => at >= from && at < to).length

const itSeeded = <A>(name: string, scenario: (warnings: Array<string>) => Effect.fn.Return<A, unknown>) =>
  it.live(name, () => {
    const warnings: Array<string> = []
    const logger = Logger.make(({ message }) => void warnings.push(String(message)))
    return passing(Effect.gen(() => scenario(warnings))).pipe(
      Random.withSeed(1),
      Effect.provide(Logger.layer([logger]))
    )
  })

const inNewProcess = (memory: MemoryDatabase) => Effect.provideService(Journal, make(memory))

describe("the `retryAfter` option of a shared rate limit", () => {
  const retryAfter = (error: unknown) => (typeof error === "number" ? error : undefined)
  const calls = { ...perSecond(40), retryAfter }
  const reject = (error: unknown, options: SharedRateOptions = { limits: { calls } }) =>
    Effect.flip(Guard.sharedRate("model", () => options)(Effect.fail(error)))

  itSeeded(
    "a `retryAfter` delay pauses waiting calls in every process, except for calls that another process had already reserved",
    function* () {
      const memory = new MemoryDatabase()
      const [own, other] = [inNewProcess(memory), inNewProcess(memory)]
      const backlogs = [own, other].map((inProcess) => inProcess(flood(100, () => ({ limits: { calls } }))))
      const both = yield* Effect.forkChild(Effect.all(backlogs, together))
      yield* Effect.sleep(1000)
      expect(yield* own(reject(5000, { tenant: "unlucky", limits: { calls } }))).toBe(5000)
      const closedAt = yield* Clock.currentTimeMillis
      const [ownTimes, otherTimes] = yield* Fiber.join(both)
      expect(countBetween(ownTimes!, closedAt + 1, closedAt + 5000)).toBe(0)
      expect(countBetween(otherTimes!, closedAt + 1, closedAt + 5000)).toBeLessThanOrEqual(5)
      expect(countBetween([...ownTimes!, ...otherTimes!], closedAt + 5000, closedAt + 6200)).toBeGreaterThan(38)
      expect(peakOf([...ownTimes!, ...otherTimes!])).toBeLessThanOrEqual(41)
    }
  )

  itSeeded("on a `perTenant` limit, the delay pauses only the tenant whose call was rejected", function* () {
    const of = (tenant: string) => ({ tenant, limits: { all: perSecond(40), plan: { ...calls, perTenant: true } } })
    yield* reject(5000, of("north"))
    const [north, south] = yield* Effect.all([flood(1, () => of("north")), flood(1, () => of("south"))], together)
    expect(north[0]).toBeGreaterThan(5000)
    expect(south[0]).toBeLessThan(100)
  })

  for (const [error, from, to] of [
    ["another error", 0, 100],
    [0, 0, 100],
    [-5000, 0, 100],
    [1e12, 3_600_000, 3_600_200],
    [Number.POSITIVE_INFINITY, 3_600_000, 3_600_200]
  ] as const)
    itSeeded(
      `after a call fails with ${error} as its requested delay, the next call starts after ${from} ms`,
      function* () {
        yield* reject(error)
        expect(countBetween(yield* flood(1, () => ({ limits: { calls } })), from, to)).toBe(1)
      }
    )

  itSeeded("a later, shorter delay does not cut short a longer delay", function* () {
    const slowly = Guard.sharedRate("model", () => ({ limits: { calls } }))(Effect.delay(Effect.fail(1000), 500))
    yield* Effect.all([Effect.flip(slowly), reject(60_000)], together)
    expect((yield* flood(1, () => ({ limits: { calls } })))[0]).toBeGreaterThan(60_000)
  })

  for (const [mistake, retryAfter] of Object.entries({
    throws: () => JSON.parse("{"),
    "returns NaN": () => Number("Wed, 21 Oct 2026 07:28:00 GMT") * 1000,
    "returns no duration": () => "soon" as Duration.Input
  }))
    itSeeded(`a call dies if its \`retryAfter\` function ${mistake}`, function* () {
      const cause = yield* Effect.flip(Effect.sandbox(reject("429", { limits: { calls: { ...calls, retryAfter } } })))
      expect(Cause.hasDies(cause)).toBe(true)
      expect(Cause.pretty(cause)).toMatch(/shared rate 'model'.*`retryAfter` must return a duration/s)
    })

  itSeeded("the delay still applies in the local process if the journal is down and cannot store it", function* () {
    const journal = make(new MemoryDatabase())
    let isDown = false
    const down = Effect.fail(new JournalUnavailable({ reason: "down" }))
    const inProcess = Effect.provideService(Journal, {
      ...journal,
      note: (name) => (isDown ? down : journal.note(name))
    })
    const rejected = Effect.failSync(() => {
      isDown = true
      return 5000
    })
    yield* inProcess(Effect.timeoutOption(Guard.sharedRate("model", () => ({ limits: { calls } }))(rejected), 500))
    isDown = false
    expect((yield* inProcess(flood(1, () => ({ limits: { calls } }))))[0]).toBeGreaterThan(5000)
  })
})

describe("dynamic rate limits", () => {
  /** Starts a backlog at 10 calls a second, changes the options after 2 s, and counts the calls from 4 s to 6 s. */
  const callsAfter = Effect.fnUntraced(function* (change: () => SharedRateOptions) {
    let optionsOf = (): SharedRateOptions => ({ limits: { calls: perSecond(10) } })
    const backlog = yield* Effect.forkChild(flood(300, () => optionsOf()))
    yield* Effect.sleep(2000)
    optionsOf = change
    return countBetween(yield* Fiber.join(backlog), 4000, 6000)
  })

  for (const [what, change, expected] of [
    ["a higher limit", () => ({ limits: { calls: perSecond(42) } }), 80],
    ["a lower limit", () => ({ limits: { calls: perSecond(2) } }), 4],
    ["a longer window", () => ({ limits: { calls: { limit: 10, window: 5000 } } }), 4]
  ] as const)
    itSeeded(`calls that are already waiting adapt to ${what}`, function* () {
      expect(Math.abs((yield* callsAfter(change)) - expected)).toBeLessThanOrEqual(2)
    })

  for (const [what, change] of Object.entries<() => SharedRateOptions>({
    throws: () => JSON.parse("{"),
    "names another tenant": () => ({ tenant: "other", limits: { calls: perSecond(40) } }),
    "returns an invalid limit": () => ({ limits: { calls: perSecond(0) } }),
    "omits the limit": () => ({ limits: {} }),
    "changes the token count": () => ({ limits: { calls: { ...perSecond(10), tokens: 5 } } })
  }))
    itSeeded(`waiting calls keep their previous rate if the options function later ${what}`, function* () {
      expect(yield* callsAfter(change)).toBe(19)
    })

  it.effect(
    "a rate limit's options function can read the `AsyncLocalStorage` context of the call that is being limited",
    () =>
      Effect.gen(function* () {
        const plan = new AsyncLocalStorage<number>()
        const run = Effect.runForkWith(yield* Effect.context())
        const [small, large] = [1, 20].map((limit) => {
          const optionsOf = () => ({
            tenant: `${limit}`,
            limits: { plan: { ...perSecond(plan.getStore()!), perTenant: true } }
          })
          return plan.run(limit, () => run(flood(5 * limit, optionsOf)))
        })
        yield* TestClock.adjust("10 seconds")
        expect([peakOf(yield* Fiber.join(small!)), peakOf(yield* Fiber.join(large!))]).toEqual([1, 20])
        expect(Math.max(...(yield* Fiber.join(large!)))).toBeLessThan(5300)
      }).pipe(Effect.provide(patientClock))
  )
})

describe("clock skew between processes that share a rate limit", () => {
  const options = { limits: { calls: perSecond(20) } }
  /** Makes calls from a process whose clock is ahead, and returns their true start times. */
  const floodAhead = (memory: MemoryDatabase, count: number, skew: () => number) =>
    Clock.clockWith((clock) => {
      const now = () => clock.currentTimeMillisUnsafe() + skew()
      const wrong = { ...clock, currentTimeMillisUnsafe: now, currentTimeMillis: Effect.sync(now) }
      const call = Guard.sharedRate("model", () => options)(clock.currentTimeMillis)
      return Effect.replicateEffect(call, count, together).pipe(
        Effect.provideService(Clock.Clock, wrong),
        inNewProcess(memory)
      )
    })

  for (const skew of [3000, 3_600_000])
    itSeeded(
      `a process whose clock is ${skew} ms ahead neither starves another process nor breaks the limit`,
      function* () {
        const memory = new MemoryDatabase()
        const times = yield* Effect.all(
          [
            floodAhead(memory, 200, () => skew),
            Effect.delay(
              floodAhead(memory, 200, () => 0),
              500
            )
          ],
          together
        )
        for (const own of times) expect(countBetween(own, 1000, 9000)).toBeGreaterThan(60)
        expect(peakOf(times.flat())).toBeLessThanOrEqual(22)
      }
    )

  itSeeded("one call from a process whose clock is an hour ahead does not delay a later process", function* () {
    const memory = new MemoryDatabase()
    yield* floodAhead(memory, 1, () => 3_600_000)
    expect(Math.max(...(yield* floodAhead(memory, 5, () => 0)))).toBeLessThan(500)
  })

  for (const correctedAt of [500, 530, 560, 590])
    itSeeded(
      `a process whose fast clock is corrected after ${correctedAt} ms does not stall its waiting calls`,
      function* () {
        let skew = 3_600_000
        const backlog = yield* Effect.forkChild(floodAhead(new MemoryDatabase(), 40, () => skew))
        yield* Effect.sleep(correctedAt)
        skew = 0
        expect(Math.max(...(yield* Fiber.join(backlog)))).toBeLessThan(2500)
      }
    )

  itSeeded(
    "the rate state in the journal can be read by version 0.3, and state written by 0.3 is respected",
    function* () {
      const memory = new MemoryDatabase()
      const journal = make(memory)
      yield* floodAhead(memory, 1, () => 0)
      const text = (yield* journal.note(rateNoteName("model")))!
      const [[name, usedUntil]] = [...new Map<string, number>(JSON.parse(text))] as [[string, number]]
      expect(usedUntil).toBe(53.5)
      yield* journal.replaceNote(rateNoteName("model"), text, JSON.stringify([[name, 5050]]))
      expect(yield* floodAhead(memory, 1, () => 0)).toEqual([5000])
    }
  )
})
