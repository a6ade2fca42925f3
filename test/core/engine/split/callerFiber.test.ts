/**
 * As an optimization, a simple split runs in the calling fiber and manages its own timeout timer. Users must not be
 * able to tell.
 */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Deferred, Effect, Exit, Fiber, Logger, Option, References, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, JoinTimeout, Workflow } from "sluice"

class Quote extends Workflow.define("Quote")
  .state("Ask", Schema.Void, ["Book"])
  .state("Book", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

type Context = Pick<Workflow.Context<typeof Quote, "Ask">, "to">

const waiting = Quote.split("Ask", { a: () => Effect.yieldNow })
const failing = Quote.split("Ask", { a: () => Effect.andThen(Effect.yieldNow, Effect.fail("down")) })
const book = ({ to }: Context) => to.Book()

describe.each(["join", "catch", "catch of a join that fails later"] as const)(
  "Effects in a split's handlers (kind of handler: %s)",
  (place) => {
    const handlerOf = <E, R>(effect: Effect.Effect<unknown, E, R>) => {
      const then = ({ to }: Context) => Effect.as(effect, to.Book())
      if (place === "join") return waiting.join(Join.all, then)
      if (place === "catch") return failing.join(Join.all, book).catch(then)
      return waiting
        .join(Join.all, ({ to }) => Effect.as(Effect.andThen(Effect.yieldNow, Effect.fail("down")), to.Book()))
        .catch(then)
    }

    it.effect("a fiber stays alive until the run ends if a handler forks it", () =>
      Effect.gen(function* () {
        const log: Array<string> = []
        const note = (what: string) => Effect.sync(() => log.push(what))
        const child = Effect.forkChild(Effect.ensuring(Effect.never, note("child ended")), { startImmediately: true })
        const Ask = handlerOf(
          Effect.andThen(
            child,
            Effect.addFinalizer(() => note("released"))
          )
        )
        yield* Quote.implement({ Ask, Book: ({ to }) => Effect.as(note("booked"), to.Done()) }).run()
        expect(log).toEqual(["released", "booked", "child ended"])
      })
    )

    it.effect("a defect's stack trace names the failed state exactly once", () =>
      Effect.gen(function* () {
        const Ask = handlerOf(Effect.andThen(Effect.yieldNow, Effect.die("boom")))
        const cause = yield* Effect.flip(Effect.sandbox(Quote.implement({ Ask, Book: ({ to }) => to.Done() }).run()))
        expect(Option.getOrThrow(Workflow.failureContext(cause)).state).toBe("Ask")
        expect(Cause.pretty(cause).match(/Quote\.Ask/g)).toHaveLength(1)
      })
    )
  }
)

it.effect("the state's name is attached to a branch's log messages, but not to the caller's later messages", () =>
  Effect.gen(function* () {
    const states: Array<unknown> = []
    const logger = Logger.make(({ fiber }) => {
      states.push(fiber.getRef(References.CurrentLogAnnotations)["workflow.state"])
    })
    const Ask = Quote.split("Ask", { a: () => Effect.log("asking") }).join(Join.all, book)
    const run = Quote.implement({ Ask, Book: ({ to }) => to.Done() }).run()
    yield* Effect.provide(Effect.andThen(run, Effect.log("after")), Logger.layer([logger]))
    expect(states).toEqual(["Ask", undefined])
  })
)

it.effect("a split's join handler gets the whole timeout again after the branches", () =>
  Effect.gen(function* () {
    const Ask = Quote.split("Ask", { a: () => Effect.sleep(60) })
      .join(Join.all, ({ to }) => Effect.as(Effect.sleep(120), to.Book()))
      .timeout(100)
    const fiber = yield* Effect.forkChild(Quote.implement({ Ask, Book: ({ to }) => to.Done() }).run())
    yield* TestClock.adjust(159)
    expect(fiber.pollUnsafe()).toBeUndefined()
    yield* TestClock.adjust(1)
    expect(yield* Effect.flip(Fiber.join(fiber))).toBeInstanceOf(JoinTimeout)
  })
)

describe("split timeouts on the real clock", () => {
  const timers = () => process.getActiveResourcesInfo().filter((resource) => resource === "Timeout").length
  const quoteOf = (branch: Effect.Effect<unknown>, millis: number) =>
    Quote.implement({
      Ask: Quote.split("Ask", { a: () => branch })
        .join(Join.allSettled({ within: "1 hour" }), book)
        .timeout(millis),
      Book: ({ to }) => to.Done()
    }).run()

  it.live("a timeout interrupts the branches and waits for their finalizers", () =>
    Effect.gen(function* () {
      const released = yield* Deferred.make<void>()
      const release = Effect.andThen(Effect.yieldNow, Deferred.succeed(released, undefined))
      const exit = yield* Effect.exit(quoteOf(Effect.ensuring(Effect.never, release), 1))
      expect(Exit.isFailure(exit) && Cause.squash(exit.cause)).toBeInstanceOf(JoinTimeout)
      expect(yield* Deferred.isDone(released)).toBe(true)
    })
  )

  it("no timer remains if the branches finish synchronously", () => {
    const before = timers()
    expect(
      Effect.runSync(
        quoteOf(
          Effect.suspend(() => Effect.void),
          3_600_000
        )
      )
    ).toMatchObject({ _tag: "Done" })
    expect(timers()).toBe(before)
  })

  it("no timer remains after the branches finish or are interrupted", () => {
    const [gate, before] = [Deferred.makeUnsafe<void>(), timers()]
    const ending = Effect.runFork(quoteOf(Deferred.await(gate), 3_600_000))
    const interrupted = Effect.runFork(quoteOf(Effect.never, 3_600_000))
    expect(timers()).toBe(before + 4)
    Deferred.doneUnsafe(gate, Exit.void)
    interrupted.interruptUnsafe()
    expect([ending.pollUnsafe()?._tag, interrupted.pollUnsafe()?._tag, timers()]).toEqual([
      "Success",
      "Failure",
      before
    ])
  })
})
