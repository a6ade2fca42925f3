/** Retries and timeouts of individual compensations, and the timeout of a whole rollback. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Clock, Duration, Effect, Fiber, Schedule } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, CompensationTimeout, Join } from "sluice"
import type { UndoOptions } from "sluice/types"
import { Boom, defectsOf, ended, errorOf, failAfter, failureOf, settle, succeedAfter } from "../../../support/runs.ts"
import { Ledger, Round, round, Trip, trip, written } from "../../../support/saga.ts"
import { Timeline } from "../../../support/timeline.ts"

const boom = new Boom({ id: "car" })
const noRefund = new Boom({ id: "no refund" })

const failing = () => Effect.fail(boom)

/** A trip whose hotel step has the given compensation and options. */
const hotelWith = (ledger: Ledger, undo: () => Effect.Effect<unknown, unknown>, options: UndoOptions) =>
  Trip.implement({
    Flight: Trip.task("Flight", ({ to }) => to.Hotel("seat")).undo(() => ledger.undo("flight")),
    Hotel: Trip.task("Hotel", ({ to }) => to.Car("room")).undo(undo, { retry: { times: 0 }, ...options }),
    Car: ({ payload, to }) =>
      payload === "" ? Effect.succeed(to.Booked("")) : payload === "-" ? Effect.succeed(to.Cancelled("")) : failing()
  })

/** A compensation that fails the given number of times, and records each attempt in the timeline. */
const flaky = (time: Timeline, failures: number) => {
  let tried = 0
  return () =>
    Effect.andThen(
      time.mark("tried"),
      Effect.suspend(() => (tried++ < failures ? Effect.fail(noRefund) : Effect.void))
    )
}

const whyOf = ({ failures }: CompensationFailed) => failures.map(({ cause }) => Cause.squash(cause))

describe("retrying a compensation", () => {
  it.effect("a compensation is retried until it succeeds, and the run then fails with its original error", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const time = new Timeline()
      const workflow = hotelWith(ledger, flaky(time, 2), { retry: { schedule: Schedule.spaced(10), times: 3 } })
      expect(yield* failureOf(workflow.run("4A"))).toBe(boom)
      expect(time.entries).toEqual(["0 tried", "10 tried", "20 tried"])
      expect(ledger.undone).toEqual(["flight"])
    })
  )

  it.effect("a compensation that exhausts its retries is reported with its last error", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const time = new Timeline()
      const exit = yield* settle(hotelWith(ledger, flaky(time, 9), { retry: { times: 3 } }).run("4A"))
      expect(time.entries).toHaveLength(4)
      expect(whyOf(errorOf(exit) as CompensationFailed)).toEqual([noRefund])
      expect(ledger.undone).toEqual(["flight"])
    })
  )

  it.effect("a compensation that dies with a defect is not retried", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      const dying = () => Effect.andThen(time.mark("tried"), Effect.die("dead"))
      const exit = yield* settle(hotelWith(new Ledger(), dying, { retry: { times: 3 } }).run("4A"))
      expect(errorOf(exit)).toBeInstanceOf(CompensationFailed)
      expect(time.entries).toEqual(["0 tried"])
    })
  )
})

