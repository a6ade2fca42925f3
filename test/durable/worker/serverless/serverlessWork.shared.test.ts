/**
 * `Durable.work` executes whatever is due and then returns, as a serverless function needs. These tests cover its runs,
 * retention, timeout and scheduled jobs.
 */
import { describe, expect, it } from "@effect/vitest"
import { Clock, DateTime, Duration, Effect, Fiber, Latch, Layer, Logger, Schedule, Schema, type Scope } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Guard from "sluice/guard"
import { open, work } from "sluice/promise"
import * as Scheduler from "sluice/scheduler"
import { Journal } from "../../../../src/durable/journal/Journal.ts"
import type { JobOptions } from "../../../../src/scheduler/Job.ts"
import { defectsOf } from "../../../support/runs.ts"
import { local, shareOf } from "../../../support/shares.ts"
import { breaker } from "../../../support/tracking.ts"
import { memoryJournal, type Open, sqliteJournal } from "../../kinds.ts"

const [second, minute, hour] = [1000, 60_000, 3_600_000]

class Task extends Workflow.durable("Task", { timeout: Infinity })
  .state("Do", Schema.Number, ["Done"])
  .exit("Done", Schema.Void)
  .failure(Schema.String)
  .start("Do") {}

class Parent extends Workflow.durable("Parent", { timeout: Infinity })
  .state("Call", Schema.Number, ["Done"])
  .exit("Done", Schema.Void)
  .failure(Schema.String)
  .start("Call") {}

const parent = Parent.implement({
  Call: Workflow.call(Task, ({ payload }) => payload, { Done: ({ to }) => to.Done() })
})

/** Returns a workflow that records its payload in `seen`, and ends `after` milliseconds later. */
const recordingTask = (seen: Array<number>, after = 0) =>
  Task.implement({
    Do: ({ payload, to }) =>
      Effect.sync(() => {
        seen.push(payload)
        return after === 0 ? to.Done() : to.Done.after(after)
      })
  })

const tasks = <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.provide(effect, Durable.client(Task))

const call = <A, E, R>(layer: Layer.Layer<A, E, R>, timeout?: Duration.Input) =>
  Effect.map(Durable.work(layer, { timeout }), (next) => next && DateTime.toEpochMillis(next))

const callAt = <A, E, R>(time: number, layer: Layer.Layer<A, E, R>) =>
  Effect.andThen(TestClock.setTime(time), call(layer))

const forEver = { keep: { done: Duration.infinity, cancelled: Duration.infinity } }

