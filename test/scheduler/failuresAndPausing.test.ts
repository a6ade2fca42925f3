/** How a job responds to failures and to operators: backoff, tripping, reset, pause and timeout. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Duration, Effect, Exit, Logger, Option, References, Schedule } from "effect"
import { TestClock } from "effect/testing"
import { RunTimeout } from "sluice"
import * as Scheduler from "sluice/scheduler"
import type { CompletedRun } from "sluice/types"
import { Broken, brief, briefly, dueAt, fail, inTurn, running, Work, workFor, working } from "./work.ts"

const every10 = { every: "10 minutes" } as const
const fails = working(() => fail)

/** Returns the start times of a job's runs. */
const starts = (runs: ReadonlyArray<CompletedRun<typeof Work>>) => runs.map(({ started }) => brief(started))

describe("a scheduled run that fails", () => {
  class Jobs extends Scheduler.define("Jobs", {
    job: Scheduler.job(Work, { ...every10, input: dueAt }),
    broken: Scheduler.job(Work, {
      ...every10,
      input: () => {
        throw new Error("no input")
      }
    })
  }) {}

  it.effect("the job keeps running, and counts consecutive failures until a run succeeds", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("20 minutes")
      expect((yield* Jobs.status("job")).failures).toBe(2)
      yield* TestClock.adjust("10 minutes")
      expect((yield* Jobs.status("job")).failures).toBe(0)
      yield* TestClock.adjust("10 minutes")
      expect((yield* Jobs.status("job")).failures).toBe(1)
      expect(briefly(yield* Jobs.history("job"))).toEqual([
        "00:10:00: 00:10:00 to 00:10:00, failed",
        "00:20:00: 00:20:00 to 00:20:00, failed",
        "00:30:00: 00:30:00 to 00:30:00, done",
        "00:40:00: 00:40:00 to 00:40:00, failed"
      ])
    }).pipe(running(Jobs.layer(), working(inTurn(fail, fail, Effect.void, fail))))
  )

  it.effect("a failed run counts as a failure even if its rollback is interrupted", () => {
    // A failed run ends with this cause if it is interrupted during its rollback.
    const both = Cause.combine(Cause.fail(new Broken({ why: "test" })), Cause.interrupt())
    class Tripping extends Scheduler.define("Tripping", {
      job: Scheduler.job(Work, { ...every10, input: dueAt, trip: 2, backoff: Schedule.spaced("1 minute") })
    }) {}
    return Effect.gen(function* () {
      yield* TestClock.adjust("10 minutes")
      const first = yield* Tripping.status("job")
      expect([first.failures, Option.map(first.backoffUntil, brief)]).toEqual([1, Option.some("00:11:00")])
      expect(Exit.findErrorOption(Option.getOrThrow(first.last).exit)).toEqual(Option.some(new Broken({ why: "test" })))
      yield* TestClock.adjust("10 minutes")
      const second = yield* Tripping.status("job")
      expect([second.failures, second.tripped]).toEqual([2, true])
    }).pipe(
      running(
        Tripping.layer(),
        working(() => Effect.failCause(both))
      )
    )
  })

  it.effect("the job's status shows the error of its last run", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("10 minutes")
      const { last } = yield* Jobs.status("job")
      const exit = Option.getOrThrow(last).exit
      expect(Exit.findErrorOption(exit)).toEqual(Option.some(new Broken({ why: "test" })))
    }).pipe(running(Jobs.layer(), fails))
  )

  it.effect("the failure is logged with the scheduler name, job name and run id", () => {
    const lines: Array<string> = []
    const logger = Logger.make(({ cause, fiber, message }) => {
      const { entry, run, scheduler } = fiber.getRef(References.CurrentLogAnnotations)
      lines.push(`${scheduler} ${entry} ${run}: ${message}: ${Cause.squash(cause)}`)
    })
    class Logged extends Scheduler.define("Logged", {
      job: Scheduler.job(Work, { ...every10, input: dueAt, trip: 2 })
    }) {}
    return Effect.gen(function* () {
      yield* TestClock.adjust("1 hour")
      expect(lines).toEqual([
        "Logged job Logged/job/1970-01-01T00:10:00.000Z: Scheduled run failed: Broken",
        "Logged job Logged/job/1970-01-01T00:20:00.000Z: Scheduled run failed. Its job has stopped after 2 failures in a row: call `reset` to continue it: Broken"
      ])
    }).pipe(running(Logged.layer(), fails), Effect.provide(Logger.layer([logger])))
  })

  it.effect("a run that dies with a defect counts as a failure", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("20 minutes")
      expect(briefly(yield* Jobs.history("job"))).toEqual([
        "00:10:00: 00:10:00 to 00:10:00, died",
        "00:20:00: 00:20:00 to 00:20:00, died"
      ])
      expect((yield* Jobs.status("job")).failures).toBe(2)
    }).pipe(
      running(
        Jobs.layer(),
        working(() => Effect.die(new Error("a bug")))
      )
    )
  )

  it.effect("a run is recorded as having died if the job's `input` function throws", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("20 minutes")
      expect(briefly(yield* Jobs.history("broken"))).toEqual([
        "00:10:00: 00:10:00 to 00:10:00, died",
        "00:20:00: 00:20:00 to 00:20:00, died"
      ])
    }).pipe(
      running(
        Jobs.layer(),
        working(() => Effect.void)
      )
    )
  )

  it.effect("an interrupted run neither increases nor resets the job's failure count", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("30 minutes")
      expect(briefly(yield* Jobs.history("job")).map((text) => text.split(", ")[1])).toEqual([
        "failed",
        "interrupted",
        "interrupted"
      ])
      expect((yield* Jobs.status("job")).failures).toBe(1)
    }).pipe(running(Jobs.layer(), working(inTurn(fail, Effect.interrupt))))
  )
})