describe("the timeout of a compensation", () => {
  it.effect(
    "a compensation that times out is reported with `CompensationTimeout`, and the other compensations still run",
    () =>
      Effect.gen(function* () {
        const ledger = new Ledger()
        const time = new Timeline()
        const slow = () => time.track("undo", Effect.never, 5)
        const exit = yield* settle(hotelWith(ledger, slow, { timeout: "1 second" }).run("4A"))
        const [why] = whyOf(errorOf(exit) as CompensationFailed)
        expect(why).toEqual(new CompensationTimeout({ state: "Hotel", duration: Duration.seconds(1) }))
        expect((why as CompensationTimeout).message).toBe("The compensation of state 'Hotel' took longer than 1s")
        expect(time.entries).toEqual(["0 undo starts", "1005 undo interrupted"])
        expect(ledger.undone).toEqual(["flight"])
      })
  )

  it.effect("a compensation's `timeout` applies to each attempt separately, not to all retries together", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      let tried = 0
      const slowAtFirst = () =>
        Effect.andThen(
          time.mark("tried"),
          Effect.suspend(() => (tried++ < 2 ? Effect.never : Effect.sleep(90)))
        )
      const exit = yield* settle(hotelWith(new Ledger(), slowAtFirst, { timeout: 100, retry: { times: 2 } }).run("4A"))
      expect(errorOf(exit)).toBe(boom)
      expect(time.entries).toEqual(["0 tried", "100 tried", "200 tried"])
    })
  )

  it.effect("a compensation's `timeout` still applies when the run was interrupted", () =>
    Effect.gen(function* () {
      const workflow = Trip.implement({
        Flight: ({ to }) => to.Hotel("seat"),
        Hotel: Trip.task("Hotel", ({ to }) => to.Car("room")).undo(() => Effect.never, {
          timeout: 100,
          retry: { times: 0 }
        }),
        Car: ({ payload, to }) => Effect.as(Effect.never, payload === "" ? to.Booked("") : to.Cancelled(""))
      })
      const fiber = yield* Effect.forkChild(workflow.run("4A"))
      yield* TestClock.adjust(10)
      yield* Effect.forkChild(Fiber.interrupt(fiber))
      yield* TestClock.adjust(200)
      expect(defectsOf(ended(fiber))).toMatchObject([{ _tag: "CompensationFailed", failures: [{ state: "Hotel" }] }])
    })
  )
})

