/**
 * Pins how timers sleep. A wait's deadline has one sleep, which the wait's own signals start again. The state's other
 * timers share a second sleep, which `.on` signals start again. Sleeps that end at the same instant end in the order in
 * which they began, and users' tests in virtual time rely on that order.
 */
import { setImmediate } from "node:timers/promises"
import { afterEach, describe, expect, it, vi } from "@effect/vitest"
import { Clock, Duration, Effect, Fiber, Schema, type Scope } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"

class Idle extends Workflow.define("Idle")
  .signals({ Own: {}, On: {}, OwnStop: {}, OnStop: {}, OwnFail: {}, OnFail: {} })
  .state("Waiting", Schema.Void, ["Stopped"])
  .state("Stopped", Schema.Void, ["Done"])
  .exit("Done")
  .start("Waiting") {}

type Context = Pick<Workflow.Context<typeof Idle, "Waiting">, "to">

let log: Array<string> = []

afterEach(() => {
  log = []
  vi.useRealTimers()
})

const expire =
  (timer: string) =>
  ({ to }: Context) => {
    log.push(timer)
    return to.Stopped()
  }

const wait = Idle.wait("Waiting", {
  Own: ({ stay }) => stay(),
  OwnStop: ({ to }) => to.Stopped(),
  OwnFail: () => Effect.fail("failed")
})
const task = Idle.task("Waiting", () => Effect.never)
const waitWithOn = wait.on({
  On: ({ stay }) => stay(),
  OnStop: ({ to }) => to.Stopped(),
  OnFail: () => Effect.fail("failed")
})
const withDeadline = (deadline: Duration.Input) =>
  wait
    .after(deadline, expire("deadline"))
    .on({ On: ({ stay }) => stay(), OnStop: ({ to }) => to.Stopped(), OnFail: () => Effect.fail("failed") })

const second = { name: "second" }

/** In each state, something is due after `soon`. Only an `.after` directly on the wait is its deadline. */
const statesDueAfter = (soon: Duration.Input) => ({
  "a wait": wait.after(soon, expire("deadline")),
  "a task with `.on`": task
    .on({ On: ({ stay }) => stay(), OnStop: ({ to }) => to.Stopped(), OnFail: () => Effect.fail("failed") })
    .after(soon, expire("timer")),
  "a wait with `.on` and only a timer": waitWithOn.after(soon, expire("timer")),
  "a wait with `.on`": withDeadline(soon),
  "a wait with `.on` and a later timer": withDeadline(soon).after("90 days", expire("timer"), second),
  "a wait with `.on` and an earlier timer": withDeadline("90 days").after(soon, expire("timer"), second),
  "a wait with `.on` and a timer at its deadline": withDeadline(soon).after(soon, expire("timer"), second)
})

type StateName = keyof ReturnType<typeof statesDueAfter>
type Signal = "Own" | "On" | "OwnStop" | "OnStop" | "OwnFail" | "OnFail"

const workflowOf = (name: StateName, soon: Duration.Input = "10 seconds") =>
  Idle.implement({ Waiting: statesDueAfter(soon)[name], Stopped: ({ to }) => Effect.as(Effect.never, to.Done()) })

const sleepCounts: ReadonlyArray<readonly [StateName, number]> = [
  ["a wait", 1],
  ["a task with `.on`", 1],
  ["a wait with `.on` and only a timer", 1],
  ["a wait with `.on`", 1],
  ["a wait with `.on` and a later timer", 2],
  ["a wait with `.on` and an earlier timer", 2],
  ["a wait with `.on` and a timer at its deadline", 2]
]

const handles = (name: StateName, signal: Signal): boolean =>
  name.includes(signal.startsWith("Own") ? "a wait" : "`.on`")

const letFibersRun = Effect.promise(async () => {
  for (let turn = 0; turn < 5; turn++) await setImmediate()
})

interface Time {
  readonly pass: (millis: number) => Effect.Effect<void>
  readonly countSleeps: () => number
}

type Scenario = (time: Time) => Effect.Effect<void, unknown, Scope.Scope>

const onTestClock = (scenario: Scenario) =>
  Effect.provide(
    TestClock.testClockWith((test) => {
      let sleepCount = 0
      const sleep: Clock.Clock["sleep"] = (duration) =>
        Effect.suspend(() => {
          sleepCount++
          return Effect.ensuring(
            test.sleep(duration),
            Effect.sync(() => sleepCount--)
          )
        })
      const time = { pass: test.adjust, countSleeps: () => sleepCount }
      return Effect.provideService(scenario(time), Clock.Clock, { ...test, sleep })
    }),
    TestClock.layer()
  )

const onFakeTimers = (scenario: Scenario) =>
  Effect.suspend(() => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] })
    const pass = (millis: number) =>
      letFibersRun.pipe(Effect.andThen(Effect.sync(() => vi.advanceTimersByTime(millis))), Effect.andThen(letFibersRun))
    return scenario({ pass, countSleeps: () => vi.getTimerCount() })
  })