describe.each(
  shareOf([
    ["memory", memoryJournal],
    ["SQLite", sqliteJournal]
  ] as const)
)("`Durable.work` (journal: %s)", (_, kind) => {
  const test = (name: string, body: (open: Open) => Effect.Effect<void, unknown, Journal | Scope.Scope>) =>
    it.effect(name, () => Effect.flatMap(kind, (open) => Effect.provideServiceEffect(body(open), Journal, open)))

  test("a call executes all due runs and returns the next wake-up time", (another) =>
    Effect.gen(function* () {
      const seen: Array<number> = []
      const child = Durable.layer(recordingTask(seen, minute), { ...forEver, concurrency: 2 })
      const layer = Layer.provide(Durable.layer(parent, forEver), child)
      expect(yield* call(layer)).toBeUndefined()
      const parents = yield* Layer.build(Durable.client(Parent))
      for (const n of [1, 2, 3, 4, 5]) yield* Effect.provide(Durable.start(Parent, n), parents)
      expect(yield* call(layer)).toBe(minute)
      expect(seen.toSorted()).toEqual([1, 2, 3, 4, 5])
      // The first journal stays open, so a second journal can take the runs only if the first has released them all.
      expect(yield* Effect.provideServiceEffect(callAt(minute, layer), Journal, another)).toBeUndefined()
      expect(yield* Effect.provide(Durable.counts(Parent), parents)).toEqual({ done: 5 })
    }))

  test("`Durable.work` neither writes to the journal nor deletes from it when no run needs to be executed", () =>
    Effect.gen(function* () {
      const journal = yield* Journal
      const layer = Durable.layer(recordingTask([]), { keep: { visits: 5 } })
      yield* tasks(Durable.start(Task, 1))
      yield* call(layer)
      const refused = () => Effect.die("written")
      const note: Journal["note"] = (name, text) => (text === undefined ? journal.note(name) : refused())
      const watched = { ...journal, note, replaceNote: refused, purge: refused, revise: refused }
      expect(yield* Effect.provideService(call(layer), Journal, watched)).toBe(30 * 24 * hour + hour)
    }))

  // A child run is deleted only together with its parent.
  test("`Durable.work` deletes finished runs once their retention period ends", () =>
    Effect.gen(function* () {
      const child = Durable.layer(recordingTask([]), { keep: { done: "1 hour" } })
      const layer = Layer.provide(Durable.layer(parent, { keep: { done: "5 hours" } }), child)
      yield* Effect.provide(Durable.start(Parent, 1), Durable.client(Parent))
      yield* tasks(Durable.start(Task, 2))
      expect(yield* call(layer)).toBe(2 * hour)
      expect(yield* callAt(2 * hour, layer)).toBe(6 * hour)
      expect(yield* tasks(Durable.counts(Task))).toEqual({ done: 1 })
      expect(yield* callAt(6 * hour, layer)).toBeUndefined()
      expect(yield* (yield* Journal).list({}, undefined, 10)).toEqual([])
    }))

  // The history is trimmed to the `keep.visits` limit.
  test("each `Durable.work` call trims the run history that the previous call wrote", () =>
    Effect.gen(function* () {
      class Count extends Workflow.durable("Count", { timeout: Infinity })
        .state("Add", Schema.Number, ["Add", "Done"])
        .exit("Done", Schema.Void)
        .start("Add") {}
      const counting = Count.implement({
        Add: ({ payload, to }) => (payload < 20 ? to.Add(payload + 1) : to.Done.after(hour))
      })
      const layer = Durable.layer(counting, { keep: { visits: 3 } })
      const counts = yield* Layer.build(Durable.client(Count))
      const history = Effect.provide(
        Durable.history(Count, yield* Effect.provide(Durable.start(Count, 0), counts)),
        counts
      )
      expect(yield* call(layer)).toBe(10 * second)
      expect(yield* history).toHaveLength(22)
      expect(yield* callAt(10 * second, layer)).toBe(hour)
      expect(yield* history).toHaveLength(3)
    }))

  test("`Durable.work` keeps deleting expired runs and old history while it is executing a step that never ends", () =>
    Effect.gen(function* () {
      class Count extends Workflow.durable("Count", { timeout: Infinity })
        .state("Add", Schema.Number, ["Add", "Done"])
        .exit("Done", Schema.Void)
        .start("Add") {}
      const begun = Latch.makeUnsafe()
      const counting = Count.implement({
        *Add({ payload, to }) {
          if (payload === 20) yield* Effect.andThen(begun.open, Effect.never)
          return payload < 20 ? to.Add(payload + 1) : to.Done()
        }
      })
      const layer = Durable.layer(counting, { keep: { visits: 3, done: "1 hour" }, shutdownTimeout: 0 })
      const counts = Effect.provide(yield* Layer.build(Durable.client(Count)))
      yield* counts(Durable.start(Count, 21))
      yield* call(layer)
      yield* TestClock.setTime(2 * hour)
      const id = yield* counts(Durable.start(Count, 0))
      const calling = yield* Effect.forkChild(call(layer))
      yield* begun.await
      yield* counts(Durable.start(Count, 21))
      yield* TestClock.adjust("2 minutes")
      expect(yield* counts(Durable.history(Count, id))).toHaveLength(3)
      expect(yield* counts(Durable.counts(Count))).toEqual({ running: 1, done: 1 })
      yield* TestClock.adjust("2 hours")
      expect(yield* counts(Durable.counts(Count))).toEqual({ running: 1 })
      yield* Fiber.interrupt(calling)
    }))

  test("`Durable.work` does not save a blocked run again if the run is still blocked for the same reason", () =>
    Effect.gen(function* () {
      const journal = yield* Journal
      const taking = (payload: Schema.Codec<number>) =>
        Workflow.durable("Task", { timeout: Infinity })
          .state("Do", payload, ["Done"])
          .exit("Done", Schema.Void)
          .start("Do")
      const above = (least: number) => {
        const definition = taking(Schema.Number.check(Schema.isGreaterThan(least)))
        const workflow = definition.implement({ Do: ({ to }) => to.Done() })
        return Effect.provide(call(Durable.layer(workflow, forEver)), Logger.layer([]))
      }
      const run = tasks(Durable.get(Task, yield* tasks(Durable.start(Task, 1))))
      const writes: Array<unknown> = []
      const revise: Journal["revise"] = (...given) =>
        Effect.tap(journal.revise(...given), () => Effect.sync(() => writes.push(given)))
      for (const least of [5, 7]) {
        yield* above(least)
        const blocked = yield* run
        expect(blocked).toMatchObject({ status: "blocked", reason: expect.stringContaining(`than ${least}`) })
        yield* TestClock.adjust("1 minute")
        expect(yield* Effect.provideService(above(least), Journal, { ...journal, revise })).toBeUndefined()
        expect(writes).toEqual([])
        expect(yield* run).toEqual(blocked)
      }
      yield* above(0)
      expect(yield* run).toMatchObject({ status: "done" })
    }))

  test("only the first call after a deploy warns about runs of a version that it cannot continue", () =>
    Effect.gen(function* () {
      class Next extends Workflow.durable("Task", { version: 2, timeout: Infinity })
        .state("Do", Schema.Number, ["Done"])
        .exit("Done")
        .start("Do") {}
      const layer = Durable.layer(Next.implement({ Do: ({ to }) => to.Done() }))
      yield* tasks(Durable.start(Task, 1))
      for (const expected of [[expect.stringContaining("1 run of version 1")], []]) {
        const warnings: Array<string> = []
        const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
        yield* Effect.provide(call(layer), Logger.layer([logger]))
        expect(warnings).toEqual(expected)
      }
    }))

  // `maxRecoveries` is 0, so the run would be blocked if the interruption counted as a crash.
  test("`Durable.work` interrupts an unfinished step once 90% of the time in the `timeout` option has passed", () =>
    Effect.gen(function* () {
      const begun = Latch.makeUnsafe()
      const endless = Task.implement({ Do: ({ to }) => Effect.as(Effect.andThen(begun.open, Effect.never), to.Done()) })
      const warnings: Array<string> = []
      const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
      const layer = Durable.layer(endless, { maxRecoveries: 0, shutdownTimeout: 1 })
      yield* tasks(Durable.start(Task, 1, { id: "t-1" }))
      for (const end of [9 * second, 18 * second]) {
        yield* begun.close
        const calling = yield* Effect.forkChild(Effect.provide(call(layer, "10 seconds"), Logger.layer([logger])))
        yield* begun.await
        yield* TestClock.adjust("9 seconds")
        expect(yield* Fiber.join(calling)).toBe(end)
      }
      const warning = expect.stringContaining("State 'Do' of run 't-1' in workflow 'Task' did not end within")
      expect(warnings).toEqual([warning, warning])
    }))

  test("once half of its `timeout` option has passed, `Durable.work` lets a running step finish but starts no new step", () =>
    Effect.gen(function* () {
      const begun = Latch.makeUnsafe()
      const slow = Task.implement({
        Do: ({ to }) => Effect.as(Effect.andThen(begun.open, Effect.sleep("6 seconds")), to.Done())
      })
      for (const n of [1, 2]) yield* tasks(Durable.start(Task, n))
      const calling = yield* Effect.forkChild(call(Durable.layer(slow, { concurrency: 1 }), "10 seconds"))
      yield* begun.await
      yield* TestClock.adjust("6 seconds")
      expect(yield* Fiber.join(calling)).toBe(0)
      expect(yield* tasks(Durable.counts(Task))).toEqual({ done: 1, running: 1 })
    }))

  test("`Durable.work` leaves a step's retry for a later call if the retry delay exceeds half of the `timeout` option", () =>
    Effect.gen(function* () {
      const attempts: Array<number> = []
      const failing = Task.implement({
        Do: Task.task("Do", ({ to }) =>
          Effect.flatMap(Clock.currentTimeMillis, (now) =>
            Effect.as(Effect.fail(`attempt ${attempts.push(now)}`), to.Done())
          )
        ).retry({ schedule: Schedule.spaced("3 seconds"), times: 2 })
      })
      const id = yield* tasks(Durable.start(Task, 1))
      const at = (time: number) => Effect.andThen(TestClock.setTime(time), call(Durable.layer(failing), "4 seconds"))
      expect([yield* at(0), yield* at(3000), yield* at(6000)]).toEqual([3000, 6000, undefined])
      expect(attempts).toEqual([0, 3000, 6000])
      expect(yield* tasks(Durable.get(Task, id))).toMatchObject({
        status: "blocked",
        reason: expect.stringContaining("attempt 3")
      })
    }))

  test("`Durable.work` returns instead of waiting for a step's retry, even if a circuit breaker wraps the step", () =>
    Effect.gen(function* () {
      let attempts = 0
      const guarded = Task.implement({
        Do: Task.task("Do", ({ to }) => (++attempts === 1 ? Effect.fail("busy") : Effect.succeed(to.Done())))
          .retry({ schedule: Schedule.spaced("1 hour") })
          .guard(Guard.circuitBreaker({ key: () => "partner" }))
          .catch(({ to }) => to.Done())
      })
      const layer = Layer.provide(Durable.layer(guarded, forEver), breaker)
      yield* tasks(Durable.start(Task, 1))
      expect([yield* call(layer), yield* callAt(minute, layer), attempts]).toEqual([hour, hour, 1])
      expect([yield* callAt(hour, layer), attempts]).toEqual([undefined, 2])
    }))

  const scheduled = (
    workflow: Workflow.Workflow<typeof Task, string, never>,
    options: Pick<JobOptions<typeof Task, number, number>, "overlap" | "missed" | "backoff" | "trip">
  ) => {
    const input = ({ time }: { readonly time: DateTime.DateTime }) => DateTime.toEpochMillis(time) / minute
    class Jobs extends Scheduler.define("Jobs", {
      task: Scheduler.job(Task, { every: "10 minutes", input, missed: "last", overlap: "skip", ...options })
    }) {}
    return Layer.provide(Jobs.layer(), Durable.layer(workflow, forEver))
  }

  /**
   * Calls `Durable.work` at each wake-up time that it returns, up to minute `last`. Returns the minutes of the calls.
   */
  const followWakeUps = <A, E>(layer: Layer.Layer<A, E, Journal>, last: number) =>
    Effect.gen(function* () {
      const calls: Array<number> = []
      for (let next: number | undefined = 0; next !== undefined && next <= last * minute && calls.length < 20;) {
        calls.push(next / minute)
        next = yield* callAt(next, layer)
      }
      return calls
    })

  test("a scheduled job starts at most one run per scheduled time, even if `Durable.work` is called concurrently or late", () =>
    Effect.gen(function* () {
      const seen: Array<number> = []
      const layer = scheduled(recordingTask(seen, minute), {})
      expect(yield* followWakeUps(layer, 11)).toEqual([0, 10, 11])
      yield* TestClock.setTime(20 * minute)
      yield* Effect.all([call(layer), call(layer), call(layer)], { concurrency: 3 })
      expect(seen).toEqual([10, 20])
      expect(yield* callAt(55 * minute, layer)).toBe(56 * minute)
      expect(seen).toEqual([10, 20, 50])
    }))

  // The unfinished run was started by an earlier `Durable.work` call.
  for (const [overlap, ticks, calls] of [
    ["skip", [10, 40], [0, 10, 20, 30, 35, 40, 50, 60]],
    ["queue", [10, 20, 30], [0, 10, 20, 30, 35, 40, 50, 60]],
    ["cancel", [10, 20, 30, 40, 50, 60], [0, 10, 20, 30, 40, 50, 60]]
  ] as const)
    test(`a scheduler job handles overlapping runs by skipping or queueing the new one, or cancelling the old one (\`overlap\` option: '${overlap}')`, () =>
      Effect.gen(function* () {
        const seen: Array<number> = []
        expect(yield* followWakeUps(scheduled(recordingTask(seen, 25 * minute), { overlap }), 60)).toEqual(calls)
        expect(seen).toEqual(ticks)
      }))

  for (const [missed, ticks] of [
    ["all", [10, 20, 30]],
    ["last", [30]],
    ["none", []]
  ] as const)
    test(`a scheduler job starts all, the last or none of the runs that were due between \`Durable.work\` calls (\`missed\` option: '${missed}')`, () =>
      Effect.gen(function* () {
        const seen: Array<number> = []
        const layer = scheduled(recordingTask(seen), { missed, overlap: "queue" })
        yield* call(layer)
        expect(yield* callAt(35 * minute, layer)).toBe(40 * minute)
        expect(seen).toEqual(ticks)
      }))

  test("a scheduler job starts a run on time while `Durable.work` is busy with a long step of another run", () =>
    Effect.gen(function* () {
      const [begun, ticked] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
      const waiting = Task.implement({
        Do: ({ payload, to }) =>
          Effect.as(payload === 0 ? Effect.andThen(begun.open, ticked.await) : ticked.open, to.Done())
      })
      yield* tasks(Durable.start(Task, 0))
      const calling = yield* Effect.forkChild(call(scheduled(waiting, {})))
      yield* begun.await
      yield* TestClock.adjust("10 minutes")
      expect(yield* Fiber.join(calling)).toBe(20 * minute)
      expect(yield* tasks(Durable.counts(Task))).toEqual({ done: 2 })
    }))

  // The `backoff` option sets the delay, and the `trip` option sets the number of failures.
  test("a scheduler job postpones its next run after a failure, and stops after too many failures", () =>
    Effect.gen(function* () {
      const seen: Array<number> = []
      const failing = Task.implement({
        Do: ({ payload, to }) => Effect.as(Effect.fail(`run ${seen.push(payload)}`), to.Done())
      })
      const layer = scheduled(failing, { backoff: Schedule.spaced("15 minutes"), trip: 2 })
      expect(yield* Effect.provide(followWakeUps(layer, 50), Logger.layer([]))).toEqual([0, 10, 20, 25])
      expect(seen).toEqual([10, 20])
    }))

  /** Sets up a job that trips on its first failure, and an operator's client that executes no runs. */
  const steered = (step: (payload: number) => Effect.Effect<unknown, string>) => {
    const input = ({ time }: { readonly time: DateTime.DateTime }) => DateTime.toEpochMillis(time) / minute
    class Jobs extends Scheduler.define("Jobs", {
      task: Scheduler.job(Task, { every: "10 minutes", input, trip: 1, missed: "all", overlap: "queue" })
    }) {}
    const task = Task.implement({ Do: ({ payload, to }) => Effect.as(step(payload), to.Done()) })
    const layer = Layer.provide(Jobs.layer(), Durable.layer(task, forEver))
    const operator = Effect.provide(Layer.provide(Jobs.layer(), Durable.client(Task)))
    return { Jobs, layer, operator }
  }

  // A failure stops the job, and later an operator pauses it.
  test("a scheduler job skips the runs that were due while the job was stopped or paused", () =>
    Effect.gen(function* () {
      const seen: Array<number> = []
      const { Jobs, layer, operator } = steered((payload) =>
        seen.push(payload) === 1 ? Effect.fail("broken") : Effect.void
      )
      expect(yield* Effect.provide(followWakeUps(layer, 50), Logger.layer([]))).toEqual([0, 10])
      yield* TestClock.setTime(55 * minute)
      yield* operator(Jobs.reset("task"))
      expect([yield* call(layer), yield* callAt(60 * minute, layer)]).toEqual([60 * minute, 70 * minute])
      yield* operator(Jobs.pause("task"))
      expect(yield* call(layer)).toBeUndefined()
      yield* TestClock.setTime(95 * minute)
      yield* operator(Jobs.trigger("task"))
      expect(yield* call(layer)).toBeUndefined()
      yield* TestClock.setTime(125 * minute)
      yield* operator(Jobs.resume("task"))
      expect([yield* call(layer), yield* callAt(130 * minute, layer)]).toEqual([130 * minute, 140 * minute])
      expect(seen).toEqual([10, 60, 95, 130])
    }))

  test("`Durable.work` starts the runs that a process which has exited has triggered", () =>
    Effect.gen(function* () {
      const seen: Array<number> = []
      const { Jobs, layer, operator } = steered((payload) => Effect.sync(() => seen.push(payload)))
      yield* operator(Effect.forEach([-1, -2, -3], (input) => Jobs.trigger("task", { input })))
      yield* call(layer)
      expect(seen).toEqual([-1, -2, -3])
    }))

  // The call is busy with a long step of an unrelated run.
  test("a paused scheduler job starts its next run on time if it is resumed during a `Durable.work` call", () =>
    Effect.gen(function* () {
      const [begun, ticked] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
      const { Jobs, layer, operator } = steered((payload) =>
        payload === 0 ? Effect.andThen(begun.open, ticked.await) : ticked.open
      )
      yield* operator(Jobs.pause("task"))
      yield* tasks(Durable.start(Task, 0))
      const calling = yield* Effect.forkChild(call(layer))
      yield* begun.await
      yield* operator(Jobs.resume("task"))
      yield* TestClock.adjust("10 minutes")
      expect(yield* Fiber.join(calling)).toBe(20 * minute)
    }))
})

