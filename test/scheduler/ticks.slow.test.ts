/** When jobs tick: cron expressions in time zones, intervals, late ticks, and clocks that jump. */
import { describe, expect, it } from "@effect/vitest"
import { Clock, DateTime, Duration, Effect, Exit, Layer, Option, Schedule } from "effect"
import { TestClock } from "effect/testing"
import * as Scheduler from "sluice/scheduler"
import type { TimeOptions } from "sluice/types"
import { sleepyClock } from "../support/clock.ts"
import { brief, briefly, dueAt, fail, Work, workFor, working } from "./work.ts"

/**
 * Runs a job for `days` days, starting at `midnight` (by default, New Year 2026 in Berlin), and returns its ticks and
 * runs.
 */
const daysInBerlin = (trigger: TimeOptions<string>, days: number, midnight = "2025-12-31T23:00:00Z") =>
  Effect.gen(function* () {
    const ticks: Array<DateTime.DateTime> = []
    class Jobs extends Scheduler.define("Jobs", {
      job: Scheduler.job(Work, {
        ...trigger,
        input: ({ time }) => {
          ticks.push(time)
          return brief(time)
        }
      })
    }) {}
    const running = Jobs.layer({ history: 10_000 }).pipe(Layer.provide(working(workFor("1 minute"))))
    yield* TestClock.setTime(Date.parse(midnight) - 1)
    const context = yield* Layer.build(running)
    yield* TestClock.adjust(Duration.days(days))
    const runs = yield* Effect.provide(Jobs.history("job"), context)
    const { missed } = yield* Effect.provide(Jobs.status("job"), context)
    return { ticks, runs, missed }
  })

const localDates = (ticks: ReadonlyArray<DateTime.DateTime>) => new Set(ticks.map(DateTime.formatIsoDate))
const onDays = (ticks: ReadonlyArray<DateTime.DateTime>, ...days: ReadonlyArray<string>) =>
  ticks.map(DateTime.formatIso).filter((time) => days.includes(time.slice(0, 10)))

describe("cron when Berlin's clocks go forward", () => {
  it.effect.each([
    ["30 2 * * *", "01:10", ["01:30"]],
    ["30 2 * * *", "01:40", []],
    ["0,20,40 2 * * *", "00:00", ["01:00", "01:20", "01:40"]],
    ["0,30 2,3 * * *", "00:00", ["01:00", "01:30"]],
    ["0 3 * * *", "00:00", ["01:00"]]
  ] as const)("no tick is lost or repeated (schedule: '%s' starting at %s UTC)", ([text, from, times]) =>
    Effect.map(daysInBerlin({ cron: text, zone: "Europe/Berlin" }, 1, `2026-03-29T${from}:00Z`), ({ ticks }) =>
      expect(onDays(ticks, "2026-03-29").map((time) => time.slice(11, 16))).toEqual(times)
    )
  )
})

describe("a cron schedule in Berlin, on the night the clocks go back", () => {
  it.effect.each([
    { cron: "*/30 * * * *", ticks: ["23:30", "00:00", "00:30", "01:00", "01:30", "02:00", "02:30"] },
    { cron: "30 0-23 * * *", ticks: ["23:30", "00:30", "01:30", "02:30"] },
    { cron: "*/30 1-3 * * *", ticks: ["23:30", "00:00", "00:30", "02:00", "02:30"] },
    { cron: "30 2 * * *", ticks: ["00:30"] }
  ] as const)(
    "a job runs in both occurrences of the repeated hour only if it runs in every hour (cron expression: $cron)",
    ({ cron, ticks }) =>
      Effect.gen(function* () {
        class Jobs extends Scheduler.define("Jobs", {
          job: Scheduler.job(Work, { cron, zone: "Europe/Berlin", input: dueAt })
        }) {}
        yield* TestClock.setTime(Date.parse("2026-10-24T23:10:00Z"))
        const context = yield* Layer.build(Jobs.layer().pipe(Layer.provide(working(() => Effect.void))))
        yield* TestClock.adjust("210 minutes")
        const runs = yield* Effect.provide(Jobs.history("job"), context)
        expect(runs.map(({ scheduled }) => DateTime.formatIso(scheduled).slice(11, 16))).toEqual(ticks)
      })
  )
})

