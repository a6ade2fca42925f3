/**
 * A scheduler for durable workflows: which of its state survives a restart, and how several processes share that state.
 */
import { describe, expect, it } from "@effect/vitest"
import { Array, DateTime, Effect, Exit, Layer, Option, Schedule, Schema, Scope } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Scheduler from "sluice/scheduler"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { declare, inMemoryLayer } from "../support/bothWays.ts"

class Report extends Workflow.durable("Report", { timeout: Infinity })
  .failure(Schema.String)
  .state("Write", Schema.String, ["Sent", "Retract"])
  .state("Retract", Schema.String, ["Retracted"])
  .exit("Retracted", Schema.Void, { rollback: true })
  .exit("Sent", Schema.String)
  .start("Write") {}

/** Makes a run fail immediately, because its undo fails. */
const Retract = Report.task("Retract", ({ to }) => to.Retracted()).undo(({ payload }) => Effect.fail(payload), {
  retry: { times: 0 }
})

/** Returns a workflow that takes the given time, and fails on the days listed in `bad`. */
const report = (takes: "1 minute" | "3 hours", ...bad: ReadonlyArray<string>) =>
  Report.implement({
    Write: Report.wait("Write", {}).after(takes, ({ payload, to }) =>
      bad.includes(payload) ? to.Retract(payload) : to.Sent(payload)
    ),
    Retract
  })

const day = ({ time }: Scheduler.Tick) => DateTime.formatIsoDate(time)

/** Gives a new process time to start whatever is due. */
const begun = TestClock.adjust("1 second")

const midnight = "0 0 * * *"

/** Opens the journal that successive processes share. */
const journalOf = (memory: MemoryDatabase) => Layer.sync(Durable.Journal, () => make(memory))

/** Lists all runs, each as the day it was due and its status. */
const runs = Effect.map(Durable.list(Report), (runs) =>
  runs.map(({ id, status }) => `${id.slice(12, 22)} ${status}`).toReversed()
)

