/** Which steps are undone when a step has policies, cannot be interrupted, or repeats in a loop. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Fiber, Schema } from "effect"
import { TestClock } from "effect/testing"
import { RunTimeout, Workflow } from "sluice"
import type { Guard, Handler, TaskUndoContext } from "sluice/types"
import {
  Boom,
  causeOf,
  ended,
  errorOf,
  failAfter,
  failureOf,
  isInterrupted,
  settle,
  succeedAfter,
  valueOf
} from "../../../support/runs.ts"
import { Ledger, trip } from "../../../support/saga.ts"
import { Timeline } from "../../../support/timeline.ts"

const boom = new Boom({ id: "later" })

class Pay extends Workflow.define("Pay")
  .state("Charge", Schema.String, ["Review", "Refused"])
  .state("Review", Schema.Unknown, ["Done"])
  .state("Refused", Schema.Unknown, ["Done"])
  .exit("Done", Schema.Unknown)
  .start("Charge") {}

/** A payment that runs the handler `Charge`, and then executes `end` in its last state. */
const pay = <E, R, E2>(
  Charge: Handler<typeof Pay, "Charge", "Review" | "Refused", E, R>,
  end: Effect.Effect<void, E2>
) =>
  Pay.implement({
    Charge,
    Review: ({ payload, to }) => Effect.as(end, to.Done(payload)),
    Refused: ({ payload, to }) => Effect.as(end, to.Done(payload))
  })

const later = Effect.fail(boom)

/** Interrupts a run after `millis`, and returns the run's Exit an hour later. */
const interruptedAt = <A, E>(millis: number, run: Effect.Effect<A, E>, after: Effect.Effect<void> = Effect.void) =>
  Effect.gen(function* () {
    const fiber = yield* Effect.forkChild(run)
    yield* TestClock.adjust(millis)
    yield* Effect.forkChild(Effect.andThen(Fiber.interrupt(fiber), after))
    yield* TestClock.adjust("1 hour")
    return ended(fiber)
  })

describe("interruptions and compensations", () => {
  // The call that interrupts the run returns after the last compensation.
  it.effect("a rollback finishes all of its compensations when the run is interrupted partway through", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      const undos = {
        hotel: () => time.track("hotel", Effect.sleep(100)),
        flight: () => time.track("flight", Effect.sleep(100))
      }
      const run = trip(undos, () => Effect.fail(boom)).run("4A")
      const exit = yield* interruptedAt(50, run, time.mark("interrupt has returned"))
      expect(
        causeOf(exit)
          .reasons.map(({ _tag }) => _tag)
          .sort()
      ).toEqual(["Fail", "Interrupt"])
      expect(errorOf(exit)).toBe(boom)
      expect(time.entries).toEqual([
        "20 hotel starts",
        "120 hotel done",
        "120 flight starts",
        "220 flight done",
        "220 interrupt has returned"
      ])
    })
  )

  it.effect("an `Effect.timeout` around the run does not stop its compensations", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      const undos = { hotel: () => time.track("hotel", Effect.sleep(100)), flight: () => time.mark("flight") }
      const run = trip(undos, () => Effect.fail(boom)).run("4A")
      expect(Cause.isTimeoutError(yield* failureOf(Effect.timeout(run, 50)))).toBe(true)
      expect(time.entries).toEqual(["20 hotel starts", "120 hotel done", "120 flight"])
    })
  )

  // Covers both ways to stop the run: `handle.interrupt`, and closing the run's scope.
  it.effect("stopping a forked run does not return until the run's compensations have finished", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      const undos = { hotel: () => time.track("hotel", Effect.sleep(100)), flight: () => Effect.void }
      const workflow = trip(undos, () => Effect.never)
      const handle = yield* workflow.fork("4A")
      yield* TestClock.adjust(50)
      yield* Effect.forkChild(Effect.andThen(handle.interrupt, time.mark("interrupt has returned")))
      yield* TestClock.adjust(950)
      const scoped = Effect.scoped(Effect.andThen(workflow.fork("4A"), Effect.sleep(50)))
      yield* valueOf(Effect.andThen(scoped, time.mark("scope is closed")))
      expect(time.entries).toEqual([
        "50 hotel starts",
        "150 hotel done",
        "150 interrupt has returned",
        "1050 hotel starts",
        "1150 hotel done",
        "1150 scope is closed"
      ])
    })
  )
})

