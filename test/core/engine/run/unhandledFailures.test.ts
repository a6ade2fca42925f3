/** Tests that a run's failure is logged exactly once if no caller receives it, and not at all if a caller does. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Fiber, Logger, References, Schema, Scope, Stream } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Workflow } from "sluice"
import { Boom, settle, succeedAfter } from "../../../support/runs.ts"
import { strangeErrors } from "../../../support/strange.ts"

class Booking extends Workflow.define("Booking")
  .state("Charge", Schema.Number, ["Ship"])
  .state("Ship", Schema.Number, ["Shipped"])
  .exit("Shipped", Schema.String)
  .start("Charge") {}

const Charge = Booking.task("Charge", ({ payload, to }) => Effect.succeed(to.Ship(payload)))

/**
 * Builds a workflow that executes `ship` after as many milliseconds as its input says. `undo` compensates the charge.
 */
const booking = <E>(ship: Effect.Effect<string, E>, undo: Effect.Effect<unknown, unknown> = Effect.void) =>
  Booking.implement({
    Charge: Charge.undo(({ result }) => result?._tag === "Ship" && undo, { grace: 0, retry: { times: 0 } }),
    Ship: ({ payload, to }) =>
      Effect.map(payload === 0 ? ship : Effect.andThen(Effect.sleep(payload), ship), to.Shipped)
  })

type Handle = Workflow.RunHandleWithEvents<typeof Booking, unknown>

const boom = new Boom({ id: "bad" })
const noRefund = Effect.fail(new Error("no refund"))

interface Line {
  readonly level: string
  readonly message: unknown
  readonly cause: Cause.Cause<unknown>
  readonly annotations: Readonly<Record<string, unknown>>
}

/** Returns the lines that are logged while an Effect runs. */
const logged = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.gen(function* () {
    const lines: Array<Line> = []
    const logger = Logger.make<unknown, void>(({ cause, fiber, logLevel, message }) => {
      const annotations = { ...fiber.getRef(References.CurrentLogAnnotations) }
      lines.push({ level: logLevel, message, cause, annotations })
    })
    yield* Effect.provide(effect, Logger.layer([logger]))
    return lines
  })

const summarize = ({ annotations, level, message }: Line) => ({
  level,
  message,
  run: `${annotations["workflow.name"]} ${annotations["workflow.run.id"]}`
})

const unawaited = { level: "Error", message: ["Forked run failed, and no fiber awaits its result"], run: "Booking b-1" }
const notUndone = { level: "Error", message: ["Compensations of an interrupted run failed"], run: "Booking b-1" }