describe("a job's `backoff`", () => {
  class Jobs extends Scheduler.define("Jobs", {
    skipping: Scheduler.job(Work, { ...every10, input: dueAt, backoff: Schedule.exponential("12 minutes") }),
    queueing: Scheduler.job(Work, {
      ...every10,
      input: dueAt,
      overlap: "queue",
      backoff: Schedule.spaced("15 minutes")
    }),
    newest: Scheduler.job(Work, {
      ...every10,
      input: dueAt,
      overlap: "cancel",
      backoff: Schedule.spaced("25 minutes")
    }),
    ending: Scheduler.job(Work, {
      ...every10,
      input: dueAt,
      backoff: Schedule.upTo(Schedule.exponential("12 minutes"), { times: 2 })
    }),
    short: Scheduler.job(Work, { ...every10, input: dueAt, backoff: Schedule.spaced("1 minute") }),
    telling: Scheduler.job(Work, {
      ...every10,
      input: dueAt,
      backoff: Schedule.fromStep(
        Effect.succeed((_: number, cause: Cause.Cause<Broken | RunTimeout>) => {
          if (Cause.hasDies(cause)) throw new Error("a bug in the schedule")
          return Effect.succeed([undefined, Duration.minutes(14)] as [undefined, Duration.Duration])
        })
      )
    })
  }) {}

  it.effect("an exponential backoff delays the next run for longer after each consecutive failure", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("3 hours")
      expect(briefly(yield* Jobs.history("skipping"))).toEqual([
        "00:10:00: 00:10:00 to 00:10:00, failed",
        "00:20:00: 00:22:00 to 00:22:00, failed",
        "00:30:00: 00:46:00 to 00:46:00, failed",
        "00:50:00: 01:34:00 to 01:34:00, failed"
      ])
      const { backoffUntil, missed, waiting } = yield* Jobs.status("skipping")
      expect(Option.map(backoffUntil, brief)).toEqual(Option.some("03:10:00"))
      expect(waiting).toBe(1)
      // Skipped ticks: 0:40, 1:00 to 1:30, and 1:50 to 3:00. The tick of 1:40 is still waiting.
      expect(missed).toBe(1 + 4 + 8)
    }).pipe(running(Jobs.layer(), fails))
  )

  it.effect("the backoff starts again from its first delay after a successful run", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("90 minutes")
      expect(starts(yield* Jobs.history("skipping"))).toEqual([
        "00:10:00",
        "00:22:00",
        "00:46:00",
        "00:50:00",
        "01:02:00",
        "01:26:00"
      ])
    }).pipe(running(Jobs.layer(), working(inTurn(fail, fail, Effect.void, fail, fail))))
  )

  it.effect("a backoff that ends before the next tick has no effect", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("30 minutes")
      expect(starts(yield* Jobs.history("short"))).toEqual(["00:10:00", "00:20:00", "00:30:00"])
      expect((yield* Jobs.status("short")).missed).toBe(0)
    }).pipe(running(Jobs.layer(), fails))
  )

  it.effect("the last delay is reused once the backoff's `Schedule` has ended", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("2 hours")
      expect(starts(yield* Jobs.history("ending"))).toEqual([
        "00:10:00",
        "00:22:00",
        "00:46:00",
        "01:10:00",
        "01:34:00",
        "01:58:00"
      ])
    }).pipe(running(Jobs.layer(), fails))
  )

  it.effect("the backoff also delays ticks that are already queued", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("45 minutes")
      expect(briefly(yield* Jobs.history("queueing"))).toEqual([
        "00:10:00: 00:10:00 to 00:10:00, failed",
        "00:20:00: 00:25:00 to 00:25:00, failed",
        "00:30:00: 00:40:00 to 00:40:00, failed"
      ])
    }).pipe(running(Jobs.layer(), fails))
  )

  it.effect('a job with `overlap: "cancel"` starts just the newest of the runs that came due during the backoff', () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("36 minutes")
      expect(briefly(yield* Jobs.history("newest"))).toEqual([
        "00:10:00: 00:10:00 to 00:10:00, failed",
        "00:30:00: 00:35:00 to 00:35:00, failed"
      ])
      expect((yield* Jobs.status("newest")).missed).toBe(1)
    }).pipe(running(Jobs.layer(), fails))
  )

  it.effect("a manual run replaces the scheduled run that is waiting for the backoff to end", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("21 minutes")
      const run = yield* Jobs.trigger("skipping", { input: "now" })
      expect(yield* run.await).toEqual(Exit.succeed({ _tag: "Done", payload: "now" }))
      expect(starts(yield* Jobs.history("skipping"))).toEqual(["00:10:00", "00:21:00"])
      const { backoffUntil, missed } = yield* Jobs.status("skipping")
      expect(missed).toBe(1)
      expect(backoffUntil).toEqual(Option.none())
    }).pipe(running(Jobs.layer(), working(inTurn(fail, Effect.void))))
  )

  it.effect(
    "after a failure, a manually triggered run starts at once, while a queued scheduled run waits for the backoff",
    () =>
      Effect.gen(function* () {
        yield* TestClock.adjust("24 minutes")
        const run = yield* Jobs.trigger("queueing", { input: "now" })
        yield* TestClock.adjust("16 minutes")
        expect(Exit.findErrorOption(yield* run.await)).toEqual(Option.some(new Broken({ why: "test" })))
        expect(briefly(yield* Jobs.history("queueing"))).toEqual([
          "00:10:00: 00:10:00 to 00:29:00, failed",
          "00:24:00: 00:29:00 to 00:29:00, failed"
        ])
        yield* TestClock.adjust("5 minutes")
        expect(briefly(yield* Jobs.history("queueing")).slice(2)).toEqual(["00:20:00: 00:44:00 to 00:44:00, failed"])
      }).pipe(running(Jobs.layer(), working(inTurn(Effect.andThen(Effect.sleep("19 minutes"), fail), fail))))
  )

  it.effect("resetting the job ends the backoff immediately", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("21 minutes")
      yield* Jobs.reset("skipping")
      yield* Effect.yieldNow
      yield* TestClock.adjust(0)
      expect(starts(yield* Jobs.history("skipping"))).toEqual(["00:10:00", "00:21:00"])
      // The failure after the reset counts as the first one again.
      expect(Option.map((yield* Jobs.status("skipping")).backoffUntil, brief)).toEqual(Option.some("00:33:00"))
    }).pipe(running(Jobs.layer(), fails))
  )

  it.effect("a job reuses its previous backoff delay if the `Schedule` that computes the delays throws", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("45 minutes")
      expect(briefly(yield* Jobs.history("telling"))).toEqual([
        "00:10:00: 00:10:00 to 00:10:00, failed",
        "00:20:00: 00:24:00 to 00:24:00, died",
        "00:30:00: 00:38:00 to 00:38:00, done",
        "00:40:00: 00:40:00 to 00:40:00, done"
      ])
    }).pipe(running(Jobs.layer(), working(inTurn(fail, Effect.die("a bug"), Effect.void))))
  )
})

