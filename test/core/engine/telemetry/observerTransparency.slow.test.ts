/** Tests that observers and tracers do not change what a run does. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Clock, Effect, Exit, Fiber, Option } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import { Loop } from "../../../support/loop.ts"
import { heapInUse } from "../../../support/memory.ts"
import { dieAfter, failAfter, settle, succeedAfter } from "../../../support/runs.ts"
import { Ledger, trip, written } from "../../../support/saga.ts"
import { somebody } from "../../../support/watchers.ts"
import { failsTimes, interruptedAfter, Sub, sub, Trial, trial, trialOf } from "./trial.ts"

/** How a run ended, when, and where it failed. */
const endOf = <A, E, R>(run: Effect.Effect<A, E, R>) =>
  Effect.gen(function* () {
    const clock = yield* Clock.Clock
    const begin = clock.currentTimeMillisUnsafe()
    let endedAt = Number.NaN
    const exit = yield* settle(
      Effect.ensuring(
        run,
        Effect.sync(() => (endedAt = clock.currentTimeMillisUnsafe() - begin))
      )
    )
    if (Exit.isSuccess(exit)) return { endedAt, outcome: exit.value }
    return {
      endedAt,
      reasons: reasonsOf(exit.cause),
      context: Option.getOrUndefined(Workflow.failureContext(exit.cause))
    }
  })

/** Returns a cause's errors without their stack traces, which differ because they show the spans. */
const reasonsOf = (cause: Cause.Cause<unknown>): ReadonlyArray<unknown> =>
  cause.reasons.map((reason) =>
    Cause.isFailReason(reason) ? plain(reason.error) : Cause.isDieReason(reason) ? plain(reason.defect) : "interrupted"
  )

const plain = (error: unknown): unknown =>
  error instanceof CompensationFailed
    ? {
        cause: reasonsOf(error.cause),
        failures: error.failures.map((failure) => ({ ...failure, cause: reasonsOf(failure.cause) })),
        untried: error.untried
      }
    : error

const branches = Trial.split("Work", { a: () => succeedAfter(10, 1), b: ({ attempt }) => failsTimes(1, attempt, 2) })
const joined = branches.join(Join.all, ({ results, to }) => to.Next(results))
const call = Trial.task(
  "Work",
  Workflow.call(Sub, () => 7, { Good: ({ result, to }) => to.Next(result) })
)
const failing = Trial.task("Work", ({ attempt, to }) => failsTimes(2, attempt, to.Next("y")))
const undos = { flight: () => Effect.sleep(3), hotel: () => failAfter(3, "hotel") }

const runs: Readonly<Record<string, Effect.Effect<unknown, unknown>>> = {
  "a run that succeeds": trial(Trial.task("Work", ({ to }) => succeedAfter(10, to.Next("y")))),
  "a synchronous run": trial(Trial.task("Work", ({ to }) => to.Next("y"))),
  "a run that fails": trial(joined),
  "a run that is retried": trial(joined.retry({ times: 1 })),
  "a run that exhausts its retries": trial(failing.retry({ times: 1 })),
  "a run that dies": trial(Trial.task("Work", ({ to }) => Effect.as(dieAfter(10, "dead"), to.Next("y")))),
  "a run with an invalid transition": trial(Trial.task("Work", () => ({ _tag: "Elsewhere" }) as never)),
  "a run whose state times out": trial(
    Trial.task("Work", ({ to }) => Effect.as(Effect.never, to.Next("y"))).timeout(10)
  ),
  "a run that times out": trialOf(Trial.wait("Work", {}).after(50, ({ to }) => to.Next("y"))).run("x", {
    id: "1",
    timeout: 20
  }),
  "an interrupted run": interruptedAfter(10, trial(Trial.wait("Work", { Go: ({ signal, to }) => to.Next(signal) }))),
  "a run that compensates branches": trial(
    branches
      .undo({ a: ({ result }) => result !== undefined && Effect.sleep(3) })
      .join(Join.all, ({ results, to }) => to.Next(results))
  ),
  "a run whose rollback fails": trip(undos, () => failAfter(10, "car")).run("Rome", { id: "1" }),
  "a run interrupted after a failed rollback": interruptedAfter(
    17,
    trial(
      branches
        .undo({ a: () => failAfter(5, "undo") }, { retry: { times: 0 } })
        .join(Join.all, ({ results, to }) => to.Next(results))
        .guard((work) =>
          Effect.andThen(
            Effect.acquireRelease(Effect.void, () => Effect.sleep(5)),
            work
          )
        )
    )
  ),
  "a run that rolls back at its exit": trip(written(new Ledger()), ({ to }) => succeedAfter(10, to.Cancelled("-"))).run(
    "Rome"
  ),
  "a run that calls a child": Effect.provide(
    trial(call),
    sub((to) => succeedAfter(10, to.Two(8)))
  )
}

