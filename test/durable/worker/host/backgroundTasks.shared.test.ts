/** A task that should last as long as its Layer survives a defect in user code: it logs, backs off and continues. */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Effect, Exit, Fiber, Latch, Layer, Schedule, Schema, type Scope, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Observer from "sluice/observer"
import * as Scheduler from "sluice/scheduler"
import { BackgroundTask } from "../../../../src/core/base/BackgroundTask.ts"
import { interruptAsClosed } from "../../../../src/core/base/selfInterruption.ts"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Change } from "../../../../src/durable/journal/Journal.ts"
import { abruptly, boot, play } from "../../../support/business.ts"
import { sleepyClock } from "../../../support/clock.ts"
import { Fault, interruptingInstead, type Moment, recordProblems } from "../../../support/faults.ts"
import { local, shareOf } from "../../../support/shares.ts"

class Job extends Workflow.durable("Job", { timeout: Infinity })
  .event("Progress", Schema.String, { keep: true })
  .state("Work", Schema.Literals(["now", "later", "loop", "slow"]), ["Work", "Done"])
  .exit("Done")
  .start("Work") {}

const job = Job.implement({
  Work: Job.task("Work", function* ({ emit, payload, to }) {
    if (payload === "now") return to.Done()
    if (payload !== "slow") return to.Work.after("10 seconds", payload === "loop" ? "loop" : "now")
    yield* emit.Progress("half")
    return yield* Effect.never
  })
})

class Jobs extends Scheduler.define("Jobs", { tick: Scheduler.job(Job, { every: "20 seconds", input: "now" }) }) {}

const worker = Durable.layer(job, { ...abruptly, keep: { visits: 3 } })
const scheduled = Layer.provide(Jobs.layer(), worker)
const start = (input: "now" | "later" | "loop" | "slow") => Durable.start(Job, input, { id: "j" })
const hasStatus = (status: string) => Effect.map(Durable.get(Job, "j"), (run) => run.status === status)
const doneCount = Effect.map(Durable.counts(Job), ({ done = 0 }) => done)

interface Task {
  readonly method: keyof Durable.Journal
  readonly moments?: ReadonlyArray<Moment>
  readonly applies?: (seen: never) => boolean
  readonly live?: Layer.Layer<never, never, Durable.Journal>
  /** Whether the fault is already there when the process starts. */
  readonly atStartup?: true
  readonly act?: Effect.Effect<unknown, unknown, Job | Scope.Scope>
  readonly hasContinued: Effect.Effect<boolean, unknown, Job>
}

const timer = { act: start("later"), hasContinued: hasStatus("done") }
const schedule = { live: scheduled, hasContinued: Effect.map(doneCount, (done) => done >= 5) }
const nthCallOn = (n: number) => {
  let calls = 0
  return () => ++calls >= n
}