describe("a job's failure limit (`trip`)", () => {
  class Jobs extends Scheduler.define("Jobs", {
    job: Scheduler.job(Work, { ...every10, input: dueAt, trip: 3 }),
    queue: Scheduler.job(Work, { input: "x", overlap: "queue", trip: 1 })
  }) {}

  it.effect("a job stops after `trip` consecutive failures, without affecting other jobs", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("20 minutes")
      expect((yield* Jobs.status("job")).tripped).toBe(false)
      yield* TestClock.adjust("40 minutes")
      expect(starts(yield* Jobs.history("job"))).toEqual(["00:10:00", "00:20:00", "00:30:00"])
      const { failures, missed, next, tripped } = yield* Jobs.status("job")
      expect({ failures, missed, next, tripped }).toEqual({
        failures: 3,
        missed: 0,
        next: Option.none(),
        tripped: true
      })
      expect((yield* Jobs.status("queue")).tripped).toBe(false)
    }).pipe(running(Jobs.layer(), fails))
  )

  it.effect("only consecutive failures count toward `trip`", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("60 minutes")
      expect((yield* Jobs.status("job")).tripped).toBe(false)
      yield* TestClock.adjust("10 minutes")
      expect((yield* Jobs.status("job")).tripped).toBe(true)
    }).pipe(running(Jobs.layer(), working(inTurn(fail, fail, Effect.void, Effect.void, fail, fail, fail))))
  )

  it.effect("`trigger` fails with `EntryTripped` once the job has reached the limit", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("30 minutes")
      const refused = yield* Effect.flip(Jobs.trigger("job"))
      expect(refused).toEqual(new Scheduler.EntryTripped({ scheduler: "Jobs", entry: "job", failures: 3 }))
      expect(refused.message).toBe(
        "Job 'job' of scheduler 'Jobs' has stopped after 3 failures in a row: call `reset` first"
      )
    }).pipe(running(Jobs.layer(), fails))
  )

  it.effect("a job drops its queued runs when it reaches the limit", () =>
    Effect.gen(function* () {
      const first = yield* Jobs.trigger("queue")
      const second = yield* Jobs.trigger("queue")
      yield* TestClock.adjust("1 minute")
      expect(Exit.isFailure(yield* first.await)).toBe(true)
      const exit = yield* second.await
      expect(Exit.isFailure(exit) && Cause.hasInterruptsOnly(exit.cause)).toBe(true)
      expect((yield* Jobs.history("queue")).map(({ id }) => id)).toEqual([first.id])
    }).pipe(
      running(
        Jobs.layer(),
        working(() => Effect.andThen(Effect.sleep("1 minute"), fail))
      )
    )
  )

  it.effect("`reset` restarts a job that reached its failure limit, and sets the failure count to zero", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("45 minutes")
      yield* Jobs.reset("job")
      expect((yield* Jobs.status("job")).failures).toBe(0)
      yield* TestClock.adjust("10 minutes")
      expect(starts(yield* Jobs.history("job")).at(-1)).toBe("00:50:00")
      expect((yield* Jobs.status("job")).tripped).toBe(false)
      yield* TestClock.adjust("20 minutes")
      expect((yield* Jobs.status("job")).tripped).toBe(true)
    }).pipe(running(Jobs.layer(), fails))
  )
})