describe("a scheduler over durable workflows", () => {
  class Jobs extends Scheduler.define("Jobs", {
    report: Scheduler.job(Report, {
      cron: midnight,
      input: day,
      missed: "last",
      overlap: "skip",
      trip: 2,
      backoff: Schedule.spaced("2 days")
    })
  }) {}

  const process = (memory: MemoryDatabase, workflow: ReturnType<typeof report>) =>
    Effect.provide(
      Jobs.layer().pipe(Layer.provideMerge(Durable.layer(workflow)), Layer.provide(journalOf(memory)), Layer.fresh)
    )

  it.effect("a run that stays blocked is recorded as failed, and does not prevent the job's later runs", () =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      yield* Effect.gen(function* () {
        yield* TestClock.adjust("25 hours")
        const [run] = yield* make(memory).list({ workflow: "Report" }, undefined, 1)
        const stands = { status: "blocked", since: 0, wakeAt: undefined, waitsFor: [], notes: undefined } as const
        yield* make(memory).revise(
          { run: run!.key, seq: run!.visit.seq, standing: { ...stands, reason: "no code for it" } },
          ["waiting"]
        )
        yield* TestClock.adjust("3 days")
        expect(yield* runs).toEqual(["1970-01-02 blocked", "1970-01-03 done", "1970-01-05 waiting"])
        const [first] = yield* Jobs.history("report")
        expect(String(first!.exit)).toContain("is blocked: no code for it")
      }).pipe(process(memory, report("3 hours")))
    })
  )

  it.effect("after a restart, the scheduler keeps tracking the run in progress instead of starting it again", () =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      yield* TestClock.adjust("25 hours").pipe(process(memory, report("3 hours")))
      yield* Effect.gen(function* () {
        yield* begun
        const { next, running } = yield* Jobs.status("report")
        expect(Option.map(running, ({ id }) => id)).toEqual(Option.some("Jobs/report/1970-01-02T00:00:00.000Z"))
        expect(Option.map(next, DateTime.formatIso)).toEqual(Option.some("1970-01-03T00:00:00.000Z"))
        yield* TestClock.adjust("3 hours")
        expect(yield* runs).toEqual(["1970-01-02 done"])
        expect((yield* Jobs.history("report")).map(({ exit }) => exit._tag)).toEqual(["Success"])
      }).pipe(process(memory, report("3 hours")))
    })
  )

  it.effect('after downtime, only the most recent missed tick runs with `missed: "last"`', () =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      yield* TestClock.adjust("25 hours").pipe(process(memory, report("1 minute")))
      yield* TestClock.adjust("3 days")
      yield* Effect.andThen(begun, TestClock.adjust("1 hour")).pipe(process(memory, report("1 minute")))
      expect(yield* runs.pipe(process(memory, report("1 minute")))).toEqual(["1970-01-02 done", "1970-01-05 done"])
    })
  )

  it.effect("changing the cron expression does not run the new schedule's past ticks", () =>
    Effect.gen(function* () {
      class Jobs extends Scheduler.define("Jobs", {
        report: Scheduler.job(Report, { cron: "0 12 * * *", input: day, missed: "last", overlap: "skip" })
      }) {}
      const memory = new MemoryDatabase()
      yield* TestClock.adjust("37 hours").pipe(process(memory, report("1 minute")))
      const later = Jobs.layer().pipe(
        Layer.provideMerge(Durable.layer(report("1 minute"))),
        Layer.provide(journalOf(memory)),
        Layer.fresh
      )
      yield* Effect.gen(function* () {
        yield* Effect.andThen(begun, TestClock.adjust("1 hour"))
        expect(yield* runs).toEqual(["1970-01-02 done"])
        yield* TestClock.adjust("1 day")
        expect(yield* runs).toEqual(["1970-01-02 done", "1970-01-03 done"])
      }).pipe(Effect.provide(later))
    })
  )

  it.effect("a restart preserves a job's failure count, backoff, and `tripped` and `paused` flags", () =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const bad = report("1 minute", "1970-01-02", "1970-01-03")
      yield* TestClock.adjust("25 hours").pipe(process(memory, bad))
      const backoff = yield* Effect.map(Jobs.status("report"), ({ backoffUntil, failures }) => [
        failures,
        Option.map(backoffUntil, DateTime.formatIso)
      ]).pipe(process(memory, bad))
      expect(backoff).toEqual([1, Option.some("1970-01-04T00:01:00.000Z")])
      yield* Effect.andThen(begun, TestClock.adjust("3 days")).pipe(process(memory, bad))
      yield* Effect.gen(function* () {
        expect((yield* Jobs.status("report")).tripped).toBe(true)
        yield* Jobs.reset("report")
        yield* Jobs.pause("report")
      }).pipe(process(memory, bad))
      const { paused, tripped } = yield* Jobs.status("report").pipe(process(memory, bad))
      expect([paused, tripped]).toEqual([true, false])
    })
  )

  it.effect("a durable run is cancelled by `cancel`, but not by a shutdown", () =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      yield* Effect.gen(function* () {
        yield* TestClock.adjust("25 hours")
        yield* Jobs.cancel("report")
        expect(yield* runs).toEqual(["1970-01-02 cancelled"])
        yield* TestClock.adjust("24 hours")
      }).pipe(process(memory, report("3 hours")))
      expect(yield* runs.pipe(process(memory, report("3 hours")))).toEqual([
        "1970-01-02 cancelled",
        "1970-01-03 waiting"
      ])
    })
  )
})

