/** What happens to a job's ticks and triggers while another run of the same job is in progress. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Exit, Option, Schedule } from "effect"
import { TestClock } from "effect/testing"
import * as Scheduler from "sluice/scheduler"
import { ended } from "../support/runs.ts"
import { Timeline } from "../support/timeline.ts"
import { briefly, dueAt, fail, running, Work, workFor, working } from "./work.ts"

const every10 = { every: "10 minutes" } as const

describe('the overlap policy "skip"', () => {
  class Jobs extends Scheduler.define("Jobs", { job: Scheduler.job(Work, { ...every10, input: dueAt }) }) {}

  it.effect("ticks that occur during a run are skipped and counted as missed", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("75 minutes")
      expect(briefly(yield* Jobs.history("job"))).toEqual([
        "00:10:00: 00:10:00 to 00:35:00, done",
        "00:40:00: 00:40:00 to 01:05:00, done"
      ])
      const { missed, running: run, waiting } = yield* Jobs.status("job")
      expect(missed).toBe(4)
      expect(waiting).toBe(0)
      expect(Option.map(run, ({ id }) => id)).toEqual(Option.some("Jobs/job/1970-01-01T01:10:00.000Z"))
    }).pipe(running(Jobs.layer(), working(workFor("25 minutes"))))
  )

  it.effect("a scheduled run is not skipped if the previous run ends one second before the scheduled time", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("29 minutes")
      expect(briefly(yield* Jobs.history("job"))).toEqual(["00:10:00: 00:10:00 to 00:19:59, done"])
      expect((yield* Jobs.status("job")).missed).toBe(0)
    }).pipe(running(Jobs.layer(), working(workFor("599 seconds"))))
  )

  it.effect("triggering a busy job fails with an `EntryBusy` error that names the current run", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("15 minutes")
      const refused = yield* Effect.flip(Jobs.trigger("job"))
      expect(refused).toEqual(
        new Scheduler.EntryBusy({
          scheduler: "Jobs",
          entry: "job",
          running: Option.some("Jobs/job/1970-01-01T00:10:00.000Z")
        })
      )
      expect(refused.message).toBe(
        "Job 'job' of scheduler 'Jobs' accepts no further run: 'Jobs/job/1970-01-01T00:10:00.000Z' is running"
      )
      expect((yield* Jobs.status("job")).missed).toBe(0)
    }).pipe(running(Jobs.layer(), working(workFor("25 minutes"))))
  )
})

describe('the overlap policy "queue"', () => {
  class Jobs extends Scheduler.define("Jobs", {
    job: Scheduler.job(Work, { ...every10, input: dueAt, overlap: { queue: 2 } }),
    more: Scheduler.job(Work, { input: "x", overlap: "queue" })
  }) {}

  class Limited extends Scheduler.define("Limited", {
    job: Scheduler.job(Work, { ...every10, input: dueAt, overlap: "queue", timeout: "26 minutes" })
  }) {}

  it.effect("time spent in the queue does not count toward a run's timeout", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("61 minutes")
      expect(briefly(yield* Limited.history("job"))).toEqual([
        "00:10:00: 00:10:00 to 00:35:00, done",
        "00:20:00: 00:35:00 to 01:00:00, done"
      ])
    }).pipe(running(Limited.layer(), working(workFor("25 minutes"))))
  )

  it.effect("queued runs start in order, and each keeps the time for which it was scheduled", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("44 minutes")
      expect(briefly(yield* Jobs.history("job"))).toEqual([
        "00:10:00: 00:10:00 to 00:22:00, done",
        "00:20:00: 00:22:00 to 00:34:00, done"
      ])
      expect((yield* Jobs.status("job")).waiting).toBe(1)
      yield* TestClock.adjust("10 minutes")
      expect(briefly(yield* Jobs.history("job")).slice(2)).toEqual(["00:30:00: 00:34:00 to 00:46:00, done"])
    }).pipe(running(Jobs.layer(), working(workFor("12 minutes"))))
  )

  it.effect("when the queue is full, further ticks are counted as missed and further triggers are rejected", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("55 minutes")
      const { missed, waiting } = yield* Jobs.status("job")
      expect(waiting).toBe(2)
      expect(missed).toBe(2)
      expect((yield* Effect.flip(Jobs.trigger("job")))._tag).toBe("EntryBusy")
      yield* TestClock.adjust("55 minutes")
      expect(briefly(yield* Jobs.history("job"))).toEqual(["00:10:00: 00:10:00 to 01:50:00, done"])
      // The first queued tick has started, which made room for the tick that was due at that moment.
      expect((yield* Jobs.status("job")).waiting).toBe(2)
    }).pipe(running(Jobs.layer(), working(workFor("100 minutes"))))
  )

  it.effect("the queue holds 16 runs by default", () =>
    Effect.gen(function* () {
      yield* Jobs.trigger("more")
      yield* TestClock.adjust("1 second")
      yield* Effect.forEach(Array.from({ length: 16 }), () => Jobs.trigger("more"))
      expect((yield* Effect.flip(Jobs.trigger("more")))._tag).toBe("EntryBusy")
      expect((yield* Jobs.status("more")).waiting).toBe(16)
    }).pipe(running(Jobs.layer(), working(workFor("1 minute"))))
  )

  it.effect("each queued trigger receives the result of its own run", () => {
    const layer = working((input) => Effect.sleep(input === "slow" ? "2 minutes" : "1 minute"))
    return Effect.gen(function* () {
      const first = yield* Jobs.trigger("more", { input: "slow" })
      const second = yield* Jobs.trigger("more", { input: "fast" })
      yield* TestClock.adjust("3 minutes")
      expect(yield* first.await).toEqual(Exit.succeed({ _tag: "Done", payload: "slow" }))
      expect(yield* second.await).toEqual(Exit.succeed({ _tag: "Done", payload: "fast" }))
      expect((yield* Jobs.history("more")).map(({ id }) => id)).toEqual([first.id, second.id])
    }).pipe(running(Jobs.layer(), layer))
  })
})

describe('the overlap policy "cancel"', () => {
  class Jobs extends Scheduler.define("Jobs", {
    job: Scheduler.job(Work, { ...every10, input: dueAt, overlap: "cancel" })
  }) {}

  it.effect(
    "a new tick interrupts the current run, and the next run starts once the interrupted run's finalizers have finished",
    () => {
      const time = new Timeline()
      const work = working((input) => time.track(input, Effect.sleep("15 minutes"), 60_000))
      return Effect.gen(function* () {
        yield* TestClock.adjust("25 minutes")
        expect(time.entries).toEqual([
          "600000 00:10:00 starts",
          "1260000 00:10:00 interrupted",
          "1260000 00:20:00 starts"
        ])
        expect(briefly(yield* Jobs.history("job"))).toEqual(["00:10:00: 00:10:00 to 00:21:00, interrupted"])
        expect((yield* Jobs.status("job")).missed).toBe(0)
      }).pipe(running(Jobs.layer(), work))
    }
  )

  it.effect(
    "if several ticks occur while a cancelled run cleans up, the latest starts a run and the others are missed",
    () => {
      const work = working(() => Effect.onInterrupt(Effect.sleep("1 day"), () => Effect.sleep("25 minutes")))
      return Effect.gen(function* () {
        yield* TestClock.adjust("46 minutes")
        expect(briefly(yield* Jobs.history("job"))).toEqual(["00:10:00: 00:10:00 to 00:45:00, interrupted"])
        const { missed, running: run } = yield* Jobs.status("job")
        expect(missed).toBe(2)
        expect(Option.map(run, ({ id }) => id)).toEqual(Option.some("Jobs/job/1970-01-01T00:40:00.000Z"))
      }).pipe(running(Jobs.layer(), work))
    }
  )

  it.effect("a run is not interrupted if it ends before the next run is due", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("29 minutes")
      expect(briefly(yield* Jobs.history("job"))).toEqual([
        "00:10:00: 00:10:00 to 00:19:00, done",
        "00:20:00: 00:20:00 to 00:29:00, done"
      ])
    }).pipe(running(Jobs.layer(), working(workFor("9 minutes"))))
  )

  it.effect("triggering a job interrupts the current run, and the caller receives the result of the new run", () =>
    Effect.gen(function* () {
      yield* TestClock.adjust("11 minutes")
      const run = yield* Jobs.trigger("job", { input: "now" })
      yield* TestClock.adjust("5 minutes")
      expect(yield* run.await).toEqual(Exit.succeed({ _tag: "Done", payload: "now" }))
      expect(briefly(yield* Jobs.history("job"))).toEqual([
        "00:10:00: 00:10:00 to 00:11:00, interrupted",
        "00:11:00: 00:11:00 to 00:16:00, done"
      ])
    }).pipe(running(Jobs.layer(), working(workFor("5 minutes"))))
  )
})

describe("simultaneous triggers", () => {
  class Jobs extends Scheduler.define("Jobs", {
    queue: Scheduler.job(Work, { ...every10, input: dueAt, overlap: { queue: 1 } }),
    skip: Scheduler.job(Work, { input: "x" }),
    held: Scheduler.job(Work, { ...every10, input: dueAt, overlap: { queue: 1 }, backoff: Schedule.spaced("1 hour") })
  }) {}

  const answers = <A>(...triggers: ReadonlyArray<Effect.Effect<A, { readonly _tag: string }, Jobs>>) =>
    Effect.all(triggers.map(Effect.match({ onFailure: ({ _tag }) => _tag, onSuccess: () => "accepted" })), {
      concurrency: "unbounded"
    })

  it.effect(
    "with a queue capacity of 1, the first trigger starts a run, the second is queued and the third is rejected",
    () =>
      Effect.gen(function* () {
        const trigger = Jobs.trigger("queue")
        expect(yield* answers(trigger, trigger, trigger)).toEqual(["accepted", "accepted", "EntryBusy"])
        // When the first run ends, the second starts and frees its place in the queue.
        yield* TestClock.adjust("1 minute")
        expect(yield* answers(trigger, trigger)).toEqual(["accepted", "EntryBusy"])
        yield* TestClock.adjust("2 minutes")
        expect(yield* answers(trigger, trigger, trigger)).toEqual(["accepted", "accepted", "EntryBusy"])
      }).pipe(running(Jobs.layer(), working(workFor("1 minute"))))
  )

  it.effect('with `overlap: "skip"`, the second of two triggers is rejected', () =>
    Effect.gen(function* () {
      const trigger = Jobs.trigger("skip")
      expect(yield* answers(trigger, trigger)).toEqual(["accepted", "EntryBusy"])
    }).pipe(running(Jobs.layer(), working(workFor("1 minute"))))
  )

  it.effect("manual and scheduled runs count towards the same queue limit when they are due at the same time", () =>
    Effect.gen(function* () {
      const trigger = Jobs.trigger("queue")
      const meeting = yield* Effect.forkChild(Effect.delay(answers(trigger, trigger), "10 minutes"))
      yield* TestClock.adjust("10 minutes")
      const { missed, running: run, waiting } = yield* Jobs.status("queue")
      expect([Option.isSome(run), waiting]).toEqual([true, 1])
      // One of the three found no room.
      const refused = Option.getOrThrow(Exit.getSuccess(ended(meeting))).filter((told) => told === "EntryBusy")
      expect(refused.length + missed).toBe(1)
    }).pipe(running(Jobs.layer(), working(workFor("1 minute"))))
  )

  // A scheduled run is waiting out the backoff and fills the job's queue. It must not keep out the first trigger.
  it.effect(
    "a job accepts exactly one of two simultaneous manual triggers while it is backing off after a failure",
    () =>
      Effect.gen(function* () {
        yield* TestClock.adjust("25 minutes")
        expect(yield* Jobs.status("held")).toMatchObject({ failures: 1, waiting: 1 })
        const trigger = Jobs.trigger("held")
        expect(yield* answers(trigger, trigger)).toEqual(["accepted", "EntryBusy"])
      }).pipe(
        running(
          Jobs.layer(),
          working(() => Effect.andThen(Effect.sleep("1 minute"), fail))
        )
      )
  )
})