describe("pausing a job", () => {
  class Jobs extends Scheduler.define("Jobs", {
    job: Scheduler.job(Work, { ...every10, input: dueAt, overlap: "queue", backoff: Schedule.spaced("15 minutes") }),
    other: Scheduler.job(Work, { ...every10, input: dueAt })
  }) {}

  it.effect("a paused job ignores its ticks, and does not catch up on them when it is resumed", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("10 minutes")
      yield* Jobs.pause("job")
      expect((yield* Jobs.status("job")).paused).toBe(true)
      expect((yield* Jobs.status("job")).next).toEqual(Option.none())
      yield* TestClock.adjust("25 minutes")
      yield* Jobs.resume("job")
      expect(Option.map((yield* Jobs.status("job")).next, brief)).toEqual(Option.some("00:40:00"))
      yield* TestClock.adjust("10 minutes")
      expect(starts(yield* Jobs.history("job"))).toEqual(["00:10:00", "00:40:00"])
      expect((yield* Jobs.status("job")).missed).toBe(0)
      expect(starts(yield* Jobs.history("other"))).toEqual(["00:10:00", "00:20:00", "00:30:00", "00:40:00"])
    }).pipe(
      running(
        Jobs.layer(),
        working(() => Effect.void)
      )
    )
  )

  it.effect("pausing a job lets its current run finish", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("11 minutes")
      yield* Jobs.pause("job")
      yield* TestClock.adjust("15 minutes")
      expect(briefly(yield* Jobs.history("job"))).toEqual(["00:10:00: 00:10:00 to 00:15:00, done"])
    }).pipe(running(Jobs.layer(), working(workFor("5 minutes"))))
  )

  it.effect("pausing a job drops a scheduled run from the queue, but still allows manual triggers", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("21 minutes")
      expect((yield* Jobs.status("job")).waiting).toBe(1)
      yield* Jobs.pause("job")
      expect((yield* Jobs.status("job")).waiting).toBe(0)
      yield* TestClock.adjust("30 minutes")
      expect(starts(yield* Jobs.history("job"))).toEqual(["00:10:00"])
      yield* (yield* Jobs.trigger("job")).await
      expect(starts(yield* Jobs.history("job"))).toEqual(["00:10:00", "00:51:00"])
    }).pipe(running(Jobs.layer(), fails))
  )
})

