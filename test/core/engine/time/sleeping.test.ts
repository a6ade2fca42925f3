/**
 * Sleeps on a computer whose system clock, monotonic clock and timers may disagree. A date follows the system clock. A
 * duration also counts the time that the computer was suspended, but ignores a clock that is set back.
 */
import { describe, expect, it } from "@effect/vitest"
import { Clock, DateTime, Duration, Effect } from "effect"
import * as fc from "fast-check"
import { metadataNames } from "../../../../src/core/engine/names/runMetadata.ts"
import {
  adjustToClock,
  type Deadline,
  deadlineOf,
  sleepUntilFirst
} from "../../../../src/core/engine/time/deadlines.ts"
import { FirstVisitDeadlines } from "../../../../src/core/engine/time/FirstVisitDeadlines.ts"
import { sleepTowards, sleepUntil, toDuration } from "../../../../src/core/engine/time/time.ts"

const minute = 60_000
const start = 1_000_000_000

/** How far each clock moves during a sleep. `nth` counts from 1. */
type Behaviour = (millis: number, nth: number) => { readonly system: number; readonly monotonic: number }

const punctual: Behaviour = (millis) => ({ system: millis, monotonic: millis })
const frozen: Behaviour = () => ({ system: 0, monotonic: 0 })
const firstOffBy =
  (system: number, monotonic = 0): Behaviour =>
  (millis, nth) =>
    nth === 1 ? { system: millis + system, monotonic: millis + monotonic } : punctual(millis, nth)

/** Each sleep returns immediately, and moves the clocks. */
class Computer {
  system = start
  monotonic = 5000
  readonly sleeps: Array<number> = []
  readonly clock: Clock.Clock

  constructor(behaviour: Behaviour = punctual) {
    const [now, nanos] = [() => this.system, () => BigInt(Math.round(this.monotonic * 1e6))]
    const unused = () => expect.unreachable()
    this.clock = {
      currentTimeMillisUnsafe: now,
      currentTimeMillis: Effect.sync(now),
      currentTimeNanosUnsafe: unused,
      currentTimeNanos: Effect.sync(unused),
      monotonicTimeNanosUnsafe: nanos,
      monotonicTimeNanos: Effect.sync(nanos),
      sleep: (duration) =>
        Effect.suspend(() => {
          const millis = Duration.toMillis(duration)
          if (this.sleeps.push(millis) > 20) return Effect.never
          const { monotonic, system } = behaviour(millis, this.sleeps.length)
          this.system += system
          this.monotonic += monotonic
          return Effect.void
        })
    }
  }

  deadline(limit: Duration.Duration | DateTime.Utc, journal?: object): Deadline {
    return deadlineOf(limit, { journal }, this.clock)
  }

  /** Returns the lengths of the Effect's sleeps, followed by "never" if it has not ended. */
  sleepsOf(effect: Effect.Effect<unknown>): ReadonlyArray<number | "never"> {
    const fiber = Effect.runFork(Effect.provideService(effect, Clock.Clock, this.clock))
    const hasEnded = fiber.pollUnsafe()?._tag === "Success"
    fiber.interruptUnsafe()
    return hasEnded ? this.sleeps : [...this.sleeps, "never"]
  }
}

const limits = { duration: Duration.millis(150_000), date: DateTime.makeUnsafe(start + 150_000) }

const sleepers = {
  sleepUntil: (_: Computer, limit: Duration.Duration | DateTime.Utc) => sleepUntil(limit),
  sleepUntilFirst: (computer: Computer, limit: Duration.Duration | DateTime.Utc) =>
    sleepUntilFirst([computer.deadline(Duration.infinity), computer.deadline(limit)], computer.clock)
}

describe.each(Object.entries(sleepers))("`%s` for two and a half minutes", (_, sleep) => {
  it.each([
    ["a duration", "is punctual", punctual, [minute, minute, 30_000]],
    ["a date", "is punctual", punctual, [minute, minute, 30_000]],
    ["a duration", "is suspended", firstOffBy(70_000), [minute, 20_000]],
    ["a date", "is suspended", firstOffBy(70_000), [minute, 20_000]],
    ["a duration", "is suspended past the end", firstOffBy(10 * minute), [minute]],
    ["a duration", "is set back a little", firstOffBy(-10_000), [minute, minute, 30_000]],
    ["a duration", "is set back a lot", firstOffBy(-100_000), [minute, minute, 30_000]],
    ["a date", "is set back", firstOffBy(-100_000), [minute, minute, minute, minute, 10_000]],
    ["a duration", "fakes only its timers", frozen, [minute, minute, 30_000]]
  ] as const)("%s ends on time if the computer %s", (kind, _, behaviour, sleeps) => {
    const computer = new Computer(behaviour)
    expect(computer.sleepsOf(sleep(computer, kind === "a date" ? limits.date : limits.duration))).toEqual(sleeps)
  })

  it.each([
    ["no time", Duration.zero, []],
    ["the current time", DateTime.makeUnsafe(start), []],
    ["a past time", DateTime.makeUnsafe(start - 1), []],
    ["forever", Duration.infinity, ["never"]]
  ] as const)("sets no timer for %s", (_, limit, sleeps) => {
    const computer = new Computer()
    expect(computer.sleepsOf(sleep(computer, limit))).toEqual(sleeps)
  })
})