describe("the `compensationTimeout` option", () => {
  it.effect("the timeout interrupts the rollback and reports the remaining compensations as `untried`", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      const undos = { hotel: () => time.track("hotel", Effect.never), flight: () => time.mark("flight") }
      const run = trip(undos, failing).run("4A", { id: "run-1", compensationTimeout: "10 seconds" })
      const failure = errorOf(yield* settle(run)) as CompensationFailed
      const step = { workflow: "Trip", state: "Hotel", target: "Car", payload: "room 7" }
      expect(failure.failures).toMatchObject([step])
      expect(whyOf(failure)).toEqual([new CompensationTimeout({ state: "Hotel", duration: Duration.seconds(10) })])
      expect(failure.untried).toEqual([{ workflow: "Trip", state: "Flight", target: "Hotel", payload: "seat 4A" }])
      expect(Cause.squash(failure.cause)).toBe(boom)
      expect(failure.message).toContain("the compensations of 'Hotel' failed")
      expect(failure.message).toContain("those of 'Flight' were not tried")
      expect(time.entries).toEqual(["20 hotel starts", "10020 hotel interrupted"])
    })
  )

  it.effect("the timeout applies to the whole rollback, not to each compensation separately", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const work = Round.forEach(
        "Work",
        () => [1, 2, 3, 4],
        ({ item }) => item
      )
        .undo(
          ({ result }) => result !== undefined && Effect.andThen(Effect.sleep("1 second"), ledger.undo(`${result}`))
        )
        .join(Join.all, ({ to }) => to.After("joined"))
      const run = round(ledger, work, Effect.fail(boom)).run("x", { compensationTimeout: "2500 millis" })
      const failure = errorOf(yield* settle(run)) as CompensationFailed
      expect(ledger.undone).toEqual(["4", "3"])
      expect(failure.failures).toMatchObject([{ state: "Work", branch: 1, payload: 2 }])
      expect(failure.untried).toMatchObject([
        { state: "Work", branch: 0, payload: 1 },
        { state: "Before", target: "Work", payload: "x" }
      ])
    })
  )

  it.effect("a rollback that finishes in time is unaffected, and the run fails with its original error", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const run = trip(written(ledger), failing).run("4A", { compensationTimeout: "10 seconds" })
      expect(yield* failureOf(run)).toBe(boom)
      expect(ledger.undone).toEqual(["hotel", "flight"])
    })
  )

  it.effect("the timeout is measured from the start of the rollback, not from the start of the run", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const slow = () => Effect.andThen(Effect.sleep("1 minute"), Effect.fail(boom))
      const undos = { ...written(ledger), hotel: () => Effect.andThen(Effect.sleep(900), ledger.undo("hotel")) }
      expect(yield* failureOf(trip(undos, slow).run("4A", { compensationTimeout: "1 second" }))).toBe(boom)
      expect(ledger.undone).toEqual(["hotel", "flight"])
    })
  )

  it.effect("the timeout limits the rollback of a run that was interrupted or timed out", () =>
    Effect.gen(function* () {
      const undos = { hotel: () => Effect.never, flight: () => Effect.void }
      const workflow = trip(undos, () => Effect.never)
      const fiber = yield* Effect.forkChild(workflow.run("4A", { compensationTimeout: "1 second" }))
      yield* TestClock.adjust(100)
      yield* Effect.forkChild(Fiber.interrupt(fiber))
      yield* TestClock.adjust("2 seconds")
      const cutOff = { _tag: "CompensationFailed", failures: [{ state: "Hotel" }], untried: [{ state: "Flight" }] }
      expect(defectsOf(ended(fiber))).toMatchObject([cutOff])
      const late = workflow.run("4A", { compensationTimeout: "1 second", timeout: "1 minute" })
      expect(errorOf(yield* settle(late))).toMatchObject(cutOff)
    })
  )

  // Here a failed join triggers the compensations.
  it.effect("a branch's compensation is interrupted when it exceeds the timeout", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const time = new Timeline()
      const work = Round.split("Work", {
        a: () => succeedAfter(10, "a"),
        b: () => succeedAfter(20, "b"),
        c: () => failAfter(30, "c")
      })
        .undo(
          {
            a: ({ result }) => result !== undefined && time.mark("a"),
            b: ({ result }) => result !== undefined && time.track("b", Effect.never)
          },
          { grace: 0 }
        )
        .join(Join.all, ({ to }) => to.After("joined"))
        .catch(({ to }) => to.Recovered("never"))
      const failure = errorOf(yield* settle(round(ledger, work).run("x", { compensationTimeout: 100 })))
      expect(failure).toMatchObject({ failures: [{ branch: "b" }], untried: [{ branch: "a" }] })
      expect(time.entries).toEqual(["30 b starts", "130 b interrupted"])
    })
  )

  it.effect("if a compensation has its own `timeout` as well, the shorter of the two applies", () =>
    Effect.gen(function* () {
      const workflow = hotelWith(new Ledger(), () => Effect.never, { timeout: "10 seconds" })
      const limits = yield* Effect.forEach(["1 second", "1 minute"] as const, (compensationTimeout) =>
        Effect.map(settle(workflow.run("4A", { compensationTimeout })), (exit) => {
          const [why] = whyOf(errorOf(exit) as CompensationFailed)
          return Duration.toSeconds((why as CompensationTimeout).duration)
        })
      )
      expect(limits).toEqual([1, 10])
    })
  )

  it.effect("an uninterruptible compensation may finish after the timeout, but no further compensation starts", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const stubborn = () => Effect.uninterruptible(Effect.andThen(Effect.sleep("5 seconds"), ledger.undo("hotel")))
      const run = trip({ ...written(ledger), hotel: stubborn }, failing).run("4A", { compensationTimeout: "1 second" })
      const fiber = yield* Effect.forkChild(Effect.andThen(Effect.exit(run), Clock.currentTimeMillis))
      yield* TestClock.adjust("1 minute")
      expect(ended(fiber)).toMatchObject({ value: 5_020 })
      expect(ledger.undone).toEqual(["hotel"])
    })
  )
})
