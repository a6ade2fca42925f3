/** No tick is lost: each one either starts exactly one run, is still queued, or is counted and logged as skipped. */
import { describe, expect, it } from "@effect/vitest"
import { Array, Clock, DateTime, Duration, Effect, Exit, Layer, Logger, Schedule, Schema, Scope } from "effect"
import { TestClock } from "effect/testing"
import * as fc from "fast-check"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Scheduler from "sluice/scheduler"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { deleteRuns } from "../../src/durable/backends/memory/retention.ts"
import type { JobOptions, TimeOptions } from "../../src/scheduler/Job.ts"
import { SimulatedProcess } from "../../src/testing/SimulatedProcess.ts"
import { patientClock } from "../support/processes.ts"
import { Work, workFor, working } from "./work.ts"

class Bill extends Workflow.durable("Bill", { timeout: Infinity })
  .failure(Schema.String)
  .state("Charge", Schema.Number, ["Wait"])
  .state("Wait", Schema.Number, ["Done", "Declined"])
  .exit("Done", Schema.Void)
  .exit("Declined", Schema.Void, { rollback: true })
  .start("Charge") {}

const minute = 60_000

type Options = Pick<JobOptions<typeof Bill, number, number>, "overlap" | "missed" | "backoff" | "trip"> &
  TimeOptions<string>

/**
 * Sets up a journal, and a way to deploy a job that ticks every ten minutes. A run's input is the minute of its tick.
 */
const setUp = (takes: Duration.Input, fails: (tick: number) => boolean = () => false) => {
  const memory = new MemoryDatabase()
  const charges = new Map<string, number>()
  const warnings: Array<string> = []
  const logger = Logger.layer([
    Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
  ])
  const bill = Bill.implement({
    // A failed undo ends a run as `failed` immediately, whereas a failed step would only block it.
    Charge: Bill.task("Charge", ({ payload, run, to }) =>
      Effect.sync(() => {
        charges.set(run.idempotencyKey, payload)
        return to.Wait.after(takes, payload)
      })
    ).undo(({ payload }) => (fails(payload) ? Effect.fail("declined") : Effect.void), {
      grace: 0,
      retry: { times: 0 }
    }),
    Wait: ({ payload, to }) => (fails(payload) ? to.Declined() : to.Done())
  })
  const deploy = (options: Options) => {
    class Jobs extends Scheduler.define("Jobs", {
      bill: Scheduler.job(Bill, {
        every: "10 minutes",
        missed: "last",
        overlap: "skip",
        ...options,
        input: ({ time }) => DateTime.toEpochMillis(time) / minute
      })
    }) {}
    const on = (journal: Durable.Journal) =>
      Layer.fresh(Layer.provideMerge(Jobs.layer(), Durable.layer(bill))).pipe(
        Layer.provide([Layer.succeed(Durable.Journal, journal), logger])
      )
    const live = Layer.suspend(() => on(make(memory)))
    return {
      Jobs,
      on,

      /** Runs a process until minute `end`, and returns the job's status at that time. */
      upUntil: (end: number) =>
        Effect.provide(Effect.andThen(TestClock.setTime(end * minute), Jobs.status("bill")), Layer.merge(live, logger)),
      up: Effect.provide(Layer.merge(live, logger)),
      work: Durable.work(live).pipe(Effect.provide(logger))
    }
  }
  return { memory, warnings, deploy, billed: () => [...charges.values()] }
}

const downUntil = (end: number) => TestClock.setTime(end * minute)

const ticksUpTo = (last: number) => Array.makeBy(Math.floor(last / 10) + 1, (n) => 10 * n).slice(1)

const overlaps = ["skip", "cancel", "queue", { queue: 1 }] as const

it.effect.each(["a process", "calls of `work`"])(
  "deleting a scheduled run from the journal does not make the scheduler start that run again (scheduler's host: %s)",
  (where) =>
    Effect.gen(function* () {
      const { billed, deploy, memory } = setUp("2 minutes")
      const { upUntil, work } = deploy({})
      const until = (end: number) =>
        where === "a process" ? Effect.asVoid(upUntil(end)) : Effect.asVoid(Effect.andThen(downUntil(end), work))
      yield* Effect.forEach([0, 11], until)
      // Simulates another process ending the run, and retention deleting it, while no scheduler is running.
      expect(deleteRuns(memory, [...memory.runs.values()])).toBe(1)
      yield* Effect.forEach([15, 21], until)
      expect(billed()).toEqual([10, 20])
    })
)