describe("`sleepUntilFirst`", () => {
  const sleepsUntil = (behaviour: Behaviour, ...durations: ReadonlyArray<number>) => {
    const computer = new Computer(behaviour)
    const deadlines = durations.map((millis) => computer.deadline(Duration.millis(millis)))
    const sleeps = computer.sleepsOf(sleepUntilFirst(deadlines, computer.clock))
    return { sleeps, left: deadlines.map(({ at }) => at - computer.system) }
  }

  it("sleeps again if a timer fires a millisecond early", () => {
    expect(sleepsUntil(firstOffBy(-1, -1), 100)).toEqual({ sleeps: [100, 1], left: [0] })
  })

  it("does not mistake a frozen clock for a timer that fired a millisecond early", () => {
    expect(sleepsUntil(frozen, 1)).toEqual({ sleeps: [1], left: [0] })
  })

  it("moves the later durations too if the clock was set back by less than the sleep", () => {
    expect(sleepsUntil(firstOffBy(-400), 1000, 5000)).toEqual({ sleeps: [1000], left: [0, 4000] })
  })

  it("leaves a duration alone if only the monotonic clock has run ahead, as under fake timers", () => {
    expect(sleepsUntil(firstOffBy(0, 3000), 1000, 5000)).toEqual({ sleeps: [1000], left: [0, 4000] })
  })

  it("keeps the fraction of a duration, but not of a date, which the system clock cannot show", () => {
    expect(sleepsUntil(punctual, 2.5).sleeps).toEqual([2.5])
    const computer = new Computer()
    expect(computer.sleepsOf(sleepUntilFirst([{ at: start + 2.5 }], computer.clock))).toEqual([2])
  })

  it("returns the first of two equal deadlines", () => {
    const deadlines = [{ at: start + 5 }, { at: start + 5 }]
    expect(Effect.runSync(sleepUntilFirst(deadlines, new Computer().clock))).toBe(deadlines[0])
  })
})

describe("a deadline", () => {
  it("has as much time left as its duration, less the time that has really passed, whatever the clock does", async () => {
    const change = fc.record({
      elapsed: fc.nat(1000),
      // Only a clock that shows less than it did before is known to have been set back.
      jump: fc.oneof(fc.constant(0), fc.nat(10_000), fc.integer({ min: -100_000, max: -1001 }))
    })
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 8 }), (changes) => {
        const computer = new Computer()
        const deadline = computer.deadline(limits.duration)
        let leftMillis = 150_000
        for (const { elapsed, jump } of changes) {
          computer.monotonic += elapsed
          computer.system += elapsed + jump
          leftMillis -= elapsed + Math.max(0, jump)
          adjustToClock(deadline)
          expect(deadline.at - computer.system).toBe(leftMillis)
        }
      })
    )
  })

  it("does not come closer while only the monotonic clock runs", () => {
    const computer = new Computer()
    const deadline = computer.deadline(limits.duration)
    computer.monotonic += 1000
    adjustToClock(deadline)
    adjustToClock(deadline, computer.system)
    expect(deadline.at).toBe(start + 150_000)
  })

  it("comes closer if the clock was set back by exactly as long as the sleep took", () => {
    const computer = new Computer()
    const deadline = computer.deadline(limits.duration)
    computer.monotonic += 1000
    adjustToClock(deadline, start + 1000)
    expect(deadline.at).toBe(start + 149_000)
  })

  it("follows the system clock if it is a date, belongs to a durable run, or never comes", () => {
    const computer = new Computer()
    expect([
      computer.deadline(limits.date),
      computer.deadline(limits.duration, {}),
      computer.deadline(Duration.infinity)
    ]).toEqual([{ at: start + 150_000 }, { at: start + 150_000 }, { at: Infinity }])
  })

  it("that an earlier visit started stops moving once a date or `stay()` has replaced its duration", () => {
    const computer = new Computer()
    const entry = metadataNames.firstVisitDeadline("Wait")
    const timer = { name: "deadline", isReminder: false, entry, olderEntry: entry }
    const visits = new FirstVisitDeadlines(new Map())
    const readAfterSetBack = (deadline: Deadline) => {
      visits.record(timer, deadline)
      computer.system -= 1000
      return visits.read(timer)?.at
    }
    expect(visits.read(timer)).toBeUndefined()
    expect(readAfterSetBack(computer.deadline(limits.duration))).toBe(start + 149_000)
    expect(readAfterSetBack(computer.deadline(limits.date))).toBe(start + 150_000)
    expect(readAfterSetBack(computer.deadline(Duration.infinity))).toBe(Infinity)
  })
})

it.each([
  [5000, undefined, 5000],
  [Infinity, undefined, minute],
  [5000, 2000, 2000]
])("`sleepTowards` sleeps once (time left: %d, limit: %s, sleep: %d)", (leftMillis, maxMillis, sleep) => {
  expect(new Computer().sleepsOf(sleepTowards(start + leftMillis, maxMillis))).toEqual([sleep])
})

it("`toDuration` returns the time that is left until a date, and leaves a duration as it is", () => {
  const given = [limits.date, DateTime.makeUnsafe(start - 5), Duration.millis(7)]
  expect(given.map((limit) => Duration.toMillis(toDuration(limit, new Computer().clock)))).toEqual([150_000, 0, 7])
})