describe("observing or tracing a run", () => {
  const cases = Object.entries(runs).flatMap(([what, run]) => somebody.map((watcher) => ({ what, run, ...watcher })))

  it.effect.each(cases)(
    "watching a run changes neither its result nor its timing (run and watcher: $what, $who)",
    ({ context, run }) =>
      Effect.gen(function* () {
        const unwatched = yield* endOf(run)
        expect(yield* endOf(Effect.provideContext(run, yield* context))).toEqual(unwatched)
      })
  )
})

describe("observing or tracing a long loop", () => {
  it.effect.each(somebody)(
    "watching 50,000 transitions does not overflow the stack or leak memory (watcher: $who)",
    ({ context }) =>
      Effect.gen(function* () {
        const last = 50_000
        const held: Array<number> = []
        const workflow = Loop.implement({
          Again: ({ payload, to }) => {
            if (payload === 1_000 || payload === last) held.push(heapInUse())
            return payload < last ? to.Again(payload + 1) : to.Done(payload)
          }
        })
        expect(yield* Effect.provideContext(workflow.run(0), yield* context)).toEqual({ _tag: "Done", payload: last })
        // Retaining anything for each of 50,000 transitions would add megabytes.
        expect(held[1]! - held[0]!).toBeLessThan(1_000_000)
      })
  )

  // The handle that `fork` returns buffers the run's events. Nothing reads them here.
  it.effect("a forked run does not accumulate events in memory over 50,000 transitions", () =>
    Effect.gen(function* () {
      const last = 50_000
      const held: Array<number> = []
      const workflow = Loop.implement({
        Again: ({ payload, to }) => {
          if (payload === 1_000 || payload === last) held.push(heapInUse())
          return payload < last ? to.Again(payload + 1) : to.Done(payload)
        }
      })
      const handle = yield* workflow.fork(0)
      expect((yield* Fiber.join(handle.fiber)).payload).toBe(last)
      expect(held[1]! - held[0]!).toBeLessThan(1_000_000)
    })
  )

  // The loop can also be interrupted.
  it.effect.each(somebody)(
    "a busy loop lets other fibers execute while it is being watched (watcher: $who)",
    ({ context }) =>
      Effect.gen(function* () {
        // The loop is finite, so that starving the other fibers fails the test instead of hanging it.
        const many = 2_000_000
        let steps = 0
        const workflow = Loop.implement({
          Again: ({ payload, to }) => {
            steps++
            return payload < many ? to.Again(payload + 1) : to.Done(payload)
          }
        })
        const fiber = yield* Effect.forkChild(Effect.provideContext(workflow.run(0), yield* context))
        const seen: Array<number> = []
        for (let turn = 0; turn < 5; turn++) {
          yield* Effect.yieldNow
          seen.push(steps)
        }
        expect(new Set(seen).size).toBeGreaterThan(2)
        yield* Fiber.interrupt(fiber)
        expect(steps).toBeLessThan(many)
        expect(Exit.hasInterrupts(yield* Fiber.await(fiber))).toBe(true)
      })
  )
})
