/**
 * When the result of an attempt is discarded, for whatever reason, the steps that the attempt completed must be undone.
 */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Exit, Fiber, Schedule, Schema, type Scope } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join, Workflow } from "sluice"
import type { Handler } from "sluice/types"
import {
  Boom,
  causeOf,
  defectsOf,
  ended,
  errorOf,
  failAfter,
  settle,
  succeedAfter,
  valueOf
} from "../../../support/runs.ts"

class Job extends Workflow.define("Job")
  .signal("Go", Schema.Number)
  .state("Work", Schema.Void, ["Next", "Aside"])
  .state("Next", Schema.Unknown, ["Done"])
  .exit("Done", Schema.Unknown)
  .exit("Aside", Schema.Unknown)
  .start("Work") {}

/** A job that runs the handler `Work`, and then executes `end` in its last state. */
const job = <E, R>(
  Work: Handler<typeof Job, "Work", "Next" | "Aside", E, R>,
  end: Effect.Effect<void, Boom> = Effect.void
) => Job.implement({ Work, Next: ({ payload, to }) => Effect.as(end, to.Done(payload)) })

const later = new Boom({ id: "later" })

/** A split with a quick branch that has a compensation, and a slow branch that takes longer in the first attempt. */
const twice = (log: Array<string>) =>
  Job.split("Work", {
    quick: ({ attempt }) => Effect.sync(() => void log.push(`do ${attempt}`)).pipe(Effect.as(attempt)),
    slow: ({ attempt }) => succeedAfter(attempt === 1 ? 100 : 10, "slow")
  })
    .undo(
      { quick: ({ result }) => result !== undefined && Effect.sync(() => void log.push(`undo ${result}`)) },
      { grace: 0 }
    )
    .join(Join.all, ({ to }) => to.Next("joined"))

describe("compensating work inside a `.guard` wrapper", () => {
  // The timeout comes from a `.guard` wrapper or from `.timeout`.
  it.effect("a timed-out `split` compensates its completed branches before it is retried", () =>
    Effect.gen(function* () {
      const again = { times: 1 }
      const cutOff = failAfter(50, "cut off")
      const ways: ReadonlyArray<(log: Array<string>) => Effect.Effect<unknown, unknown>> = [
        (log) =>
          job(
            twice(log)
              .guard((effect) => Effect.timeout(effect, "50 millis"))
              .retry(again)
          ).run(),
        (log) =>
          job(
            twice(log)
              .guard((effect) => Effect.raceFirst(effect, cutOff))
              .retry(again)
          ).run(),
        (log) => job(twice(log).timeout("50 millis").retry(again)).run()
      ]
      for (const way of ways) {
        const log: Array<string> = []
        yield* valueOf(way(log))
        expect(log).toEqual(["do 1", "undo 1", "do 2"])
      }
    })
  )

  class Sub extends Workflow.define("Sub")
    .state("One", Schema.Void, ["Two"])
    .state("Two", Schema.Void, ["End"])
    .exit("End", Schema.Void)
    .failure(CompensationFailed)
    .start("One") {}

  const sub = Workflow.layer(
    Sub.implement({
      One: Sub.task("One", ({ to }) => to.Two()).undo(() => Effect.fail("no undo"), { retry: { times: 0 } }),
      Two: ({ to }) => Effect.as(Effect.never, to.End())
    })
  )

  // The parent fails with `CompensationFailed`, whether the timeout comes from `.guard` or from `.timeout`.
  it.effect("a parent's catch handler cannot hide the failed rollback of a timed-out child workflow", () =>
    Effect.gen(function* () {
      const call = Job.task(
        "Work",
        Workflow.call(Sub, () => undefined, { End: ({ to }) => to.Next("ended") })
      )
      const catching = [
        call.guard((effect) => Effect.timeout(effect, "50 millis")).catch(({ to }) => to.Aside("caught")),

        call.timeout("50 millis").catch(({ to }) => to.Aside("caught"))
      ]
      for (const Work of catching) {
        const exit = yield* settle(Effect.provide(job(Work).run(), sub))
        const failure = Exit.isFailure(exit) ? Cause.squash(exit.cause) : undefined
        expect(failure).toBeInstanceOf(CompensationFailed)
        expect((failure as CompensationFailed).failures).toMatchObject([{ workflow: "Sub", state: "One" }])
      }
    })
  )
})