describe('catching up with `missed: "all"`', () => {
  it.effect.each(overlaps)(
    "a job executes every missed tick, even if there are more than its queue can hold (overlap policy: %j)",
    (overlap) =>
      Effect.gen(function* () {
        const { billed, deploy, warnings } = setUp("1 minute")
        const { upUntil } = deploy({ missed: "all", overlap })
        yield* upUntil(15)
        yield* downUntil(305)
        expect(yield* upUntil(310.5)).toMatchObject({ waiting: 24, missed: 0 })
        expect(yield* upUntil(355)).toMatchObject({ waiting: 0, missed: 0 })
        expect([billed(), warnings]).toEqual([ticksUpTo(355), []])
      })
  )

  it.effect.each(overlaps)("repeated calls to `Durable.work` run every missed tick (overlap policy: %j)", (overlap) =>
    Effect.gen(function* () {
      const { billed, deploy } = setUp("1 minute")
      const { work } = deploy({ missed: "all", overlap })
      yield* work
      const calls: Array<number> = []
      for (let at = 205 * minute; at < 235 * minute && calls.length < 50;) {
        calls.push(at / minute)
        yield* TestClock.setTime(at)
        at = DateTime.toEpochMillis((yield* work)!)
      }
      expect(billed()).toEqual(ticksUpTo(235))
      expect(calls).toEqual([...Array.range(205, 227), 230, 231])
    })
  )

  // The job has `overlap: "cancel"`, and every run outlasts the interval.
  it.effect.each(["a process", "calls of `work`"])(
    "a job returns to its schedule when a slow catch-up run is cancelled to make way for a newer run (scheduler runs in: %s)",
    (where) =>
      Effect.gen(function* () {
        const { billed, deploy } = setUp("1 day")
        const { upUntil, work } = deploy({ missed: "all", overlap: "cancel" })
        const from = (start: number, end: number) =>
          Effect.andThen(
            downUntil(start),
            where === "a process"
              ? Effect.asVoid(upUntil(end))
              : Effect.forEach(Array.range(start, end), (at) => Effect.andThen(downUntil(at), work), { discard: true })
          )
        yield* from(0, 15)
        yield* from(55, 95)
        expect(billed()).toEqual([10, 20, 70, 80, 90])
        expect(yield* upUntil(96)).toMatchObject({ waiting: 0, missed: 4 })
      })
  )

  // The trigger arrives while the job is backing off after a failure.
  it.effect("a manual trigger does not stop a job from catching up on the scheduled runs that it missed", () =>
    Effect.gen(function* () {
      const { billed, deploy } = setUp("1 minute", (tick) => tick === 10 || tick === 70)
      const { Jobs, up, upUntil } = deploy({ missed: "all", backoff: Schedule.spaced("22 minutes") })
      yield* upUntil(5)
      yield* downUntil(35)
      yield* up(Effect.andThen(TestClock.adjust("5 minutes"), Jobs.trigger("bill", { input: -1 })))
      expect(yield* upUntil(95)).toMatchObject({ missed: 1 })
      expect(billed()).toEqual([10, -1, ...ticksUpTo(80).slice(1)])
    })
  )
})

describe("a job across restarts and deploys", () => {
  // Between the stop and the restart, a `Durable.work` call also runs the scheduler.
  it.effect("a durable job starts its queued runs in their original order after the scheduler restarts", () =>
    Effect.gen(function* () {
      const { billed, deploy } = setUp("25 minutes")
      const { upUntil, work } = deploy({ overlap: "queue" })
      expect(yield* upUntil(41)).toMatchObject({ waiting: 2 })
      yield* Effect.andThen(downUntil(61), work)
      expect(yield* upUntil(111)).toMatchObject({ missed: 1 })
      expect(billed()).toEqual([10, 20, 30, 40, 60])
    })
  )

  it.effect.each([
    { missed: "all", every: "10 minutes", expected: [10, 20, 30, 60] },
    { missed: "last", every: Duration.minutes(10), expected: [10, 30, 60] }
  ] as const)(
    "a job catches up after downtime even if its interval has changed (`missed` option: $missed)",
    ({ every, expected, missed }) =>
      Effect.gen(function* () {
        const { billed, deploy } = setUp("1 minute")
        yield* deploy({ missed, every }).upUntil(15)
        yield* downUntil(35)
        yield* deploy({ missed, every: "1 hour" }).upUntil(65)
        expect(billed()).toEqual(expected)
      })
  )

  it.effect(
    "a job finishes its interrupted run after a restart, then starts the run that came due during the downtime",
    () =>
      Effect.gen(function* () {
        const { billed, deploy } = setUp("3 minutes")
        const { up, upUntil } = deploy({})
        yield* upUntil(11)
        yield* downUntil(22)
        yield* up(Effect.andThen(TestClock.adjust("1 second"), TestClock.adjust("1 second")))
        expect(billed()).toEqual([10, 20])
      })
  )
})

