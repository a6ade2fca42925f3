/**
 * Tests that fibers and resources never outlive the run or step that created them, and that the caller's fiber is left
 * intact.
 */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Exit, Fiber, Latch, Schema, Scope } from "effect"
import { Workflow } from "sluice"
import { settle } from "../../../support/runs.ts"

class Stages extends Workflow.define("Stages")
  .state("First", Schema.Void, ["Second"])
  .state("Second", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .start("First") {}

describe("forked fibers at the end of a run", () => {
  it.effect("a fiber forked by a handler is stopped before the run returns, however the run ends", () =>
    Effect.gen(function* () {
      const endings: ReadonlyArray<Effect.Effect<void, string>> = [
        Effect.void,
        Effect.sleep(10),
        Effect.fail("no"),
        Effect.die("no"),
        Effect.interrupt
      ]
      for (const ending of endings) {
        const log: Array<string> = []
        const child = Effect.onExit(Effect.never, () => Effect.sync(() => void log.push("child ended")))
        const workflow = Stages.implement({
          First: ({ to }) => Effect.as(Effect.andThen(Effect.forkChild(child), Effect.sleep(1)), to.Second()),
          Second: ({ to }) => Effect.as(ending, to.Done())
        })
        yield* settle(Effect.onExit(workflow.run(), () => Effect.sync(() => void log.push("run ended"))))
        expect(log).toEqual(["child ended", "run ended"])
      }
    })
  )

  it.effect("a fiber that the caller forked before the run keeps running after the run ends", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const child = Effect.onExit(Effect.sleep("1 minute"), (exit) =>
        Effect.sync(() => void log.push(Exit.isSuccess(exit) ? "finished" : "stopped"))
      )
      const workflow = Stages.implement({
        First: ({ to }) => Effect.as(Effect.sleep(1), to.Second()),
        Second: ({ to }) => to.Done()
      })
      yield* settle(
        Effect.gen(function* () {
          yield* Effect.forkChild(child)
          yield* workflow.run()
          yield* Effect.sleep("2 minutes")
        })
      )
      expect(log).toEqual(["finished"])
    })
  )
})

describe("the fiber that executes a run", () => {
  class Count extends Workflow.define("Count")
    .state("Next", Schema.Int, ["Next", "Done"])
    .exit("Done", Schema.Int)
    .start("Next") {}

  class Nest extends Workflow.define("Nest")
    .state("Next", Schema.Int, ["Done"])
    .exit("Done", Schema.Int)
    .start("Next") {}

  /** Builds a workflow that runs itself recursively, as deep as its input says. The innermost run executes `last`. */
  const nesting = (last: Effect.Effect<unknown>) => {
    const run = (n: number): Effect.Effect<number> => Effect.map(workflow.run(n), ({ payload }) => payload)
    const workflow = Nest.implement({
      Next: ({ payload, to }) =>
        payload === 0 ? Effect.as(last, to.Done(0)) : Effect.map(run(payload - 1), (n) => to.Done(n + 1))
    })
    return run
  }

  it("`Effect.runSync` can complete very long runs and deeply nested runs", () => {
    const workflow = Count.implement({
      Next: ({ payload, to }) => Effect.sync(() => (payload < 20_000 ? to.Next(payload + 1) : to.Done(payload)))
    })
    expect(Effect.runSync(workflow.run(0))).toEqual({ _tag: "Done", payload: 20_000 })
    expect(Effect.runSync(nesting(Effect.yieldNow)(5_000))).toBe(5_000)
  })

  it.live("5,000 nested runs can start, finish and be interrupted without overflowing the stack", () =>
    Effect.gen(function* () {
      expect(yield* nesting(Effect.yieldNow)(5_000)).toBe(5_000)
      const arrived = yield* Latch.make()
      const fiber = yield* Effect.forkChild(nesting(Effect.andThen(arrived.open, Effect.never))(5_000))
      yield* arrived.await
      yield* Fiber.interrupt(fiber)
      const exit = yield* Fiber.await(fiber)
      expect(Exit.isFailure(exit) && [...Cause.interruptors(exit.cause)]).toEqual([yield* Effect.fiberId])
    })
  )

  // The first handler does not use `Effect.interruptible`, so it finishes despite the timeout.
  it.effect("a handler can use `Effect.interruptible` to allow interruption inside an uninterruptible run", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const sleep = (state: string) => Effect.map(Effect.sleep(10), () => log.push(state))
      const workflow = Stages.implement({
        First: ({ to }) => Effect.as(sleep("First"), to.Second()),
        Second: ({ to }) => Effect.as(Effect.interruptible(sleep("Second")), to.Done())
      })
      yield* settle(Effect.timeoutOption(Effect.uninterruptible(workflow.run()), 5))
      expect(log).toEqual(["First"])
    })
  )

  it.effect.each([1, 2, 256, 257, 258, 1_000])(
    "no further step starts once the calling fiber is interrupted (number of the interrupted step: %i)",
    (last) =>
      Effect.gen(function* () {
        let begun = 0
        const run = Effect.withFiber((caller) =>
          Count.implement({
            Next: ({ payload, to }) => {
              begun = payload
              return Effect.sync(() => {
                if (payload === last) caller.interruptUnsafe()
                return payload < 2_000 ? to.Next(payload + 1) : to.Done(payload)
              })
            }
          }).run(1)
        )
        expect(Exit.hasInterrupts(yield* Fiber.await(yield* Effect.forkChild(run)))).toBe(true)
        expect(begun).toBe(last)
      })
  )

  it.effect("a run is rolled back if the calling fiber is interrupted during the last step", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const run = Effect.withFiber((caller) =>
        Stages.implement({
          First: Stages.task("First", ({ to }) => Effect.sync(() => to.Second())).undo(() =>
            Effect.sync(() => void log.push("undone"))
          ),
          Second: ({ to }) =>
            Effect.as(
              Effect.sync(() => caller.interruptUnsafe()),
              to.Done()
            )
        }).run()
      )
      expect(Exit.hasInterrupts(yield* Fiber.await(yield* Effect.forkChild(run)))).toBe(true)
      expect(log).toEqual(["undone"])
    })
  )
})

describe("adding a finalizer to a finished step's scope", () => {
  it.effect("the finalizer runs immediately, whether it is added in a later state or after the run", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      let firstScope: Scope.Scope | undefined
      const add = (what: string) =>
        Effect.suspend(() =>
          Effect.addFinalizer(() => Effect.sync(() => void log.push(what))).pipe(
            Effect.provideService(Scope.Scope, firstScope!)
          )
        )
      const workflow = Stages.implement({
        *First({ to }) {
          firstScope = yield* Effect.scope
          yield* Effect.addFinalizer(() => Effect.sync(() => void log.push("in time")))
          yield* Effect.sleep(10)
          return to.Second()
        },
        *Second({ to }) {
          log.push("second begins")
          yield* add("late")
          log.push("second goes on")
          yield* Effect.sleep(10)
          return to.Done()
        }
      })
      yield* settle(workflow.run())
      log.push("run ended")
      yield* add("after the end")
      expect(log).toEqual(["in time", "second begins", "late", "second goes on", "run ended", "after the end"])
    })
  )
})