describe("cron across Berlin's daylight saving changes", () => {
  it.effect("a daily job starts exactly once on every day of the year", () =>
    Effect.gen(function* () {
      const { missed, runs, ticks } = yield* daysInBerlin({ cron: "0 2 * * *", zone: "Europe/Berlin" }, 365)
      expect(ticks).toHaveLength(365)
      expect(localDates(ticks).size).toBe(365)
      expect(missed).toBe(0)
      // 2:00 does not exist on the last Sunday in March, and occurs twice on the last Sunday in October.
      expect(onDays(ticks, "2026-03-28", "2026-03-29", "2026-03-30")).toEqual([
        "2026-03-28T01:00:00.000Z",
        "2026-03-29T01:00:00.000Z",
        "2026-03-30T00:00:00.000Z"
      ])
      expect(onDays(ticks, "2026-10-24", "2026-10-25", "2026-10-26")).toEqual([
        "2026-10-24T00:00:00.000Z",
        "2026-10-25T00:00:00.000Z",
        "2026-10-26T01:00:00.000Z"
      ])
      expect(runs).toHaveLength(365)
      expect(new Set(runs.map(({ id }) => id)).size).toBe(365)
      expect(runs.every(({ exit }) => Exit.isSuccess(exit))).toBe(true)
    })
  )

  it.effect.each([
    ["30 2 * * *", "2026-03-29T01:30:00.000Z", "2026-10-25T00:30:00.000Z"],
    ["0 3 * * *", "2026-03-29T01:00:00.000Z", "2026-10-25T02:00:00.000Z"],
    ["0 0 * * *", "2026-03-28T23:00:00.000Z", "2026-10-24T22:00:00.000Z"]
  ] as const)(
    "a daily schedule neither loses nor repeats a tick over a year (cron expression: '%s')",
    ([text, spring, autumn]) =>
      Effect.gen(function* () {
        const { ticks } = yield* daysInBerlin({ cron: text, zone: "Europe/Berlin" }, 365)
        expect(ticks).toHaveLength(365)
        expect(localDates(ticks).size).toBe(365)
        const times = ticks.map(DateTime.formatIso)
        expect(times).toContain(spring)
        expect(times).toContain(autumn)
      })
  )

  it.effect.each(["2026-03-14T23:00:00Z", "2026-10-14T22:00:00Z"])(
    "an hourly job starts exactly once an hour (first day: %s)",
    (midnight) =>
      Effect.gen(function* () {
        const hourly = { cron: "0 * * * *", zone: "Europe/Berlin" } as const
        const { runs, ticks } = yield* daysInBerlin(hourly, 30, midnight)
        const times = ticks.map(DateTime.toEpochMillis)
        expect(times).toHaveLength(30 * 24)
        expect(times.every((time, i) => i === 0 || time - times[i - 1]! === 3_600_000)).toBe(true)
        expect(new Set(runs.map(({ id }) => id)).size).toBe(30 * 24)
      })
  )

  it.effect("a job for certain hours does not tick in the second occurrence of a repeated hour", () =>
    Effect.gen(function* () {
      const { ticks } = yield* daysInBerlin({ cron: "0 1-3 * * *", zone: "Europe/Berlin" }, 365)
      expect(onDays(ticks, "2026-10-25")).toEqual(["2026-10-25T00:00:00.000Z", "2026-10-25T02:00:00.000Z"])
    })
  )
})

describe("cron expressions", () => {
  it.effect.each(["0 2 L * *", "0 0 2 l * *"] as const)(
    "a schedule ticks on the last day of each month if its day field is `L` (cron expression: '%s')",
    (text) =>
      Effect.gen(function* () {
        const { ticks } = yield* daysInBerlin({ cron: text, zone: "Europe/Berlin" }, 366 + 365, "2027-12-31T23:00:00Z")
        expect(ticks).toHaveLength(24)
        expect(onDays(ticks, "2028-02-29", "2028-04-30", "2029-02-28")).toEqual([
          "2028-02-29T01:00:00.000Z",
          "2028-04-30T00:00:00.000Z",
          "2029-02-28T01:00:00.000Z"
        ])
      })
  )

  it.effect("a cron expression is interpreted in UTC unless a time zone is given", () =>
    Effect.gen(function* () {
      class Jobs extends Scheduler.define("Jobs", {
        job: Scheduler.job(Work, { cron: "0 2 * * *", input: dueAt })
      }) {}
      yield* TestClock.setTime(Date.parse("2026-07-01T00:00:00Z"))
      const context = yield* Layer.build(Jobs.layer().pipe(Layer.provide(working(() => Effect.void))))
      const { next } = yield* Effect.provide(Jobs.status("job"), context)
      expect(Option.map(next, DateTime.formatIso)).toEqual(Option.some("2026-07-01T02:00:00.000Z"))
    })
  )

  it.effect("a job's `input` function receives the scheduled time in the job's time zone", () =>
    Effect.gen(function* () {
      const days: Array<string> = []
      class Jobs extends Scheduler.define("Jobs", {
        job: Scheduler.job(Work, {
          cron: "30 0 * * *",
          zone: "Europe/Berlin",
          input: ({ time }) => DateTime.formatIsoDate(time)
        })
      }) {}
      yield* TestClock.setTime(Date.parse("2026-07-01T00:00:00Z"))
      yield* Layer.build(Jobs.layer().pipe(Layer.provide(working((day) => Effect.sync(() => void days.push(day))))))
      yield* TestClock.adjust("2 days")
      expect(days).toEqual(["2026-07-02", "2026-07-03"])
    })
  )

  it.effect("the first field means seconds in a cron expression with six fields", () =>
    Effect.gen(function* () {
      class Jobs extends Scheduler.define("Jobs", {
        job: Scheduler.job(Work, { cron: "*/20 * * * * *", input: dueAt })
      }) {}
      const context = yield* Layer.build(Jobs.layer().pipe(Layer.provide(working(() => Effect.void))))
      yield* TestClock.adjust("1 minute")
      expect(briefly(yield* Effect.provide(Jobs.history("job"), context))).toEqual([
        "00:00:20: 00:00:20 to 00:00:20, done",
        "00:00:40: 00:00:40 to 00:00:40, done",
        "00:01:00: 00:01:00 to 00:01:00, done"
      ])
    })
  )
})