describe("a step with an infinite `grace`", () => {
  /** The two forms of a step that takes 100 milliseconds. */
  const steps = (ledger: Ledger) => {
    return [
      Pay.task("Charge", ({ to }) => Effect.map(Effect.sleep(100), () => ledger.complete("charge", to.Review("r")))),
      Pay.task("Charge", function* ({ to }) {
        yield* Effect.sleep(50)
        yield* Effect.sleep(50)
        return ledger.complete("charge", to.Review("r"))
      })
    ].map((task) => task.undo(({ result }) => result && ledger.undo("charge"), { grace: Infinity }))
  }

  it.effect("a step that is running when the run is interrupted finishes and is then undone", () =>
    Effect.gen(function* () {
      for (const index of [0, 1]) {
        const ledger = new Ledger()
        const exit = yield* interruptedAt(70, pay(steps(ledger)[index]!, Effect.never).run("x"))
        expect({ index, done: ledger.done, undone: ledger.undone }).toEqual({
          index,
          done: ["charge"],
          undone: ["charge"]
        })
        expect(isInterrupted(exit)).toBe(true)
      }
    })
  )

  it.effect("a step that is running when the run times out finishes and is then undone", () =>
    Effect.gen(function* () {
      for (const index of [0, 1]) {
        const ledger = new Ledger()
        const exit = yield* settle(pay(steps(ledger)[index]!, Effect.never).run("x", { timeout: 70 }))
        expect(errorOf(exit)).toBeInstanceOf(RunTimeout)
        expect({ index, undone: ledger.undone }).toEqual({ index, undone: ["charge"] })
      }
    })
  )

  it.effect("a step that times out is allowed to finish and is then compensated once", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const charge = steps(ledger)[0]!
        .timeout(70)
        .catch(({ to }) => to.Refused("late"))
      expect(yield* failureOf(pay(charge, later).run("x"))).toBe(boom)
      expect({ done: ledger.done, undone: ledger.undone }).toEqual({ done: ["charge"], undone: ["charge"] })
    })
  )

  it.effect("with `grace: 0` instead, an interrupted step stops immediately, and is undone without a result", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const charge = Pay.task("Charge", ({ to }) =>
        Effect.map(Effect.sleep(100), () => ledger.complete("charge", to.Review("r")))
      ).undo(({ result }) => ledger.undo(`charge with ${result}`), { grace: 0 })
      yield* interruptedAt(70, pay(charge, Effect.never).run("x"))
      expect({ done: ledger.done, undone: ledger.undone }).toEqual({ done: [], undone: ["charge with undefined"] })
    })
  )

  it.effect("the grace protects only its own step, so the next state can still be interrupted", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const time = new Timeline()
      const workflow = pay(steps(ledger)[1]!, time.track("review", Effect.sleep("1 minute")))
      yield* interruptedAt(150, workflow.run("x"))
      expect(time.entries).toEqual(["100 review starts", "150 review interrupted"])
      expect(ledger.undone).toEqual(["charge"])
    })
  )
})

describe("compensating a timed-out step", () => {
  // A slow `.guard` wrapper keeps the state busy after the handler has returned.
  it.effect("a step is compensated if it times out after its handler has already succeeded", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const charge = Pay.task("Charge", ({ to }) => succeedAfter(10, to.Review("r")))
        .undo(({ result }) => result && ledger.undo("charge"), { grace: 0 })
        .guard((effect) => Effect.tap(effect, () => Effect.sleep("1 minute")))
        .timeout("1 second")
        .catch(({ error, to }) => to.Refused(error._tag))

      expect(yield* failureOf(pay(charge, later).run("x"))).toBe(boom)
      expect(ledger.undone).toEqual(["charge"])
    })
  )
})

describe("the position of `.undo` among other policies", () => {
  it.effect("`.undo` gets the successful attempt's result once, before or after `.retry` and `.timeout`", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const task = Pay.task("Charge", ({ attempt, payload, to }) =>
        attempt === 1
          ? failAfter(1, "first")
          : Effect.succeed(payload === "r" ? to.Refused(attempt) : to.Review(attempt))
      )
      const undo = ({ result }: TaskUndoContext<typeof Pay, "Charge">) =>
        result && ledger.undo(`${result._tag} ${result.payload}`)
      const placed = [
        task.undo(undo).retry({ times: 1 }).timeout("1 minute"),
        task.retry({ times: 1 }).undo(undo).timeout("1 minute"),
        task.retry({ times: 1 }).timeout("1 minute").undo(undo)
      ]
      for (const charge of placed) {
        yield* settle(pay(charge, later).run("x"))
        yield* settle(pay(charge, later).run("r"))
      }
      expect(ledger.undone).toEqual(placed.flatMap(() => ["Review 2", "Refused 2"]))
    })
  )
})