describe("a scheduler in two processes", () => {
  /** Starts two processes, seven minutes apart, with the same journal and the same scheduler. */
  const twice = <S>(jobs: Layer.Layer<S, never, Report>, workflow: ReturnType<typeof report>) =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const live = jobs.pipe(Layer.provideMerge(Durable.layer(workflow)), Layer.provide(journalOf(memory)), Layer.fresh)
      const scope = yield* Scope.make()
      const first = yield* Layer.buildWithScope(live, scope)
      yield* TestClock.adjust("7 minutes")
      const second = yield* Layer.build(live)
      return {
        inFirst: Effect.provide(first),
        inSecond: Effect.provide(second),
        endFirst: Scope.close(scope, Exit.void)
      }
    })

  it.effect("each tick starts only one run, which both processes show in their history", () =>
    Effect.gen(function* () {
      class Jobs extends Scheduler.define("Jobs", {
        report: Scheduler.job(Report, {
          every: "1 hour",
          input: ({ time }) => DateTime.formatIso(time),
          missed: "last",
          overlap: "skip"
        })
      }) {}
      const { endFirst, inFirst, inSecond } = yield* twice(Jobs.layer(), report("1 minute"))
      yield* TestClock.adjust("3 hours")
      const begun = Effect.map(Durable.list(Report), (runs) => runs.map(({ id }) => id.slice(23)).toReversed())
      const expected = ["01:00:00.000Z", "02:00:00.000Z", "03:00:00.000Z"]
      expect(yield* inSecond(begun)).toEqual(expected)
      const seen = Effect.map(Jobs.history("report"), (runs) => runs.map(({ exit, id }) => [id.slice(23), exit._tag]))
      expect(yield* inFirst(seen)).toEqual(expected.map((time) => [time, "Success"]))
      expect(yield* inSecond(seen)).toEqual(expected.map((time) => [time, "Success"]))
      yield* endFirst
      yield* TestClock.adjust("1 hour")
      expect(yield* inSecond(begun)).toEqual([...expected, "04:00:00.000Z"])
    })
  )

  class Jobs extends Scheduler.define("Jobs", {
    report: Scheduler.job(Report, {
      cron: midnight,
      input: day,
      missed: "last",
      overlap: "skip",
      trip: 2,
      backoff: Schedule.exponential("1 hour")
    })
  }) {}

  // This holds for both manual triggers and scheduled runs.
  it.effect(
    "one process does not start a job while the other process is executing a manually triggered run of that job",
    () =>
      Effect.gen(function* () {
        const { inFirst, inSecond } = yield* twice(Jobs.layer(), report("3 hours"))
        yield* TestClock.adjust("22 hours")
        const { id } = yield* inFirst(Jobs.trigger("report", { input: "now" }))
        const refused = yield* Effect.flip(inSecond(Jobs.trigger("report")))
        expect(refused).toMatchObject({ _tag: "EntryBusy", running: Option.some(id) })
        yield* TestClock.adjust("4 hours")
        expect(yield* inSecond(Durable.counts(Report))).toEqual({ done: 1 })
        const { missed, running } = yield* inSecond(Jobs.status("report"))
        expect([missed, running]).toEqual([1, Option.none()])
        yield* inFirst(Jobs.trigger("report", { input: "again" }))
        yield* inSecond(Jobs.cancel("report"))
        expect(yield* inFirst(Durable.counts(Report))).toEqual({ done: 1, cancelled: 1 })
      })
  )

  class Queue extends Scheduler.define("Queue", {
    queue: Scheduler.job(Report, { input: "queue", overlap: { queue: 1 } }),
    skip: Scheduler.job(Report, { input: "skip" })
  }) {}

  it.effect("simultaneous triggers from both processes obey the job's overlap policy", () =>
    Effect.gen(function* () {
      const { inFirst, inSecond } = yield* twice(Queue.layer(), report("1 minute"))
      const both = (id: "queue" | "skip") =>
        Effect.all([inFirst(Effect.result(Queue.trigger(id))), inSecond(Effect.result(Queue.trigger(id)))], {
          concurrency: 2
        })
      const queued = Array.getSuccesses(yield* both("queue"))
      expect(queued).toHaveLength(2)
      const [refused, ...others] = Array.getFailures(yield* both("skip"))
      expect(others).toEqual([])
      expect(refused).toMatchObject({ _tag: "EntryBusy", running: { _tag: "Some" } })
      yield* TestClock.adjust("3 minutes")
      expect(yield* Effect.forEach(queued, (run) => run.await)).toMatchObject([
        { _tag: "Success" },
        { _tag: "Success" }
      ])
      expect(yield* inFirst(Durable.counts(Report))).toEqual({ done: 3 })
    })
  )

  it.effect("one process can queue another run of a job as soon as a run finishes in the other process", () =>
    Effect.gen(function* () {
      const { inFirst, inSecond } = yield* twice(Queue.layer(), report("1 minute"))
      const { await: ended } = yield* inFirst(Queue.trigger("queue"))
      yield* inSecond(Queue.status("queue"))
      yield* Effect.all([ended, TestClock.adjust("1 minute")], { concurrency: 2 })
      const trigger = Effect.result(Queue.trigger("queue"))
      const told = yield* inSecond(Effect.all([trigger, trigger, trigger], { concurrency: 3 }))
      expect(told.map(({ _tag }) => _tag)).toEqual(["Success", "Success", "Failure"])
    })
  )

  it.effect("pausing or resuming a job in one process takes effect in both", () =>
    Effect.gen(function* () {
      const { inFirst, inSecond } = yield* twice(Jobs.layer(), report("1 minute"))
      yield* inFirst(Jobs.pause("report"))
      yield* TestClock.adjust("25 hours")
      expect(yield* inSecond(runs)).toEqual([])
      expect((yield* inSecond(Jobs.status("report"))).paused).toBe(true)
      yield* inSecond(Jobs.resume("report"))
      yield* TestClock.adjust("24 hours")
      expect(yield* inFirst(runs)).toEqual(["1970-01-03 done"])
    })
  )

  it.effect("both processes see a job's failure count, its backoff and whether it has reached its failure limit", () =>
    Effect.gen(function* () {
      const { inFirst, inSecond } = yield* twice(Jobs.layer(), report("1 minute", "1970-01-02", "1970-01-03"))
      yield* TestClock.adjust("24 hours")
      const failureStatus = Effect.map(Jobs.status("report"), ({ backoffUntil, failures, tripped }) => [
        failures,
        Option.map(backoffUntil, DateTime.formatIso),
        tripped
      ])
      const once = [1, Option.some("1970-01-02T01:01:00.000Z"), false]
      expect([yield* inFirst(failureStatus), yield* inSecond(failureStatus)]).toEqual([once, once])
      yield* TestClock.adjust("24 hours")
      const tripped = [2, Option.some("1970-01-03T02:01:00.000Z"), true]
      expect([yield* inFirst(failureStatus), yield* inSecond(failureStatus)]).toEqual([tripped, tripped])
      yield* inSecond(Jobs.reset("report"))
      yield* TestClock.adjust("24 hours")
      expect(yield* inFirst(runs)).toEqual(["1970-01-02 failed", "1970-01-03 failed", "1970-01-04 done"])
    })
  )
})