describe("successful polls", () => {
  it.effect("a successful polling step is compensated if the run is interrupted during the step's finalizer", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const Work = Job.poll(
        "Work",
        function* ({ to }) {
          yield* Effect.addFinalizer(() => Effect.sleep("100 millis"))
          log.push("do 1")
          return to.Next(1)
        },
        { schedule: Schedule.spaced("1 second") }
      ).undo(({ result }) => result?._tag === "Next" && Effect.sync(() => void log.push(`undo ${result.payload}`)), {
        grace: 0
      })
      const fiber = yield* Effect.forkChild(job(Work).run())
      yield* TestClock.adjust("50 millis")
      const interrupting = yield* Effect.forkChild(Fiber.interrupt(fiber))
      yield* TestClock.adjust("1 second")
      ended(interrupting)
      expect(Exit.isFailure(ended(fiber))).toBe(true)
      expect(log).toEqual(["do 1", "undo 1"])
    })
  )

  it.effect("a polling state finishes without computing a polling delay if its first attempt succeeds", () =>
    Effect.gen(function* () {
      const steps = [Effect.die("stepped"), Effect.fail("stepped"), Effect.never]
      for (const step of steps) {
        const schedule = Schedule.tap(Schedule.spaced("1 second"), () => step)
        const Work = Job.poll("Work", ({ to }) => to.Next("answer"), { schedule })
        expect(yield* valueOf(job(Work).run())).toEqual({ _tag: "Done", payload: "answer" })
      }
    })
  )
})

describe("a step that recovers through a catch", () => {
  it.effect("the failed work is undone once, and a later rollback does not undo the catch's transition", () =>
    Effect.gen(function* () {
      const results: Array<unknown> = []
      const task = Job.task("Work", ({ to }) => Effect.as(failAfter(10, "no"), to.Next("work"))).undo(
        ({ result }) => void results.push(result)
      )
      const catching = [
        task.catch(({ to }) => to.Next("caught")),
        task.catchTag("Boom", ({ to }) => to.Next("caught")),
        task.catchTags({ Boom: ({ to }) => to.Next("caught") })
      ]
      for (const Work of catching) {
        expect(errorOf(yield* settle(job(Work, Effect.fail(later)).run()))).toEqual(later)
        expect(results.splice(0)).toEqual([undefined])
      }
    })
  )
})

describe("signals received by a failed attempt", () => {
  // A later signal is already queued, and must not overtake the first one.
  it.effect("a retried step receives the same signal that its failed attempt received", () =>
    Effect.gen(function* () {
      const wait = (log: Array<number>) =>
        Job.wait("Work", {
          Go: ({ attempt, signal, to }) => {
            log.push(signal)
            return attempt < 3 ? failAfter(10, "again") : Effect.succeed(to.Next(signal))
          }
        })
      const ways = [
        (log: Array<number>) => wait(log).retry({ times: 2 }),
        (log: Array<number>) =>
          wait(log)
            .guard((effect) => effect)
            .retry({ times: 2 }),
        (log: Array<number>) => wait(log).timeout("1 minute").retry({ times: 2 })
      ]
      for (const way of ways) {
        const log: Array<number> = []
        const handle = yield* job(way(log)).fork()
        yield* handle.signal("Go", 1)
        yield* handle.signal("Go", 2)
        yield* TestClock.adjust("1 hour")
        expect(ended(handle.fiber)).toEqual(Exit.succeed({ _tag: "Done", payload: 1 }))
        expect(log).toEqual([1, 1, 1])
      }
    })
  )

  it.effect("a signal is delivered again to the retry if the attempt that consumed it times out", () =>
    Effect.gen(function* () {
      const wait = Job.wait("Work", {
        Go: ({ attempt, signal, to }) => succeedAfter(attempt === 1 ? 100 : 10, to.Next(signal))
      })
      const ways: ReadonlyArray<Effect.Effect<Workflow.RunHandle<typeof Job, unknown>, never, Scope.Scope>> = [
        job(wait.timeout("50 millis").retry({ times: 1 })).fork(),
        job(wait.guard((effect) => Effect.timeout(effect, "50 millis")).retry({ times: 1 })).fork()
      ]
      for (const forked of ways) {
        const handle = yield* forked
        yield* handle.signal("Go", 1)
        yield* TestClock.adjust("1 hour")
        expect(ended(handle.fiber)).toEqual(Exit.succeed({ _tag: "Done", payload: 1 }))
      }
    })
  )
})

describe("interrupting a rollback", () => {
  it.effect(
    "a failed run that is interrupted during its rollback reports both the original error and the interruption",
    () =>
      Effect.gen(function* () {
        const ways: ReadonlyArray<readonly [Effect.Effect<never, Boom>, (cause: Cause.Cause<unknown>) => boolean]> = [
          [Effect.fail(new Boom({ id: "first" })), (cause) => Cause.squash(cause) instanceof Boom],
          [Effect.die("first"), (cause) => defectsOf(Exit.failCause(cause)).includes("first")]
        ]
        for (const [way, isKept] of ways) {
          const Work = Job.task("Work", ({ to }) => to.Next("x")).undo(() => Effect.sleep("1 second"))
          const handle = yield* job(Work, way).fork()
          yield* TestClock.adjust("500 millis")
          const interrupting = yield* Effect.forkChild(handle.interrupt)
          yield* TestClock.adjust("1 second")
          ended(interrupting)
          const cause = causeOf(ended(handle.fiber))
          expect(Cause.hasInterrupts(cause)).toBe(true)
          expect(cause.reasons.some((reason) => isKept(Cause.fromReasons([reason])))).toBe(true)
        }
      })
  )
})