describe("a job's `timeout`", () => {
  class Jobs extends Scheduler.define("Jobs", {
    job: Scheduler.job(Work, { ...every10, input: dueAt, timeout: "2 minutes", trip: 2 })
  }) {}

  it.effect(
    "a run that exceeds the timeout fails with `RunTimeout`, and counts toward the consecutive failures that stop the job",
    () =>
      Effect.gen(function* () {
        yield* TestClock.adjust("1 hour")
        const runs = yield* Jobs.history("job")
        expect(briefly(runs)).toEqual([
          "00:10:00: 00:10:00 to 00:12:00, failed",
          "00:20:00: 00:20:00 to 00:22:00, failed"
        ])
        expect(Exit.findErrorOption(runs[0]!.exit)).toEqual(
          Option.some(new RunTimeout({ workflow: "Work", duration: Duration.minutes(2) }))
        )
        expect((yield* Jobs.status("job")).tripped).toBe(true)
      }).pipe(running(Jobs.layer(), working(workFor("1 day"))))
  )

  it.effect("a run that ends within the timeout completes normally", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("11 minutes")
      expect(briefly(yield* Jobs.history("job"))).toEqual(["00:10:00: 00:10:00 to 00:11:00, done"])
    }).pipe(running(Jobs.layer(), working(workFor("1 minute"))))
  )
})