describe("logging skipped ticks", () => {
  const skips = (what: string) => expect.stringContaining(`Job 'bill' of scheduler 'Jobs' skips ${what}`)
  const tick = (at: number) => `the tick of ${new Date(at * minute).toISOString()}`

  it.effect.each([
    { options: { overlap: "skip" }, line: `${tick(20)}: another run is in progress` },
    { options: { overlap: { queue: 1 } }, line: `${tick(30)}: the queue is full` },
    {
      options: { overlap: "queue", trip: 1 },
      line: "each of 2 ticks from 1970-01-01T00:20:00.000Z to 1970-01-01T00:30:00.000Z: the job has stopped"
    }
  ] as const)("a warning says which ticks were skipped and why (warning text: $line)", ({ line, options }) =>
    Effect.gen(function* () {
      const { deploy, warnings } = setUp("25 minutes", () => true)
      yield* deploy(options).upUntil(36)
      expect(warnings[0]).toEqual(skips(line))
    })
  )

  it.effect.each([
    { missed: "last", line: `${tick(10)}: a later tick was due` },
    { missed: "none", line: "each of 2 ticks" }
  ] as const)(
    "`Durable.work` logs and counts the ticks that it skips (policy for missed ticks: $missed)",
    ({ line, missed }) =>
      Effect.gen(function* () {
        const { billed, deploy, warnings } = setUp("1 minute")
        const { upUntil, work } = deploy({ missed })
        yield* Effect.all([work, downUntil(25), work])
        expect(warnings).toEqual([skips(line)])
        expect((yield* upUntil(26)).missed + billed().length).toBe(2)
      })
  )

  it.effect.each(["pause", "cancel"] as const)(
    "stopping a job during catch-up logs a warning about the scheduled runs that are dropped (method that stops the job: `%s`)",
    (operation) =>
      Effect.gen(function* () {
        const { billed, deploy, warnings } = setUp("1 minute")
        const { Jobs, up, upUntil } = deploy({ missed: "all" })
        yield* upUntil(5)
        yield* downUntil(55)
        yield* up(Effect.all([TestClock.adjust("1 second"), Jobs[operation]("bill"), Jobs.resume("bill")]))
        expect(yield* upUntil(61)).toMatchObject({ missed: 4, waiting: 0 })
        expect([billed(), warnings]).toEqual([[10, 60], [skips("each of 4 ticks")]])
      })
  )

  it.effect("stopping an in-memory scheduler logs each queued run that is dropped", () =>
    Effect.gen(function* () {
      const warnings: Array<string> = []
      class Jobs extends Scheduler.define("Jobs", {
        bill: Scheduler.job(Work, { every: "10 minutes", overlap: "queue", input: "" })
      }) {}
      const logger = Logger.layer([
        Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
      ])
      const inMemory = Layer.provide(Jobs.layer(), [working(workFor("25 minutes")), logger])
      const { id } = yield* Effect.provide(
        Effect.andThen(downUntil(21), Jobs.trigger("bill")).pipe(Effect.tap(Jobs.stop({ shutdownTimeout: 0 }))),
        [inMemory, logger]
      )
      expect(warnings).toEqual([
        expect.stringContaining(`drops the triggered run '${id}'`),
        skips(`${tick(20)}: the scheduler has stopped`)
      ])
    })
  )
})

