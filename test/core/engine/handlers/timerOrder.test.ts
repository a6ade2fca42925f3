/**
 * Pins the order of events that are due at the same instant, on which users' tests in virtual time rely. It depends on
 * each request starting the deadline's sleep again, so these tests fail if a wait keeps one sleep for all its requests.
 */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Effect, Fiber, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"

class Offer extends Workflow.define("Offer")
  .signal("Ask", Schema.Void, { reply: Schema.Void })
  .signal("Accept")
  .state("Open", Schema.Void, ["Accepted", "Expired"])
  .exit("Accepted")
  .exit("Expired")
  .start("Open") {}

type Context = Pick<Workflow.Context<typeof Offer, "Open">, "run" | "to">

const opens = {
  "a wait": Offer.wait("Open", { Ask: ({ stay }) => stay(), Accept: ({ to }) => to.Accepted() }),
  "`.on`": Offer.task("Open", () => Effect.never).on({ Ask: ({ stay }) => stay(), Accept: ({ to }) => to.Accepted() })
}

describe.each(Object.entries(opens))("after a request to %s", (_, open) => {
  const offerOf = (expired: Array<string> = []) =>
    Offer.implement({
      Open: open.after("10 seconds", ({ run, to }: Context) => {
        expired.push(run.id)
        return to.Expired()
      })
    })

  it.effect("a signal that was scheduled before the request, for the instant of the deadline, is in time", () =>
    Effect.gen(function* () {
      const run = yield* offerOf().fork()
      yield* TestClock.adjust("1 second")
      yield* Effect.forkChild(Effect.delay(run.signal("Accept"), "9 seconds"))
      yield* TestClock.adjust("1 second")
      yield* run.signal("Ask")
      yield* TestClock.adjust("8 seconds")
      expect(yield* Fiber.join(run.fiber)).toMatchObject({ _tag: "Accepted" })
    })
  )

  it.effect("a run expires after another run that has the same deadline", () =>
    Effect.gen(function* () {
      const expired: Array<string> = []
      const offer = offerOf(expired)
      const asked = yield* offer.fork(undefined, { id: "asked" })
      yield* offer.fork(undefined, { id: "idle" })
      yield* TestClock.adjust("1 second")
      yield* asked.signal("Ask")
      yield* TestClock.adjust("9 seconds")
      expect(expired).toEqual(["idle", "asked"])
    })
  )

  it.effect("no sleep is left over when the run has ended", () =>
    Effect.gen(function* () {
      const test = yield* TestClock.testClockWith(Effect.succeed)
      let sleeping = 0
      const sleep: Clock.Clock["sleep"] = (duration) =>
        Effect.acquireUseRelease(
          Effect.sync(() => sleeping++),
          () => test.sleep(duration),
          () => Effect.sync(() => sleeping--)
        )
      const run = yield* Effect.provideService(offerOf().fork(), Clock.Clock, { ...test, sleep })
      for (let n = 0; n < 3; n++) yield* Effect.andThen(run.signal("Ask"), TestClock.adjust("1 second"))
      expect(sleeping).toBe(1)
      yield* Fiber.interrupt(run.fiber)
      expect(sleeping).toBe(0)
    })
  )
})
