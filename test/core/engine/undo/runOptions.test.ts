/** Which endings roll a run back, and the run's `timeout`. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Duration, Effect, Exit, Fiber, Layer, Option, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { RunTimeout, Workflow } from "sluice"
import {
  Boom,
  causeOf,
  defectsOf,
  dieAfter,
  ended,
  errorOf,
  failAfter,
  failureOf,
  isInterrupted,
  settle,
  succeedAfter,
  valueOf
} from "../../../support/runs.ts"
import { type Car, endingOf, Ledger, Trip, trip, written } from "../../../support/saga.ts"
import { Timeline } from "../../../support/timeline.ts"

const boom = new Boom({ id: "car" })
const defect = new Error("dead")

const booked: Car<never, never> = ({ to }) => succeedAfter(10, to.Booked("enjoy"))

/** The last step of a trip, which fails, dies or hangs depending on the run's id. */
const endsAs: Car<Boom, never> = ({ run, to }) => {
  if (run.id === "fail") return Effect.fail(boom)
  return run.id === "die" ? Effect.die(defect) : Effect.as(Effect.never, to.Booked("never"))
}

it.effect.each(["fail", "die", "timeout", "interrupt"])("a run is rolled back however it ends (ending: %s)", (ending) =>
  Effect.gen(function* () {
    const ledger = new Ledger()
    const options = ending === "timeout" ? { id: ending, timeout: "1 minute" as const } : { id: ending }
    const fiber = yield* Effect.forkChild(trip(written(ledger), endsAs).run("4A", options))
    yield* TestClock.adjust("2 minutes")
    if (ending === "interrupt") yield* Fiber.interrupt(fiber)
    expect(endingOf(ended(fiber))).toBe(ending)
    expect(ledger.undone).toEqual(["hotel", "flight"])
  })
)