describe("the `missed` option", () => {
  it.effect.each([
    { missed: "last", expected: ["1970-01-05"] },
    { missed: "none", expected: [] },
    { missed: "all", expected: ["1970-01-03", "1970-01-04", "1970-01-05"] }
  ] as const)("the option decides which missed ticks are run after downtime (value: $missed)", ({ expected, missed }) =>
    Effect.gen(function* () {
      class Jobs extends Scheduler.define("Jobs", {
        report: Scheduler.job(Report, { cron: midnight, input: day, missed, overlap: "queue" })
      }) {}
      const memory = new MemoryDatabase()
      const live = Jobs.layer().pipe(
        Layer.provideMerge(Durable.layer(report("1 minute"))),
        Layer.provide(journalOf(memory)),
        Layer.fresh
      )
      yield* TestClock.adjust("25 hours").pipe(Effect.provide(live))
      yield* TestClock.adjust("3 days")
      const days = yield* begun
        .pipe(Effect.andThen(TestClock.adjust("1 hour")), Effect.andThen(runs))
        .pipe(Effect.provide(live))
      expect(days).toEqual(["1970-01-02", ...expected].map((day) => `${day} done`))
    })
  )
})

describe.each(["in memory", "durable"])("a manually triggered job's input (workflow kind: %s)", (kind) => {
  const isDurable = kind === "durable"
  // JSON cannot tell `null` from `undefined`, so each gets its own workflow.
  const Maybe = Schema.UndefinedOr(Schema.Union([Schema.Finite, Schema.String]))
  class Any extends declare("Any", isDurable).state("Echo", Maybe, ["Done"]).exit("Done", Maybe).start("Echo") {}
  const any = Any.implement({ Echo: ({ payload, to }) => to.Done(payload) })
  const OrNull = Schema.NullOr(Schema.String)
  class Null extends declare("Null", isDurable).state("Echo", OrNull, ["Done"]).exit("Done", OrNull).start("Echo") {}
  const orNull = Null.implement({ Echo: ({ payload, to }) => to.Done(payload) })
  class Text extends declare("Text", isDurable)
    .state("Write", Schema.String, ["Sent"])
    .exit("Sent", Schema.String)
    .start("Write") {}
  const texts = Text.implement({ Write: ({ payload, to }) => to.Sent(payload) })

  class Jobs extends Scheduler.define("Jobs", {
    any: Scheduler.job(Any, { input: "of the entry" }),
    null: Scheduler.job(Null, { input: "of the entry" }),
    text: Scheduler.job(Text, { input: "of the entry" }),
    broken: Scheduler.job(Text, {
      input: () => {
        throw new Error("no input today")
      }
    })
  }) {}
  const live = !isDurable
    ? Layer.mergeAll(inMemoryLayer(any), inMemoryLayer(orNull), inMemoryLayer(texts))
    : Layer.mergeAll(Durable.layer(any), Durable.layer(orNull), Durable.layer(texts)).pipe(
        Layer.provide(Layer.sync(Durable.Journal, () => make(new MemoryDatabase())))
      )

  const provided = Effect.provide(Jobs.layer().pipe(Layer.provide(live)))

  it.effect.each([undefined, 0, ""])(
    "an explicit falsy input is used instead of the job's default input (input: %j)",
    (input) =>
      Effect.gen(function* () {
        const run = yield* Jobs.trigger("any", { input })
        expect(yield* run.await).toEqual(Exit.succeed({ _tag: "Done", payload: input }))
      }).pipe(provided)
  )

  it.effect("an explicit input of `null` is used instead of the job's default input", () =>
    Effect.gen(function* () {
      const run = yield* Jobs.trigger("null", { input: null })
      expect(yield* run.await).toEqual(Exit.succeed({ _tag: "Done", payload: null }))
    }).pipe(provided)
  )

  it.effect("passing `undefined` to `trigger` selects the job's default input if `undefined` is invalid input", () =>
    Effect.gen(function* () {
      // Code that is compiled without `exactOptionalPropertyTypes` can pass this without a cast.
      const run = yield* Jobs.trigger("text", { input: undefined as unknown as string })
      expect(yield* run.await).toEqual(Exit.succeed({ _tag: "Sent", payload: "of the entry" }))
    }).pipe(provided)
  )

  it.effect("`trigger` succeeds but the run fails if the job's `input` function throws", () =>
    Effect.gen(function* () {
      const run = yield* Jobs.trigger("broken")
      expect(Exit.isFailure(yield* run.await)).toBe(true)
    }).pipe(provided)
  )
})