local.describe("misuse and the Promise API", () => {
  const defectMessage = <A, E>(calling: Effect.Effect<A, E, Journal>) =>
    Effect.map(Effect.exit(Effect.provide(calling, MemoryJournal.layer)), (exit) => String(defectsOf(exit)))

  // The mistakes are a Layer without durable workers, a `timeout` of zero, a job that is triggered while the Layer is
  // built, and a call inside a run.
  it.effect(
    "`Durable.work` explains the mistake when given an unsuitable Layer or timeout, or when called inside a run",
    () =>
      Effect.gen(function* () {
        const layer = Durable.layer(recordingTask([]))
        expect(yield* defectMessage(call(Durable.client(Task)))).toContain("its Layer executes no runs")
        expect(yield* defectMessage(call(layer, 0))).toContain("`timeout` must be")

        class Chore extends Workflow.define("Chore").state("Do", Schema.Number, ["Done"]).exit("Done").start("Do") {}
        class Chores extends Scheduler.define("Chores", {
          task: Scheduler.job(Chore, { every: "1 hour", input: 1 })
        }) {}
        class Jobs extends Scheduler.define("Jobs", { task: Scheduler.job(Task, { every: "1 hour", input: 1 }) }) {}
        const inMemory = Layer.provide(Chores.layer(), Workflow.layer(Chore.implement({ Do: ({ to }) => to.Done() })))
        expect(yield* defectMessage(call(inMemory))).toContain(
          "job 'task' of scheduler 'Chores' has its runs in memory"
        )
        const triggering = Layer.effectDiscard(Jobs.trigger("task")).pipe(
          Layer.provide(Jobs.layer()),
          Layer.provide(layer)
        )
        expect(yield* defectMessage(call(triggering))).toContain("its operations are not available")

        const nested = Task.implement({ Do: ({ to }) => Effect.as(Effect.orDie(call(layer)), to.Done()) })
        const running = Durable.start(Task, 1).pipe(
          Effect.flatMap((id) => Durable.wait(Task, id, { unlessBlocked: true })),
          Effect.orDie,
          Effect.provide(Durable.layer(nested))
        )
        expect(yield* defectMessage(running)).toContain("within a run of workflow 'Task'")
      })
  )

  it("the Promise version of `work` executes due runs and returns the next wake-up `Date`", async () => {
    const journal = MemoryJournal.layer
    const seen: Array<number> = []
    const task = Task.implement({
      Do: Task.task("Do", async ({ payload, to }) => {
        seen.push(payload)
        return to.Done.after("1 hour")
      }).catch(({ to }) => to.Done())
    })
    const options = { journal, provide: [Durable.layer(task)], timeout: "1 minute" } as const
    await using parents = await open.client(Parent, { journal })
    expect(await work(parent, options)).toBeUndefined()
    const before = Date.now()
    await parents.start(7)
    const next = await work(parent, options)
    expect(seen).toEqual([7])
    expect(next).toBeInstanceOf(Date)
    expect(next!.getTime()).toBeGreaterThanOrEqual(before + hour)
  })
})