describe("a run's `timeout` option", () => {
  it.effect("a run that times out is interrupted, rolled back, and fails with `RunTimeout`", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      const car: Car<never, never> = ({ to }) => Effect.as(time.track("car", Effect.never, 100), to.Booked("never"))
      const undos = { hotel: () => time.track("hotel", Effect.sleep(50)), flight: () => time.mark("flight undone") }
      const exit = yield* settle(trip(undos, car).run("4A", { timeout: "1 second" }))
      const error = errorOf(exit)
      expect(causeOf(exit).reasons).toHaveLength(1)
      expect(error).toEqual(new RunTimeout({ workflow: "Trip", duration: Duration.seconds(1) }))
      expect(error?.message).toBe("Workflow 'Trip' took longer than 1s")
      expect(time.entries).toEqual([
        "20 car starts",
        "1100 car interrupted",
        "1100 hotel starts",
        "1150 hotel done",
        "1150 flight undone"
      ])
    })
  )

  it.effect("compensations receive the `RunTimeout` as their cause", () =>
    Effect.gen(function* () {
      const causes: Array<unknown> = []
      const seeing = ({ cause }: { readonly cause: Cause.Cause<unknown> }) =>
        Effect.sync(() => void causes.push(Cause.squash(cause)))
      const workflow = trip({ hotel: seeing, flight: seeing }, endsAs)
      const error = yield* failureOf(workflow.run("4A", { id: "never", timeout: "1 second" }))
      expect(causes).toEqual([error, error])
    })
  )

  it.effect("a `RunTimeout` error says where the run stopped, and works with `Effect.catchTag`", () =>
    Effect.gen(function* () {
      const run = trip(written(new Ledger()), endsAs).run("4A", { id: "run-1", timeout: "1 second" })
      expect(Option.getOrThrow(Workflow.failureContext(causeOf(yield* settle(run))))).toEqual({
        workflow: "Trip",
        runId: "run-1",
        state: "Car",
        attempt: 1,
        path: ["Flight", "Hotel", "Car"]
      })
      const caught = Effect.catchTag(run, "RunTimeout", ({ workflow }) => Effect.succeed(`${workflow} was late`))
      expect(yield* valueOf(caught)).toBe("Trip was late")
    })
  )

  it.effect("a run that succeeds, fails or dies before the timeout is unaffected by it", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const inTime = trip(written(ledger), booked).run("4A", { timeout: 31 })
      expect(yield* valueOf(inTime)).toEqual({ _tag: "Booked", payload: "enjoy" })
      expect(ledger.undone).toEqual([])
      expect(yield* failureOf(trip(written(ledger), endsAs).run("4A", { id: "fail", timeout: "1 second" }))).toBe(boom)
      const died = yield* settle(trip(written(ledger), () => dieAfter(10, defect)).run("4A", { timeout: "1 second" }))
      expect(defectsOf(died)).toEqual([defect])
      expect(ledger.undone).toEqual(["hotel", "flight", "hotel", "flight"])
    })
  )

  it.effect("a state's `retry` and `catch` do not handle `RunTimeout`", () =>
    Effect.gen(function* () {
      let begun = 0
      const ledger = new Ledger()
      const workflow = Trip.implement({
        Flight: Trip.task("Flight", ({ to }) => to.Hotel("seat")).undo(() => ledger.undo("flight")),
        Hotel: ({ to }) => to.Car("room"),
        Car: Trip.task("Car", ({ payload, to }) => {
          begun++
          return payload === "" ? failAfter(0, "never") : Effect.as(Effect.never, to.Booked("never"))
        })
          .retry({ times: 5 })
          .catch(({ to }) => to.Cancelled("caught"))
      })
      expect(yield* failureOf(workflow.run("4A", { timeout: "1 second" }))).toBeInstanceOf(RunTimeout)
      expect(begun).toBe(1)
      expect(ledger.undone).toEqual(["flight"])
    })
  )

  it.effect("a run can time out during a delayed transition", () =>
    Effect.gen(function* () {
      class Slow extends Workflow.define("Slow")
        .state("Wait", Schema.Void, ["Done"])
        .exit("Done", Schema.Void)
        .start("Wait") {}
      const workflow = Slow.implement({ Wait: ({ to }) => to.Done.after("1 hour") })
      expect(yield* failureOf(workflow.run(undefined, { timeout: "1 minute" }))).toBeInstanceOf(RunTimeout)
    })
  )

  it.effect("the timeout applies to a forked run and to a run that begins at an alternative start state", () =>
    Effect.gen(function* () {
      class Entered extends Workflow.define("Entered")
        .state("First", Schema.Void, ["Second"])
        .state("Second", Schema.Void, ["Third"])
        .state("Third", Schema.Void, ["Done"])
        .exit("Done", Schema.Void)
        .start("First", "Second") {}
      const ledger = new Ledger()
      const workflow = Entered.implement({
        First: Entered.task("First", ({ to }) => to.Second()).undo(() => ledger.undo("first")),
        Second: Entered.task("Second", ({ to }) => to.Third()).undo(() => ledger.undo("second")),
        Third: ({ to }) => Effect.as(Effect.never, to.Done())
      })
      const entered = workflow.run(undefined, { from: { Second: undefined }, timeout: "1 second" })
      expect(yield* failureOf(entered)).toBeInstanceOf(RunTimeout)
      expect(ledger.undone).toEqual(["second"])
      const handle = yield* workflow.fork(undefined, { timeout: "1 second", events: true })
      yield* TestClock.adjust("2 seconds")
      expect(yield* Effect.flip(Fiber.join(handle.fiber))).toBeInstanceOf(RunTimeout)
      expect(ledger.undone).toEqual(["second", "second", "first"])
      const events = yield* Stream.runCollect(handle.events)
      expect(events.at(-1)).toMatchObject({ _tag: "RunFinished", exit: { _tag: "Failure" } })
    })
  )

  it.effect("the timeout applies to a workflow provided by a Layer", () =>
    Effect.gen(function* () {
      class Served extends Workflow.define("Served")
        .failure(Schema.Never)
        .state("First", Schema.String, ["Second"])
        .state("Second", Schema.String, ["Done"])
        .exit("Done", Schema.String)
        .start("First", "Second") {}
      const layer = Workflow.layer(
        Served.implement({
          First: ({ payload, to }) => succeedAfter(500, to.Second(payload)),
          Second: ({ payload, to }) => succeedAfter(1_000, to.Done(payload))
        })
      )
      const served = <A, E>(effect: Effect.Effect<A, E, Served>) => Effect.provide(effect, layer)
      const late = Served.run("in", { timeout: "1 second" })
      expect(yield* failureOf(served(late))).toBeInstanceOf(RunTimeout)
      const entered = Served.run("in", { from: { Second: "in" }, timeout: "900 millis" })
      expect(yield* failureOf(served(entered))).toBeInstanceOf(RunTimeout)
      expect(yield* valueOf(served(Served.run("in", { timeout: "2 seconds" })))).toEqual({
        _tag: "Done",
        payload: "in"
      })
      const context = yield* Layer.build(layer)
      const handle = yield* Effect.provideContext(Served.fork("in", { timeout: "1 second" }), context)
      yield* TestClock.adjust("2 seconds")
      expect(errorOf(yield* Fiber.await(handle.fiber))).toBeInstanceOf(RunTimeout)
    })
  )

  it.effect("the timeout does not interrupt a rollback that has already started", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      const undos = { hotel: () => time.track("hotel", Effect.sleep("1 minute")), flight: () => time.mark("flight") }
      const exit = yield* settle(trip(undos, endsAs).run("4A", { id: "fail", timeout: "1 second" }))
      expect(errorOf(exit)).toBe(boom)
      expect(time.entries).toEqual(["20 hotel starts", "60020 hotel done", "60020 flight"])
    })
  )

  it.effect("the timeout has no effect on a run that was already interrupted", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const fiber = yield* Effect.forkChild(
        trip(written(ledger), endsAs).run("4A", { id: "never", timeout: "1 second" })
      )
      yield* TestClock.adjust(500)
      yield* Fiber.interrupt(fiber)
      yield* TestClock.adjust("1 minute")
      expect(isInterrupted(ended(fiber))).toBe(true)
      expect(Exit.isFailure(ended(fiber))).toBe(true)
      expect(ledger.undone).toEqual(["hotel", "flight"])
    })
  )
})