describe("interval schedules", () => {
  class Jobs extends Scheduler.define("Jobs", {
    job: Scheduler.job(Work, { every: "5 minutes", input: dueAt })
  }) {}

  it.effect("a job first ticks after one interval, and then at a fixed rate however long its runs take", () =>
    Effect.gen(function* () {
      const context = yield* Layer.build(Jobs.layer().pipe(Layer.provide(working(workFor("90 seconds")))))
      yield* TestClock.adjust("17 minutes")
      expect(briefly(yield* Effect.provide(Jobs.history("job"), context))).toEqual([
        "00:05:00: 00:05:00 to 00:06:30, done",
        "00:10:00: 00:10:00 to 00:11:30, done",
        "00:15:00: 00:15:00 to 00:16:30, done"
      ])
    })
  )

  it.effect("an interval of 100 days works, although it exceeds the longest possible JavaScript timer", () =>
    Effect.gen(function* () {
      class Rare extends Scheduler.define("Rare", {
        job: Scheduler.job(Work, { every: "100 days", input: ({ time }) => DateTime.formatIso(time) })
      }) {}
      const context = yield* Layer.build(Rare.layer().pipe(Layer.provide(working(() => Effect.void))))
      yield* TestClock.adjust("200 days")
      const runs = yield* Effect.provide(Rare.history("job"), context)
      expect(runs.map(({ started }) => DateTime.toEpochMillis(started) / 86_400_000)).toEqual([100, 200])
    })
  )

  it.effect("a job is never scheduled beyond the largest possible date", () =>
    Effect.gen(function* () {
      class Never extends Scheduler.define("Never", {
        job: Scheduler.job(Work, { every: "200000000 days", input: dueAt })
      }) {}
      const context = yield* Layer.build(Never.layer().pipe(Layer.provide(working(() => Effect.void))))
      expect((yield* Effect.provide(Never.status("job"), context)).next).toEqual(Option.none())
    })
  )
})

describe("a manual job", () => {
  it.effect("a job without a schedule never runs by itself", () =>
    Effect.gen(function* () {
      class Jobs extends Scheduler.define("Jobs", {
        job: Scheduler.job(Work, { input: "x" })
      }) {}
      const context = yield* Layer.build(Jobs.layer().pipe(Layer.provide(working(() => Effect.void))))
      yield* TestClock.adjust("1000 days")
      expect(yield* Effect.provide(Jobs.history("job"), context)).toEqual([])
      expect((yield* Effect.provide(Jobs.status("job"), context)).next).toEqual(Option.none())
    })
  )
})

