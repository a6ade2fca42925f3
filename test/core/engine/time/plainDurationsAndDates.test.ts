/**
 * Tests ways to specify time without Effect's modules: a retry's `delay`, a duration as a poll's schedule, and a `Date`
 * as a deadline.
 */
import { expect, it } from "@effect/vitest"
import { Cause, Clock, DateTime, Effect, Exit, Fiber, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"

class Job extends Workflow.define("Job")
  .signal("Go", Schema.Void)
  .state("Work", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .failure(Schema.Unknown)
  .start("Work") {}

const declareJob = (isDurable: boolean) =>
  declare("Job", isDurable).state("Work", Schema.Void, ["Done"]).exit("Done").start("Work")

/** Returns the times at which a run has called `note`, and the time of its end. */
const timesOf = (run: (note: Effect.Effect<number>) => Effect.Effect<unknown, unknown>) =>
  Effect.gen(function* () {
    const times: Array<number> = []
    const note = Effect.map(Clock.currentTimeMillis, (now) => times.push(now))
    const fiber = yield* Effect.forkChild(Effect.andThen(Effect.exit(run(note)), note))
    yield* TestClock.adjust("1 minute")
    yield* Fiber.join(fiber)
    return times
  })

const failing = (note: Effect.Effect<number>) => Effect.andThen(note, Effect.fail("down"))
const retry = { times: 4, delay: "100 millis", maxDelay: 300 } as const
const doubled = [0, 100, 300, 600, 900, 900]

it.effect("the delay between retries doubles each time, up to `maxDelay`", () =>
  Effect.gen(function* () {
    const times = yield* timesOf((note) =>
      Job.implement({ Work: Job.task("Work", ({ to }) => Effect.as(failing(note), to.Done())).retry(retry) }).run()
    )
    expect(times).toEqual(doubled)
  })
)

it.effect.each(["in memory", "durable"])(
  "a `delay` function computes each retry delay from the error and the attempt number (kind of run: %s)",
  (kind) =>
    Effect.gen(function* () {
      const Job = declareJob(kind === "durable")
      const errors = [6000, -5, 60_000, 10, "final"]
      const times = yield* timesOf((note) => {
        const job = Job.implement({
          Work: Job.task("Work", ({ attempt, to }) =>
            Effect.as(Effect.andThen(note, Effect.fail(errors[attempt - 1])), to.Done())
          )
            .retry({
              while: (error) => error !== "final",
              delay: (error, attempt) => Number(error) * attempt,
              maxDelay: "7 seconds"
            })
            .catch(({ to }) => Effect.as(note, to.Done()))
        })
        return Effect.provide(
          Job.run(),
          kind === "durable" ? Layer.provide(Durable.layer(job), MemoryJournal.layer) : inMemoryLayer(job)
        )
      })
      expect(times).toEqual([0, 6000, 6000, 13_000, 13_040, 13_040, 13_040])
    })
)

it.effect("a run dies if a retry's `delay` function returns something that is not a duration", () =>
  Effect.gen(function* () {
    const Work = Job.task("Work", ({ to }) => Effect.as(Effect.fail("down"), to.Done())).retry({
      delay: () => Number.NaN
    })
    const cause = yield* Effect.flip(Effect.sandbox(Job.implement({ Work }).run()))
    expect(Cause.hasDies(cause)).toBe(true)
    expect(Cause.pretty(cause)).toContain("the result of `delay`")
  })
)

it.effect("the delay between retries of a branch keeps doubling if there is no `maxDelay`", () =>
  Effect.gen(function* () {
    const times = yield* timesOf((note) =>
      Job.implement({
        Work: Job.split("Work", { one: () => failing(note) })
          .policy({ one: (branch) => branch.retry({ times: 3, delay: 100 }) })
          .join(Join.all, ({ to }) => to.Done())
      }).run()
    )
    expect(times).toEqual([0, 100, 300, 700, 700])
  })
)

it.effect("the delay between retries of a compensation doubles each time, up to `maxDelay`", () =>
  Effect.gen(function* () {
    class Undone extends Workflow.define("Undone")
      .state("Work", Schema.Void, ["Done"])
      .exit("Done", Schema.Void, { rollback: true })
      .failure(CompensationFailed)
      .start("Work") {}
    const times = yield* timesOf((note) =>
      Undone.implement({
        Work: Undone.task("Work", ({ to }) => to.Done()).undo(() => failing(note), { retry })
      }).run()
    )
    expect(times).toEqual(doubled)
  })
)

it.effect("a poll whose `schedule` is a plain duration waits that long between calls", () =>
  Effect.gen(function* () {
    const times = yield* timesOf((note) =>
      Job.implement({
        Work: Job.poll("Work", ({ pending, to }) => Effect.map(note, (n) => (n < 3 ? pending : to.Done())), {
          schedule: "5 seconds"
        })
      }).run()
    )
    expect(times).toEqual([0, 5000, 10_000, 10_000])
  })
)

const waiting = Job.wait("Work", { Go: ({ to }) => to.Done() })
const endless = Job.task("Work", ({ to }) => Effect.as(Effect.never, to.Done()))
const until = (date: Date | DateTime.DateTime) => Job.implement({ Work: waiting.after(date, ({ to }) => to.Done()) })

const computed: Record<string, (date: Date) => Effect.Effect<unknown, unknown>> = {
  "a function passed to `.after`": (date) =>
    Job.implement({
      Work: waiting.after(
        () => date,
        ({ to }) => to.Done()
      )
    }).run(),
  "`to.Done.after`": (date) => Job.implement({ Work: ({ to }) => to.Done.after(date) }).run(),
  "`stay.after`": (date) =>
    Job.implement({
      Work: endless.remind("nudge", 1, ({ stay, to }) =>
        Effect.map(Clock.currentTimeMillis, (now) => (now === 1 ? stay.after(date) : to.Done()))
      )
    }).run(),
  "`.timeout`": (date) => Job.implement({ Work: endless.timeout(() => date) }).run(),
  "`within`": (date) =>
    Job.implement({
      Work: Job.split("Work", { one: () => Effect.never }).join(Join.allSettled({ within: () => date }), ({ to }) =>
        to.Done()
      )
    }).run()
}

it.effect.each(Object.entries(computed))(
  "a deadline may be a `Date`, but an invalid `Date` is rejected (API that sets the deadline: %s)",
  ([, run]) =>
    Effect.gen(function* () {
      expect(yield* timesOf(() => run(new Date(7000)))).toEqual([7000])
      yield* TestClock.setTime(0)
      const fiber = yield* Effect.forkChild(run(new Date("soon")))
      yield* TestClock.adjust(1)
      const exit = yield* Fiber.await(fiber)
      expect(Exit.isFailure(exit) && Cause.pretty(exit.cause)).toContain("nor a point in time: Invalid Date")
    })
)

it.effect("`.after` accepts a `Date`, and diagrams show it the same way as a `DateTime`", () =>
  Effect.gen(function* () {
    const job = until(new Date(7000))
    expect(yield* timesOf(() => job.run())).toEqual([7000])
    expect(Diagram.mermaid(job)).toContain("until 1970-01-01T00")
    expect(Diagram.mermaid(job)).toBe(Diagram.mermaid(until(DateTime.makeUnsafe(7000))))
  })
)

const DurableJob = declareJob(true)

it.effect("the `at` option of `Durable.start` accepts a `Date`, and rejects an invalid `Date`", () =>
  Effect.gen(function* () {
    const run = yield* Durable.get(DurableJob, yield* Durable.start(DurableJob, undefined, { at: new Date(7000) }))
    expect(run.wakeAt).toEqual(DateTime.makeUnsafe(7000))
    const exit = yield* Effect.exit(Durable.start(DurableJob, undefined, { at: new Date("soon") }))
    expect(Exit.isFailure(exit) && Cause.pretty(exit.cause)).toContain(
      "`at` must be a valid Date or a DateTime, not Invalid Date"
    )
  }).pipe(Effect.provide(Layer.provide(Durable.client(DurableJob), MemoryJournal.layer)))
)