describe("compensating a retried step", () => {
  it.effect("an `.undo` after `.retry` undoes only the attempt that succeeded", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const charge = Pay.task("Charge", ({ attempt, to }) =>
        attempt < 3 ? failAfter(10, "again") : succeedAfter(10, to.Review(attempt))
      )
        .retry({ times: 5 })
        .undo(({ result }) => ledger.undo(`charge ${result?.payload}`))
      expect(yield* failureOf(pay(charge, later).run("x"))).toBe(boom)
      expect(ledger.undone).toEqual(["charge 3"])
    })
  )

  // The `.guard` wrapper rejects the first two results, so the step is retried twice.
  it.effect(
    "a successful attempt is compensated if a wrapper around the step then turns the success into a failure",
    () =>
      Effect.gen(function* () {
        const ledger = new Ledger()
        let asked = 0
        const reluctant: Guard<string, never> = (effect) =>
          Effect.tap(effect, () => (++asked < 3 ? Effect.fail("refused") : Effect.void))
        const charge = Pay.task("Charge", ({ attempt, to }) => succeedAfter(10, to.Review(attempt)))
          .undo(({ result }) => result?._tag === "Review" && ledger.undo(`charge ${result.payload}`), { grace: 0 })
          .guard(reluctant)
          .retry({ times: 5 })
        expect(yield* failureOf(pay(charge, later).run("x"))).toBe(boom)
        expect(ledger.undone).toEqual(["charge 1", "charge 2", "charge 3"])
      })
  )

  it.effect("a step retried by a workflow-wide `policy` is compensated once for each attempt", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const workflow = Pay.implement(
        {
          Charge: Pay.task("Charge", ({ attempt, payload, to }) =>
            attempt < 3
              ? failAfter(10, "again")
              : succeedAfter(10, payload === "" ? to.Refused(attempt) : to.Review(attempt))
          ).undo(({ result }) => ledger.undo(`charge ${result?.payload}`)),
          Review: ({ payload, to }) => Effect.as(later, to.Done(payload)),
          Refused: ({ payload, to }) => to.Done(payload)
        },
        { policy: (step) => step.retry({ times: 5 }) }
      )
      expect(yield* failureOf(workflow.run("x"))).toBe(boom)
      expect(ledger.undone).toEqual(["charge undefined", "charge undefined", "charge 3"])
    })
  )
})

describe("rolling back a loop", () => {
  class Rounds extends Workflow.define("Rounds")
    .state("Round", Schema.Number, ["Round", "Last"])
    .state("Last", Schema.Number, ["Done"])
    .exit("Done", Schema.Number)
    .start("Round") {}

  const rounds = (ledger: Ledger, times: number, wait: Effect.Effect<void>) =>
    Rounds.implement({
      Round: Rounds.task("Round", ({ payload, to }) =>
        Effect.as(wait, payload < times ? to.Round(payload + 1) : to.Last(payload))
      ).undo(({ result }) => result && ledger.undo(`${result._tag === "Last" ? "last " : ""}${result.payload}`)),
      Last: ({ payload, to }) => Effect.as(later, to.Done(payload))
    })

  it.effect("each iteration is undone with its own result, in reverse order", () =>
    Effect.gen(function* () {
      for (const wait of [Effect.void, Effect.sleep(10)]) {
        const ledger = new Ledger()
        yield* settle(rounds(ledger, 4, wait).run(0))
        expect(ledger.undone).toEqual(["last 4", "4", "3", "2", "1"])
      }
    })
  )

  it.effect("a loop of ten thousand iterations has every iteration undone", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      expect(errorOf(yield* Effect.exit(rounds(ledger, 10_000, Effect.void).run(0)))).toBe(boom)
      expect(ledger.undone).toHaveLength(10_001)
      expect(ledger.undone.slice(0, 2)).toEqual(["last 10000", "10000"])
      expect(ledger.undone.at(-1)).toBe("1")
    })
  )
})