describe("logging the failure of a forked run", () => {
  it.effect("a failure is logged only if the fiber that awaited it has given up, however it waited", () =>
    Effect.gen(function* () {
      const waits: ReadonlyArray<(fiber: Handle["fiber"]) => Effect.Effect<unknown, unknown>> = [
        Fiber.join,
        Fiber.await,
        (fiber) => Fiber.joinAll([fiber]),
        (fiber) => Fiber.awaitAll([fiber])
      ]
      for (const wait of waits)
        for (const patienceMillis of [5, 50]) {
          const lines = yield* logged(
            Effect.gen(function* () {
              const { fiber } = yield* booking(Effect.fail(boom)).fork(10, { id: "b-1" })
              yield* Effect.forkChild(Effect.exit(Effect.timeout(wait(fiber), patienceMillis)))
              yield* TestClock.adjust(100)
            })
          )
          expect(lines.map(summarize)).toEqual(patienceMillis < 10 ? [unawaited] : [])
        }
    })
  )

  it.effect("a failure or defect is logged with its cause if no fiber awaits the run", () =>
    Effect.gen(function* () {
      for (const input of [0, 10]) {
        for (const fail of [Effect.fail(boom), Effect.die(boom)]) {
          const lines = yield* logged(
            Effect.gen(function* () {
              yield* booking(fail).fork(input, { id: "b-1" })
              yield* TestClock.adjust(100)
            })
          )
          expect(lines.map(summarize)).toEqual([unawaited])
          expect(Cause.pretty(lines[0]!.cause)).toMatch(/^Boom.*id: "bad"/s)
        }
      }
    })
  )

  it.effect("a failed rollback is logged if the caller reads the run's events but never awaits its result", () =>
    Effect.gen(function* () {
      const lines = yield* logged(
        Effect.gen(function* () {
          const { events } = yield* booking(Effect.fail(boom), noRefund).fork(10, { id: "b-1", events: true })
          const watching = yield* Effect.forkChild(Stream.runCollect(events))
          yield* TestClock.adjust(100)
          expect((yield* Fiber.join(watching)).at(-1)?._tag).toBe("RunFinished")
        })
      )
      expect(lines.map(summarize)).toEqual([unawaited])
      expect(Cause.squash(lines[0]!.cause)).toMatchObject({ name: "CompensationFailed" })
    })
  )

  /** Forks a run in a scope that closes as soon as `use` ends. Its rollback takes a while. */
  const loggedInScope = (input: number, use: (run: Handle) => Effect.Effect<unknown, unknown>) =>
    Effect.flatMap(booking(Effect.fail(boom), Effect.sleep(5)).fork(input, { id: "b-1", events: true }), use).pipe(
      Effect.scoped,
      settle,
      logged
    )
  const untilUndoing = ({ changes }: Handle) =>
    Stream.runDrain(Stream.takeUntil(changes, ({ status }) => status === "undoing"))

  it.effect.each<readonly [string, (run: Handle) => Effect.Effect<unknown, unknown>]>([
    ["the last snapshot", ({ changes }) => Stream.runDrain(changes)],
    ["the last event", ({ events }) => Stream.runDrain(events)],
    ["the start of the rollback", untilUndoing],
    ["interrupting the rollback", (run) => Effect.andThen(untilUndoing(run), run.interrupt)]
  ])("a failure is logged once if its watcher closes the scope (after: %s)", ([_, watch]) =>
    Effect.gen(function* () {
      for (const input of [0, 10]) {
        const lines = yield* loggedInScope(input, watch)
        expect(lines.map(summarize)).toEqual([unawaited])
        expect(Cause.pretty(lines[0]!.cause)).toMatch(/^Boom.*id: "bad"/s)
      }
    })
  )

  it.effect.each<readonly [string, (run: Handle) => Effect.Effect<unknown, unknown>]>([
    ["after its snapshots", (run) => Effect.andThen(Stream.runDrain(run.changes), run.await)],
    ["after its events", (run) => Effect.andThen(Stream.runDrain(run.events), run.await)],
    ["beside its snapshots", (run) => Effect.all([run.await, Stream.runDrain(run.changes)], { concurrency: 2 })],
    [
      "in a fiber that outlives the scope",
      (run) => Effect.andThen(Effect.forkDetach(run.await, { startImmediately: true }), untilUndoing(run))
    ]
  ])("a failure is not logged if its watcher also awaits it (when: %s)", ([_, watch]) =>
    Effect.gen(function* () {
      for (const input of [0, 10]) expect(yield* loggedInScope(input, watch)).toEqual([])
    })
  )

  it.effect("a failure is not logged if a fiber begins to await it after another has interrupted the rollback", () =>
    Effect.gen(function* () {
      const lines = yield* loggedInScope(10, (run) =>
        Effect.gen(function* () {
          yield* untilUndoing(run)
          yield* Effect.forkChild(run.interrupt, { startImmediately: true })
          yield* run.await
        })
      )
      expect(lines).toEqual([])
    })
  )

  it.effect("a failure is not logged if another fiber joins or awaits the run's fiber", () =>
    Effect.gen(function* () {
      const fail = booking(Effect.fail(boom))
      const waits: ReadonlyArray<(fiber: Fiber.Fiber<unknown, unknown>) => Effect.Effect<unknown>> = [
        (fiber) => Effect.exit(Fiber.join(fiber)),
        (fiber) => Fiber.await(fiber),
        (fiber) => Fiber.awaitAll([fiber]),
        (fiber) => Effect.exit(Fiber.joinAll([fiber]))
      ]
      for (const input of [0, 10]) {
        for (const wait of waits) {
          const lines = yield* logged(
            Effect.gen(function* () {
              const { fiber } = yield* fail.fork(input)
              const waiting = yield* Effect.forkChild(wait(fiber), { startImmediately: true })
              yield* TestClock.adjust(100)
              yield* Fiber.join(waiting)
            })
          )
          expect(lines).toEqual([])
        }
      }
    })
  )

  it.effect("a failure is not logged if another fiber is waiting for the run through its handle", () =>
    Effect.gen(function* () {
      const fail = booking(Effect.fail(boom))
      const waits: ReadonlyArray<(handle: Workflow.RunHandle<typeof Booking, unknown>) => Effect.Effect<unknown>> = [
        (handle) => handle.await,
        ({ fiber }) => Effect.exit(Fiber.join(fiber)),
        ({ fiber }) => Effect.exit(Fiber.joinAll([fiber]))
      ]
      for (const input of [0, 10]) {
        for (const wait of waits) {
          const lines = yield* logged(
            Effect.gen(function* () {
              const handle = yield* fail.fork(input)
              const waiting = yield* Effect.forkChild(wait(handle), { startImmediately: true })
              yield* TestClock.adjust(100)
              yield* Fiber.join(waiting)
            })
          )
          expect(lines).toEqual([])
        }
      }
    })
  )

  it.effect("a failure is logged if the caller has stopped awaiting the run's fiber", () =>
    Effect.gen(function* () {
      const lines = yield* logged(
        Effect.gen(function* () {
          const { fiber } = yield* booking(Effect.fail(boom)).fork(100, { id: "b-1" })
          yield* Effect.forkChild(Effect.timeoutOption(Fiber.await(fiber), 10))
          yield* TestClock.adjust(1_000)
        })
      )
      expect(lines.map(summarize)).toEqual([unawaited])
    })
  )

  it.effect("a run's failure is logged if the caller timed out while awaiting the run", () =>
    Effect.gen(function* () {
      const lines = yield* logged(
        Effect.gen(function* () {
          const handle = yield* booking(Effect.fail(boom)).fork(100, { id: "b-1" })
          yield* Effect.forkChild(Effect.timeoutOption(handle.await, 10))
          yield* TestClock.adjust(1_000)
        })
      )
      expect(lines.map(summarize)).toEqual([unawaited])
    })
  )

  it.effect("a run's failure is logged if the caller obtained the run's fiber but never awaited that fiber", () =>
    Effect.gen(function* () {
      const lines = yield* logged(
        Effect.gen(function* () {
          const { fiber } = yield* booking(Effect.fail(boom)).fork(100, { id: "b-1" })
          yield* TestClock.adjust(1_000)
          expect(fiber.pollUnsafe()?._tag).toBe("Failure")
        })
      )
      expect(lines.map(summarize)).toEqual([unawaited])
    })
  )

  it.effect("Effect's `UnhandledLogLevel` sets the level of the log message, or turns the message off", () =>
    Effect.gen(function* () {
      const lines = (level: "Warn" | undefined) =>
        booking(Effect.fail(boom))
          .fork(0, { id: "b-1" })
          .pipe(
            Effect.andThen(TestClock.adjust(100)),
            Effect.provideService(References.UnhandledLogLevel, level),
            logged,
            Effect.map((lines) => lines.map(summarize))
          )
      expect(yield* lines("Warn")).toEqual([{ ...unawaited, level: "Warn" }])
      expect(yield* lines(undefined)).toEqual([])
    })
  )

  it.effect("a run still fails with its original error if the logger throws while reporting that error", () =>
    Effect.gen(function* () {
      const failing = Logger.make<unknown, void>(() => {
        throw new Error("disk full")
      })
      for (const [, error] of strangeErrors) {
        const handle = yield* Effect.provide(booking(Effect.fail(error)).fork(0), Logger.layer([failing]))
        yield* TestClock.adjust(100)
        expect(Object.is(Cause.squash(yield* Effect.flip(Effect.sandbox(Fiber.join(handle.fiber)))), error)).toBe(true)
      }
    })
  )
})