const tasks: Readonly<Record<string, () => Task>> = {
  "registering a worker": () => ({ ...timer, method: "own", atStartup: true }),
  "storing a definition": () => ({ ...timer, method: "note", atStartup: true }),
  "checking the open runs": () => ({ ...timer, method: "list", atStartup: true }),
  "polling for due runs": () => ({ ...timer, method: "take" }),
  "finding the next timer": () => ({ ...timer, method: "nextDue" }),
  "watching other deploys": () => {
    let calls = 0
    // This task does not run under a clock that Sluice recognizes as a test clock.
    const clock = Layer.effect(
      Clock.Clock,
      Effect.map(sleepyClock, ({ clock }) => clock)
    )
    const callsLater = Effect.suspend(() =>
      Effect.zipWith(Effect.succeed(calls), Effect.sleep("2 minutes"), (before) => calls > before)
    )
    return { method: "note", live: Layer.provide(worker, clock), applies: () => ++calls > 0, hasContinued: callsLater }
  },
  "a run whose transition was stored": () => ({
    ...timer,
    method: "commit",
    moments: ["after"]
  }),
  "a run that was just claimed": () => ({
    ...timer,
    method: "take",
    moments: ["after"],
    applies: ({ length }) => length > 0
  }),
  "a run whose writes fail": () => ({
    method: "commit",
    moments: ["call", "before"],
    act: start("later"),
    hasContinued: hasStatus("blocked")
  }),
  "reading commands": () => ({
    method: "messagesSince",
    act: Effect.andThen(start("slow"), Effect.delay(Durable.cancel(Job, "j"), "5 seconds")),
    hasContinued: hasStatus("cancelled")
  }),
  "storing events": () => ({
    method: "commit",
    moments: ["call", "before"],
    applies: ({ cells }: Change) => cells !== undefined,
    act: start("slow"),
    hasContinued: Effect.map(Durable.get(Job, "j"), ({ events }) => events.Progress === "half")
  }),
  trimming: () => ({
    method: "trim",
    act: start("loop"),
    hasContinued: Effect.map(Durable.history(Job, "j"), ({ length }) => length < 7)
  }),
  retention: () => ({
    method: "expired",
    live: Durable.layer(job, { keep: { done: "1 milli" } }),
    atStartup: true,
    act: start("now"),
    hasContinued: Effect.map(Effect.delay(doneCount, "1 hour"), (done) => done === 0)
  }),
  "updating the gauges": () => {
    let calls = 0
    return {
      method: "backlog",
      live: Layer.provide(Durable.metrics(Job, { every: "1 second" }), worker),
      applies: () => ++calls > 0,
      hasContinued: Effect.sync(() => calls > 100)
    }
  },
  "reading a job's state": () => ({ ...schedule, method: "note" }),
  // The first write is made when the scheduler starts.
  "queueing a tick": () => ({ ...schedule, method: "replaceNote" }),
  "starting a tick": () => ({ ...schedule, method: "replaceNote", applies: nthCallOn(3) }),
  "marking a tick's run as stored": () => ({ ...schedule, method: "replaceNote", applies: nthCallOn(4) }),
  "recording a tick's end": () => ({ ...schedule, method: "replaceNote", applies: nthCallOn(5) }),
  "a run that a tick has just created": () => ({
    method: "create",
    live: scheduled,
    hasContinued: Effect.map(Durable.counts(Job), ({ done = 0, running }) => done >= 5 && running === undefined)
  })
}

const spans = [
  ["once", 1],
  ["for a minute", Infinity]
] as const

const cases = Object.entries(tasks).flatMap(([name, makeTask]) =>
  (makeTask().moments ?? (["call", "before", "after"] as const)).flatMap((moment) =>
    (moment === "call" ? ["throws"] : ["throws", "interrupts itself"]).flatMap((fails) =>
      spans.map(([span, times]) => ({ name, makeTask, moment, span, times, fails }))
    )
  )
)

describe("a wrapper around the journal", () => {
  it.live.each(shareOf(cases))("$name goes on if it $fails $span ($moment)", ({ fails, makeTask, moment, times }) =>
    play(function* ({ memory }) {
      const { act = Effect.void, applies, atStartup, hasContinued, live = worker, method } = makeTask()
      const [fault, log] = [new Fault(), recordProblems()]
      const throwing = fault.wrap(make(memory), method, moment, applies)
      const journal = fails === "throws" ? throwing : interruptingInstead(throwing, method)
      if (atStartup) fault.left = times
      yield* boot(Layer.provide(live, [Layer.succeed(Durable.Journal, journal), log.layer]))
      yield* Effect.sleep("1 second")
      if (!atStartup) fault.left = times
      yield* Effect.provide(act, Durable.client(Job))
      yield* Effect.sleep("1 minute")
      fault.left = 0
      yield* Effect.sleep("2 minutes")
      expect(yield* Effect.provide(hasContinued, Durable.client(Job))).toBe(true)
      expect(log.lines.join()).toContain(fails === "throws" ? "planted" : "interrupted itself")
      expect(log.lines.length).toBeLessThan(6)
      expect(fault.thrown).toBeLessThan(80)
    })
  )

  local.it.live("a client still follows a run if `stamps` throws, and logs that once", () =>
    play(function* ({ memory }) {
      const [fault, log] = [Object.assign(new Fault(), { left: Infinity }), recordProblems()]
      const journal = fault.wrap({ ...make(memory), stamps: () => Effect.never }, "stamps", "call")
      yield* boot(worker)
      const following = Effect.andThen(start("later"), Stream.runCount(Durable.follow(Job, "j")))
      const client = Layer.provide(Durable.client(Job), Layer.succeed(Durable.Journal, journal))
      expect(yield* Effect.provide(following, [client, log.layer])).toBe(3)
      expect(log.lines).toEqual([expect.stringMatching(/could not watch runs.*planted/)])
    })
  )

  local.it.live.each(["own", "note", "take"] as const)("the caller of `Durable.work` gets a defect in `%s`", (method) =>
    play(function* ({ memory }) {
      const journal = Object.assign(new Fault(), { left: 1 }).wrap(make(memory), method, "before")
      const exit = yield* Effect.exit(Effect.provideService(Durable.work(worker), Durable.Journal, journal))
      expect(Exit.hasDies(exit)).toBe(true)
    })
  )

  local.it.live.each(["commit", "replaceNote"] as const)("a shutdown does not wait for `%s` to recover", (method) =>
    play(function* ({ memory }) {
      const fault = new Fault()
      const journal = fault.wrap(make(memory), method, "before", nthCallOn(method === "commit" ? 1 : 5))
      const live = Layer.provide(Jobs.layer(), Durable.layer(job))
      const shutDown = yield* boot(Layer.provide(live, Layer.succeed(Durable.Journal, journal)))
      fault.left = Infinity
      yield* Effect.sleep("1 minute")
      expect(fault.thrown).toBeGreaterThan(1)
      yield* Effect.timeout(Fiber.join(yield* Effect.forkChild(shutDown)), 10)
    })
  )
})