describe("system sleep and clock jumps", () => {
  class Jobs extends Scheduler.define("Jobs", {
    job: Scheduler.job(Work, { cron: "*/10 * * * *", input: dueAt, overlap: "queue" })
  }) {}

  const started = Effect.gen(function* () {
    const { clock, sleep } = yield* sleepyClock
    const layer = Jobs.layer().pipe(Layer.provide(working(workFor("1 minute"))))
    const context = yield* Layer.build(layer).pipe(Effect.provideService(Clock.Clock, clock))
    const history = Effect.map(Effect.provide(Jobs.history("job"), context), briefly)
    const missed = Effect.map(Effect.provide(Jobs.status("job"), context), (status) => status.missed)
    return { history, missed, sleep }
  })

  it.effect("an overdue run starts within a minute after the computer wakes", () =>
    Effect.gen(function* () {
      const { history, missed, sleep } = yield* started
      yield* TestClock.adjust("5 minutes")
      yield* sleep(8)
      yield* TestClock.adjust("2 minutes")
      expect(yield* history).toEqual(["00:10:00: 00:14:00 to 00:15:00, done"])
      expect(yield* missed).toBe(0)
    })
  )

  // The earlier ticks count as missed.
  it.effect("only the latest overdue run starts after the computer wakes", () =>
    Effect.gen(function* () {
      const { history, missed, sleep } = yield* started
      yield* TestClock.adjust("5 minutes")
      yield* sleep(60)
      yield* TestClock.adjust("8 minutes")
      expect(yield* history).toEqual(["01:00:00: 01:06:00 to 01:07:00, done", "01:10:00: 01:10:00 to 01:11:00, done"])
      expect(yield* missed).toBe(5)
    })
  )

  it.effect("a scheduled run does not repeat when the clock is set back a few minutes", () =>
    Effect.gen(function* () {
      const { history, missed, sleep } = yield* started
      yield* TestClock.adjust("12 minutes")
      yield* sleep(-5)
      yield* TestClock.adjust("10 minutes")
      expect(yield* history).toEqual(["00:10:00: 00:10:00 to 00:11:00, done"])
      yield* TestClock.adjust("6 minutes")
      expect(yield* history).toEqual(["00:10:00: 00:10:00 to 00:11:00, done", "00:20:00: 00:20:00 to 00:21:00, done"])
      expect(yield* missed).toBe(0)
    })
  )
})

describe("setting the system clock back", () => {
  /**
   * Starts a job with the given trigger. Returns a function that sets the clock back, and the times of the job's ticks.
   */
  const ticking = (trigger: TimeOptions<string>) =>
    Effect.gen(function* () {
      const { clock, sleep } = yield* sleepyClock
      class Jobs extends Scheduler.define("Jobs", { job: Scheduler.job(Work, { ...trigger, input: dueAt }) }) {}
      const layer = Jobs.layer({ history: 10_000 }).pipe(Layer.provide(working(() => Effect.void)))
      const context = yield* Layer.build(layer).pipe(Effect.provideService(Clock.Clock, clock))
      const history = Effect.provide(Jobs.history("job"), context)
      const times = Effect.map(history, (runs) =>
        runs.map(({ scheduled }) => DateTime.formatIso(scheduled).slice(5, 16))
      )
      return { back: (minutes: number) => sleep(-minutes), times }
    })

  const tenMinutes = { cron: "*/10 * * * *" }

  it.effect.each([
    { name: "a cron schedule", trigger: tenMinutes },
    { name: "an interval", trigger: { every: "10 minutes" as const } }
  ])(
    "a job follows a clock that goes back a day, without executing twice for the same scheduled time (schedule: $name)",
    ({ trigger }) =>
      Effect.gen(function* () {
        yield* TestClock.setTime(Date.parse("2026-06-15T12:00:00Z"))
        const { back, times } = yield* ticking(trigger)
        yield* TestClock.adjust("25 minutes")
        yield* back(24 * 60)
        yield* TestClock.adjust("20 minutes")
        expect(yield* times).toEqual(["06-15T12:10", "06-15T12:20", "06-14T12:30", "06-14T12:40"])
        yield* TestClock.adjust("1 day")
        const all = yield* times
        expect(new Set(all).size).toBe(all.length)
        // A full day of ticks, minus the two that had already run before the clock was set back.
        expect(all).toHaveLength(4 + 24 * 6 - 2)
      })
  )

  it.effect("ticks that have already run are not repeated if the clock goes back less than an hour", () =>
    Effect.gen(function* () {
      const { back, times } = yield* ticking(tenMinutes)
      yield* TestClock.adjust("65 minutes")
      const before = yield* times
      expect(before).toHaveLength(6)
      yield* back(50)
      yield* TestClock.adjust("54 minutes")
      expect(yield* times).toEqual(before)
      yield* TestClock.adjust("1 minute")
      expect((yield* times).slice(6)).toEqual(["01-01T01:10"])
    })
  )

  it.effect("a job executes again at times that it already passed if the clock goes back more than an hour", () =>
    Effect.gen(function* () {
      const { back, times } = yield* ticking(tenMinutes)
      yield* TestClock.adjust("125 minutes")
      expect(yield* times).toHaveLength(12)
      yield* back(80)
      yield* TestClock.adjust("10 minutes")
      expect((yield* times).slice(12)).toEqual(["01-01T00:50"])
    })
  )

  it.effect("a daily job still runs only once that day if the clock goes back 19 hours", () =>
    Effect.gen(function* () {
      yield* TestClock.setTime(Date.parse("2026-06-15T00:00:00Z"))
      const { back, times } = yield* ticking({ cron: "0 2 * * *" })
      yield* TestClock.adjust("20 hours")
      yield* back(19 * 60)
      yield* TestClock.adjust("24 hours")
      expect(yield* times).toEqual(["06-15T02:00"])
      yield* TestClock.adjust("1 hour")
      expect(yield* times).toEqual(["06-15T02:00", "06-16T02:00"])
    })
  )

  it.effect("no tick is repeated or skipped if the clock goes back several times", () =>
    Effect.gen(function* () {
      yield* TestClock.setTime(Date.parse("2026-06-15T12:00:00Z"))
      const { back, times } = yield* ticking({ cron: "* * * * *" })
      for (const minutes of [3, 20, 1, 45, 7, 30, 0]) {
        yield* TestClock.adjust("13 minutes")
        yield* back(minutes)
      }
      yield* TestClock.adjust("3 hours")
      const all = yield* times
      expect(new Set(all).size).toBe(all.length)
      const sorted = all.toSorted()
      const [first, last] = [sorted[0], sorted.at(-1)].map((time) => Date.parse(`2026-${time}Z`) / 60_000)
      // No minute between the first tick and the last is missing.
      expect(all).toHaveLength(last! - first! + 1)
    })
  )

  it.effect("a job's backoff still ends on time if the clock goes back a day", () =>
    Effect.gen(function* () {
      const { clock, sleep } = yield* sleepyClock
      class Jobs extends Scheduler.define("Jobs", {
        job: Scheduler.job(Work, { ...tenMinutes, input: dueAt, backoff: Schedule.spaced("15 minutes") })
      }) {}
      const context = yield* Layer.build(
        Layer.provide(
          Jobs.layer(),
          working(() => fail)
        )
      ).pipe(Effect.provideService(Clock.Clock, clock))
      yield* TestClock.adjust("11 minutes")
      yield* sleep(-24 * 60)
      yield* TestClock.adjust("17 minutes")
      expect(yield* Effect.map(Effect.provide(Jobs.history("job"), context), (runs) => runs.length)).toBe(2)
    })
  )
})