describe("logging for interrupted runs", () => {
  it.effect("an interrupted run logs nothing if all of its compensations succeed", () =>
    Effect.gen(function* () {
      const workflow = booking(Effect.never)
      const lines = yield* logged(
        Effect.gen(function* () {
          const handle = yield* workflow.fork(0)
          const running = yield* Effect.forkChild(workflow.run(0))
          yield* TestClock.adjust(10)
          yield* handle.interrupt
          yield* Fiber.interrupt(running)
          const scope = yield* Scope.make()
          yield* Scope.provide(workflow.fork(0), scope)
          yield* TestClock.adjust(10)
          yield* Scope.close(scope, yield* Effect.exit(Effect.void))
        })
      )
      expect(lines).toEqual([])
    })
  )

  it.effect("a failed compensation is logged once, however the run was interrupted", () =>
    Effect.gen(function* () {
      const workflow = booking(Effect.never, noRefund)
      class Outer extends Workflow.define("Outer")
        .state("Book", Schema.Number, ["Done"])
        .exit("Done", Schema.String)
        .start("Book") {}
      const outer = Outer.implement({
        *Book({ payload, to }) {
          const { payload: shipped } = yield* workflow.run(payload, { id: "b-1" })
          return to.Done(shipped)
        }
      })
      const options = { id: "b-1" }
      const interrupted: ReadonlyArray<Effect.Effect<unknown, unknown, Scope.Scope>> = [
        Effect.flatMap(workflow.fork(0, options), ({ interrupt }) => Effect.andThen(Effect.sleep(10), interrupt)),
        Effect.flatMap(Effect.forkChild(workflow.run(0, options)), (fiber) =>
          Effect.andThen(Effect.sleep(10), Fiber.interrupt(fiber))
        ),
        Effect.flatMap(Effect.forkChild(outer.run(0)), (fiber) =>
          Effect.andThen(Effect.sleep(10), Fiber.interrupt(fiber))
        ),
        Effect.timeoutOption(workflow.run(0, options), 10),
        Effect.race(workflow.run(0, options), succeedAfter(10, "first")),
        Effect.andThen(Effect.scoped(workflow.fork(0, options)), Effect.void)
      ]
      for (const effect of interrupted) {
        const lines = yield* logged(settle(effect))
        expect(lines.map(summarize)).toEqual([notUndone])
        expect(Cause.pretty(lines[0]!.cause)).toMatch(/^CompensationFailed: .*'Charge': Error: no refund/s)
      }
    })
  )

  it.effect("a child's failed compensation is logged once when its parent is interrupted from outside", () =>
    Effect.gen(function* () {
      class Caller extends Workflow.define("Caller")
        .state("Book", Schema.Number, ["Done"])
        .exit("Done", Schema.String)
        .start("Book") {}
      class Called extends Workflow.define("Called")
        .state("Charge", Schema.Number, ["Ship"])
        .state("Ship", Schema.Number, ["Shipped"])
        .exit("Shipped", Schema.String)
        .failure(CompensationFailed)
        .start("Charge") {}
      const Book = Caller.task(
        "Book",
        Workflow.call(Called, ({ payload }) => payload, {
          Shipped: ({ result, to }) => to.Done(result)
        })
      )
      const services = Workflow.layer(
        Called.implement({
          Charge: Called.task("Charge", ({ payload, to }) => to.Ship(payload)).undo(() => noRefund, {
            retry: { times: 0 }
          }),
          Ship: ({ to }) => Effect.as(Effect.never, to.Shipped("never"))
        })
      )
      const caller = Caller.implement({ Book })
      const options = { id: "c-1" }
      const interrupted = yield* logged(
        settle(Effect.timeoutOption(Effect.provide(caller.run(0, options), services), 10))
      )
      expect(interrupted.map(summarize)).toEqual([{ ...notUndone, run: "Caller c-1" }])
      const timedOut = caller.run(0, { ...options, timeout: 10 })
      expect(yield* logged(settle(Effect.provide(timedOut, services)))).toEqual([])
    })
  )
})

describe("starting a workflow inside a handler", () => {
  class Shop extends Workflow.define("Shop").state("Sell", Schema.Void, ["Sold"]).exit("Sold").start("Sell") {}

  // The warning is logged once, although the handler executes twice.
  it.effect.each([0, 10])(
    "a warning recommends `Workflow.call` when a handler directly starts a workflow that has compensations (duration of that workflow in ms: %i)",
    (millis) =>
      Effect.gen(function* () {
        const workflow = booking(Effect.succeed("box"))
        const shop = Shop.implement({ Sell: ({ to }) => Effect.as(workflow.run(millis), to.Sold()) })
        expect(yield* logged(settle(workflow.run(millis)))).toEqual([])
        const lines = yield* logged(settle(Effect.andThen(shop.run(), shop.run())))
        expect(lines).toMatchObject([
          {
            level: "Warn",
            message: [
              "A handler of workflow 'Shop' has started a run of 'Booking', whose completed steps are not undone if 'Shop' fails. To undo them, use `Workflow.call`"
            ]
          }
        ])
      })
  )
})
