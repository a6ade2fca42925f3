/** Nothing that a run has started or acquired outlives it, or the visit that it belongs to. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Exit, Fiber, Latch, Schema, Scope } from "effect"
import { Workflow } from "sluice"
import { settle } from "../../support/runs.ts"

class Stages extends Workflow.define("Stages")
  .state("First", Schema.Void, ["Second"])
  .state("Second", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .start("First") {}

describe("a fiber that a handler has forked", () => {
  it.effect("has ended with the run, however that ends, and before its caller goes on", () =>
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

  it.effect("is none that the caller had before", () =>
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

describe("the fiber of a run that waits", () => {
  class Count extends Workflow.define("Count")
    .state("Next", Schema.Int, ["Next", "Done"])
    .exit("Done", Schema.Int)
    .start("Next") {}

  class Nest extends Workflow.define("Nest")
    .state("Next", Schema.Int, ["Done"])
    .exit("Done", Schema.Int)
    .start("Next") {}

  /** Workflow that runs itself as many times as its input says, each run within the one before. The last one does `last`. */
  const nesting = (last: Effect.Effect<unknown>) => {
    const run = (n: number): Effect.Effect<number> => Effect.map(workflow.run(n), ({ payload }) => payload)
    const workflow = Nest.implement({
      Next: ({ payload, to }) =>
        payload === 0 ? Effect.as(last, to.Done(0)) : Effect.map(run(payload - 1), (n) => to.Done(n + 1))
    })
    return run
  }

  it("ends within Effect.runSync, however long the run is", () => {
    const workflow = Count.implement({
      Next: ({ payload, to }) => Effect.sync(() => (payload < 20_000 ? to.Next(payload + 1) : to.Done(payload)))
    })
    expect(Effect.runSync(workflow.run(0))).toEqual({ _tag: "Done", payload: 20_000 })
    expect(Effect.runSync(nesting(Effect.yieldNow)(5_000))).toBe(5_000)
  })

  it.live("needs no stack for runs within runs, to start, to end and to be interrupted", () =>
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

  it.effect("is as interruptible as its caller, except where a handler says otherwise", () =>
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

  it.effect.each([1, 2, 256, 257, 258, 1_000])("starts no further state if state %i interrupts its caller", (last) =>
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

  it.effect("has its steps undone if it interrupts its caller, and never waits again", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const run = Effect.withFiber((caller) =>
        Stages.implement({
          First: Stages.task("First", ({ to }) => Effect.sync(() => to.Second())).compensate({
            Second: () => Effect.sync(() => void log.push("undone"))
          }),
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

describe("a finalizer that is added after its visit has ended", () => {
  it.effect("runs at once, in every later state and after the end", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      let kept: Scope.Scope | undefined
      const add = (what: string) =>
        Effect.suspend(() =>
          Effect.addFinalizer(() => Effect.sync(() => void log.push(what))).pipe(
            Effect.provideService(Scope.Scope, kept!)
          )
        )
      const workflow = Stages.implement({
        *First({ to }) {
          kept = yield* Effect.scope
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