describe.each([
  ["a test clock", onTestClock],
  ["Effect's own clock", onFakeTimers]
])("on %s", (_, runOnClock) => {
  // The numbers are plain sleeps. Sleep 0 begins before the run, sleep 1 after it, and one more after each signal.
  const orders: ReadonlyArray<readonly [StateName, ReadonlyArray<Signal>, string]> = [
    ["a wait", [], "0 deadline 1"],
    ["a wait", ["Own"], "0 1 deadline 2"],
    ["a task with `.on`", [], "0 timer 1"],
    ["a task with `.on`", ["On"], "0 1 timer 2"],
    ["a wait with `.on` and only a timer", ["Own"], "0 timer 1 2"],
    ["a wait with `.on` and only a timer", ["On", "Own"], "0 1 timer 2 3"],
    ["a wait with `.on`", [], "0 deadline 1"],
    ["a wait with `.on`", ["On"], "0 deadline 1 2"],
    ["a wait with `.on`", ["Own"], "0 1 deadline 2"],
    ["a wait with `.on`", ["Own", "On"], "0 1 deadline 2 3"],
    ["a wait with `.on`", ["On", "Own"], "0 1 2 deadline 3"],
    ["a wait with `.on` and a later timer", ["On"], "0 deadline 1 2"],
    ["a wait with `.on` and a later timer", ["Own", "On"], "0 1 deadline 2 3"],
    ["a wait with `.on` and an earlier timer", [], "0 timer 1"],
    ["a wait with `.on` and an earlier timer", ["Own"], "0 timer 1 2"],
    ["a wait with `.on` and an earlier timer", ["On"], "0 1 timer 2"],
    ["a wait with `.on` and an earlier timer", ["On", "Own"], "0 1 timer 2 3"],
    ["a wait with `.on` and a timer at its deadline", [], "0 timer 1"],
    ["a wait with `.on` and a timer at its deadline", ["Own"], "0 timer 1 2"],
    ["a wait with `.on` and a timer at its deadline", ["On"], "0 1 timer 2"],
    ["a wait with `.on` and a timer at its deadline", ["Own", "On"], "0 1 2 timer 3"]
  ]

  for (const [name, signals, order] of orders)
    it.live(`${name} that gets [${signals}] expires among other sleeps in the order ${order}`, () =>
      runOnClock(
        Effect.fnUntraced(function* ({ pass }) {
          let sleepCount = 0
          const sleepFor = (millis: number) => {
            const number = String(sleepCount++)
            const sleep = Effect.map(Effect.sleep(millis), () => log.push(number))
            return Effect.andThen(pass(0), Effect.forkScoped(sleep, { startImmediately: true }))
          }
          yield* sleepFor(10_000)
          const run = yield* workflowOf(name).fork()
          yield* sleepFor(10_000)
          for (const [index, signal] of signals.entries()) {
            yield* pass(1000)
            yield* run.signal(signal)
            yield* sleepFor(9000 - index * 1000)
          }
          yield* pass(10_000 - signals.length * 1000)
          expect(log.join(" ")).toBe(order)
        })
      )
    )

  for (const [name, sleepCount] of sleepCounts)
    it.live(`${name} leaves no sleep behind, however the state ends`, () =>
      runOnClock(
        Effect.fnUntraced(function* ({ countSleeps, pass }) {
          const signalEndings = (["OwnStop", "OnStop", "OwnFail", "OnFail"] as const).filter((it) => handles(name, it))
          for (const ending of [...signalEndings, "interruption", "expiry"] as const) {
            const run = yield* workflowOf(name).fork()
            for (const signal of ["Own", "On", "Own", "On"] as const)
              if (handles(name, signal)) yield* Effect.andThen(run.signal(signal), pass(1))
            expect(countSleeps(), `before ${ending}`).toBe(sleepCount)
            if (ending === "interruption") yield* run.interrupt
            else if (ending !== "expiry") yield* run.signal(ending)
            yield* pass(ending === "expiry" ? 10_000 : 0)
            expect(countSleeps(), `after ${ending}`).toBe(0)
          }
          expect(log).toHaveLength(1)
        })
      )
    )

  it.live("a wait with `.on` but no timer never sleeps", () =>
    runOnClock(
      Effect.fnUntraced(function* ({ countSleeps, pass }) {
        const run = yield* Idle.implement({ Waiting: waitWithOn, Stopped: ({ to }) => to.Done() }).fork()
        for (const signal of ["Own", "On"] as const) yield* Effect.andThen(run.signal(signal), pass(1))
        expect([yield* run.state, countSleeps()]).toEqual(["Waiting", 0])
      })
    )
  )
})

describe.each(sleepCounts)("%s", (name) => {
  const dayMillis = 86_400_000

  it.live("waits for longer than `setTimeout` can, and notices that the computer has slept", () =>
    onFakeTimers(
      Effect.fnUntraced(function* ({ pass }) {
        const run = yield* workflowOf(name, "30 days").fork()
        for (const [sleptDays, state] of [
          [0, "Waiting"],
          [29, "Waiting"],
          [1, "Stopped"]
        ] as const) {
          vi.setSystemTime(Date.now() + sleptDays * dayMillis)
          yield* pass(60_000)
          expect(yield* run.state).toBe(state)
        }
      })
    )
  )
})

it.live.each(["a wait", "a task with `.on`", "a wait with `.on`"] as const)(
  "%s sleeps on a simulation's clock, whose sleeps end immediately",
  (name) =>
    Effect.gen(function* () {
      let now = 0
      const nanos = () => BigInt(now) * 1_000_000n
      const simulated: Clock.Clock = {
        currentTimeMillisUnsafe: () => now,
        currentTimeMillis: Effect.sync(() => now),
        currentTimeNanosUnsafe: nanos,
        currentTimeNanos: Effect.sync(nanos),
        monotonicTimeNanosUnsafe: nanos,
        monotonicTimeNanos: Effect.sync(nanos),
        sleep: (duration) =>
          Effect.sync(() => {
            now += Duration.toMillis(duration)
          })
      }
      const idle = Idle.implement({ Waiting: statesDueAfter("1 hour")[name], Stopped: ({ to }) => to.Done() })
      const run = yield* Effect.provideService(idle.fork(), Clock.Clock, simulated)
      yield* Fiber.join(run.fiber)
      expect([now, log.length]).toEqual([3_600_000, 1])
    })
)
