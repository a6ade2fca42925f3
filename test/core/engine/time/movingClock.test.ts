/** A real clock moves between two readings, so a timer may become due at any line of the engine. */
import { expect, it } from "@effect/vitest"
import { Clock, Effect, Schema } from "effect"
import { Workflow } from "sluice"
import { passing } from "../../../support/processes.ts"

const hour = 3_600_000

/** Runs an Effect on a clock that gains a millisecond each time it is read. */
const onMovingClock = <A, E>(effect: Effect.Effect<A, E>): Effect.Effect<A, E> =>
  Clock.clockWith((clock) => {
    let gainedMillis = 0
    const now = () => clock.currentTimeMillisUnsafe() + gainedMillis++
    const moving = { ...clock, currentTimeMillisUnsafe: now, currentTimeMillis: Effect.sync(now) }
    return Effect.provideService(effect, Clock.Clock, moving)
  })

class Reminder extends Workflow.define("Reminder")
  .state("Remind", Schema.Boolean, ["Remind", "Over"])
  .exit("Over", Schema.Finite)
  .start("Remind") {}

it.live("a timer that is running when a delay begins fires during the delay, however soon it is due", () =>
  Effect.gen(function* () {
    const firesEarly = (afterMillis: number) => {
      const reminder = Reminder.implement({
        Remind: Reminder.task("Remind", ({ payload: isFirst, to }) =>
          isFirst ? Effect.succeed(to.Remind.after(hour, false)) : Effect.never
        ).after(afterMillis, ({ to }) => Effect.map(Clock.currentTimeMillis, to.Over), { since: "first" })
      })
      return Effect.map(passing(onMovingClock(reminder.run(true))), ({ payload }) => payload < hour)
    }
    const early = yield* Effect.forEach(
      Array.from({ length: 60 }, (_, index) => index + 1),
      firesEarly
    )
    // The shortest timers fire in the first visit. The next ones expire just before the delay, and wait for its end.
    expect(early.map((isEarly) => (isEarly ? "early " : "late ")).join("")).toMatch(/^(early )*(late )*(early ){20,}$/)
  })
)