describe("manually triggered runs", () => {
  it.effect.each(["kept", "deleted"])(
    "a job stays on schedule after a short-lived script triggers it and exits (finished runs in the journal: %s)",
    (retention) =>
      Effect.gen(function* () {
        const { billed, deploy, memory, warnings } = setUp("1 minute")
        const { Jobs, up } = deploy({})
        const script = Effect.fnUntraced(function* (input: number) {
          yield* Effect.forkChild(Effect.provide(Jobs.trigger("bill", { input }), Layer.fresh(Jobs.layer())))
          for (let step = 0; step < 36; step++) yield* TestClock.adjust("5 seconds")
          if (retention === "deleted") deleteRuns(memory, [...memory.runs.values()])
        })
        yield* up(Effect.all([script(-1), script(-2), TestClock.adjust("6 minutes")]))
        expect([billed(), warnings]).toEqual([[-1, -2, 10], []])
      })
  )

  // A cancellation or reaching the job's failure limit (`trip`) drops the run.
  it.effect.each(["trip", "cancel", "crash", "nothing"])(
    "a queued run either starts or is dropped with one warning (disruption while queued: %s)",
    (event) =>
      Effect.gen(function* () {
        const { billed, deploy, memory, warnings } = setUp("2 minutes", () => event === "trip")
        const { Jobs, on, upUntil } = deploy({ overlap: "queue", trip: 1 })
        const process = new SimulatedProcess(make(memory), yield* Effect.context(), { diesAt: () => false })
        const context = yield* (yield* process.run(Layer.buildWithScope(on(process.journal), yield* Scope.make())))!
        const trigger = (input: number) => Effect.provide(Jobs.trigger("bill", { input }), context)
        const { id } = yield* Effect.andThen(trigger(-1), trigger(-2))
        yield* TestClock.adjust("1 second")
        if (event === "cancel") yield* Effect.provide(Jobs.cancel("bill"), context)
        if (event === "crash") process.die()
        yield* Effect.forEach([6, 9], upUntil)
        process.die()
        const logged = warnings.filter((text) => text.includes(`triggered run '${id}'`))
        expect([billed(), logged.length]).toEqual(event === "trip" || event === "cancel" ? [[-1], 1] : [[-1, -2], 0])
      })
  )
})

const life = fc.record({
  overlap: fc.constantFrom("skip" as const, "queue" as const, { queue: 1 } as const),
  missed: fc.constantFrom("all" as const, "last" as const, "none" as const),
  takes: fc.constantFrom(1, 14, 27),
  failing: fc.subarray(ticksUpTo(100)),
  steps: fc.array(
    fc.record({
      process: fc.nat(1),
      does: fc.constantFrom("begin", "begin", "stop", "crash", "work"),
      /** How many journal write boundaries the process passes before it crashes. */
      writes: fc.nat(30),
      minutes: fc.constantFrom(0, 3, 10, 32)
    }),
    { maxLength: 10 }
  )
})

// Each scheduled run must be executed, queued or counted as missed.
it("a job accounts for every scheduled run across random restarts and crashes", async () => {
  const seen = { billed: 0, missed: 0 }
  const checkTicks = ({
    failing,
    missed,
    overlap,
    steps,
    takes
  }: typeof life extends fc.Arbitrary<infer A> ? A : never) =>
    Effect.gen(function* () {
      const { billed, deploy, memory } = setUp(takes * minute, (tick) => failing.includes(tick))
      const { Jobs, on, up, work } = deploy({ missed, overlap, backoff: Schedule.spaced("12 minutes") })
      const processes = new Map<number, readonly [SimulatedProcess, Scope.Closeable]>()
      yield* work
      for (const { does, minutes, process, writes } of steps) {
        const [one, scope] = processes.get(process) ?? []
        if (does === "work") {
          // With this journal, a `work` call would wait for as long as another process executes the runs.
          for (const [other] of processes.values()) other.die()
          yield* work
        } else if (does === "stop" && one !== undefined) yield* one.run(Scope.close(scope!, Exit.void))
        else one?.die()
        if (does === "begin") {
          let left = writes
          const next = new SimulatedProcess(make(memory), yield* Effect.context(), { diesAt: () => left-- === 0 })
          const scope = yield* Scope.make()
          processes.set(process, [next, scope])
          yield* next.run(Layer.buildWithScope(on(next.journal), scope))
        }
        yield* TestClock.adjust(minutes * minute)
      }
      for (const [one] of processes.values()) one.die()
      const status = yield* up(Effect.andThen(TestClock.adjust("15 seconds"), Jobs.status("bill")))
      const due = ticksUpTo((yield* Clock.currentTimeMillis) / minute)
      expect(billed()).toEqual(due.filter((tick) => billed().includes(tick)))
      expect(billed().length + status.waiting + status.missed).toBe(due.length)
      if (missed === "all" && takes === 1 && failing.length === 0) expect(status.missed).toBe(0)
      seen.billed += billed().length
      seen.missed += status.missed
    }).pipe(Effect.provide([patientClock, Logger.layer([])]))
  await fc.assert(
    fc.property(life, (life) => Effect.runPromise(checkTicks(life))),
    { numRuns: 40 }
  )
  expect(Math.min(seen.billed, seen.missed)).toBeGreaterThan(20)
})