describe("a scheduler under `TestClock`", () => {
  it.effect("waiting a year for the next tick uses a single timer, instead of one per minute", () =>
    Effect.gen(function* () {
      const test = yield* Clock.Clock
      let timers = 0
      const sleep = (duration: Duration.Duration) => {
        timers++
        return test.sleep(duration)
      }
      class Jobs extends Scheduler.define("Jobs", {
        job: Scheduler.job(Work, { every: "365 days", input: dueAt })
      }) {}
      const layer = Jobs.layer().pipe(Layer.provide(working(() => Effect.void)))
      const context = yield* Layer.build(layer).pipe(Effect.provideService(Clock.Clock, { ...test, sleep }))
      yield* TestClock.adjust("365 days")
      expect(yield* Effect.provide(Jobs.history("job"), context)).toHaveLength(1)
      expect(timers).toBe(2)
    })
  )
})

describe("the id of a scheduled run", () => {
  // Every instance of the scheduler therefore computes the same id.
  it.effect("the id consists of the scheduler's name, the job's name and the scheduled time", () =>
    Effect.gen(function* () {
      const ids: Array<string> = []
      class Jobs extends Scheduler.define("Jobs", {
        report: Scheduler.job(Work, { cron: "0 2 * * *", zone: "Europe/Berlin", input: ({ id }) => id })
      }) {}
      const layer = Jobs.layer().pipe(
        Layer.provide(working((input, id) => Effect.sync(() => void ids.push(input, id))))
      )
      yield* TestClock.setTime(Date.parse("2026-07-01T00:00:00Z"))
      const context = yield* Layer.build(layer)
      yield* Layer.build(layer)
      yield* TestClock.adjust("1 day")
      const id = "Jobs/report/2026-07-02T00:00:00.000Z"
      expect(ids).toEqual([id, id, id, id])
      expect((yield* Effect.provide(Jobs.history("report"), context)).map((run) => run.id)).toEqual([id])
    })
  )
})