local.describe.each(spans)("a logger that throws %s", (_, times) => {
  const withBrokenLog = <A, R>(live: Layer.Layer<A, never, R>) =>
    Effect.gen(function* () {
      const fault = Object.assign(new Fault(), { left: times })
      yield* boot(Layer.provide(live, recordProblems(fault).layer))
      yield* Effect.sleep("61 seconds")
      fault.left = 0
      yield* Effect.sleep("1 minute")
      expect(fault.thrown).toBeGreaterThan(0)
    })

  it.live("does not stop an observer that throws too", () =>
    play(function* () {
      const runs = new Set<string>()
      const observer = Observer.layer(({ runId }) => {
        runs.add(runId)
        throw new Error("the observer is broken")
      })
      yield* withBrokenLog(Layer.provide(scheduled, observer))
      expect(runs.size).toBe(6)
    })
  )

  it.live("does not stop a job whose `input` and `backoff` throw too", () =>
    play(function* () {
      let ticks = 0
      const input = (): "now" => {
        throw new Error(`tick ${++ticks} has no input`)
      }
      const backoff = Schedule.tap(Schedule.forever, () => Effect.die("no delay"))
      class Broken extends Scheduler.define("Broken", {
        tick: Scheduler.job(Job, { every: "20 seconds", input, backoff, missed: "last", overlap: "skip" })
      }) {}
      yield* withBrokenLog(Layer.provide(Broken.layer(), worker))
      expect(ticks).toBe(6)
    })
  )

  it.live("does not stop a worker whose journal throws too", () =>
    play(function* ({ memory }) {
      const journal = Object.assign(new Fault(), { left: 3 }).wrap(make(memory), "take", "before")
      yield* Effect.provide(start("later"), Durable.client(Job))
      yield* withBrokenLog(Layer.provide(worker, Layer.succeed(Durable.Journal, journal)))
      expect(yield* Effect.provide(doneCount, Durable.client(Job))).toBe(1)
    })
  )
})

local.describe("a real shutdown ends a task immediately, and logs nothing", () => {
  const task = new BackgroundTask("work")
  it.live.each([
    ["its fiber is interrupted", task.run(Effect.never)],
    [
      "it is interrupted within an uninterruptible region",
      Effect.uninterruptible(task.run(Effect.interruptible(Effect.never)))
    ],
    ["its owner has stopped", new BackgroundTask("work", Latch.makeUnsafe(true)).run(Effect.interrupt)],
    ["its journal has closed", task.run(interruptAsClosed)]
  ] as const)("if %s", ([, work]) =>
    play(function* () {
      const log = recordProblems()
      const fiber = yield* Effect.forkDetach(Effect.provide(work, log.layer))
      yield* Effect.sleep("1 second")
      fiber.interruptUnsafe()
      expect(Exit.hasInterrupts(yield* Effect.timeout(Fiber.await(fiber), 1))).toBe(true)
      expect(log.lines).toEqual([])
    })
  )
})
