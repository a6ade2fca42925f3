/** Runs that an old process parks during a rolling deploy get the new handlers, no matter how the old process ends. */
import { expect, it } from "@effect/vitest"
import { Clock, Effect, Exit, Layer, Schema, Scope } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { handlersNoteName } from "../../../../src/durable/journal/storedNames.ts"
import { manyOwners } from "../../../simulator/world/manyOwners.ts"
import { memoryJournal } from "../../kinds.ts"

class Job extends Workflow.durable("Job", { timeout: Infinity })
  .signal("Go")
  .state("Wait", Schema.Void, ["Done"])
  .exit("Done")
  .start("Wait") {}

const Wait = Job.wait("Wait", { Go: ({ to }) => to.Done() })
const [plain, timed] = [Job.implement({ Wait }), Job.implement({ Wait: Wait.after(1, ({ to }) => to.Done()) })]

const minutes = (count: number) => Effect.repeat(TestClock.adjust("30 seconds"), { times: 2 * count - 1 })

// Both processes are alive during the deploy. The old one is killed while a run that it executed is waiting.
it.effect.each(["before", "after"])(
  "a timer from new code fires for a run that old code left waiting (start of the old process: %s the new one)",
  (when) =>
    Effect.gen(function* () {
      const real = yield* Effect.flatten(memoryJournal)
      const connect = manyOwners(real)
      // An idle process does not poll its journal under an adjustable clock, so hide `adjust`.
      const { adjust: _, ...clock } = yield* TestClock.testClockWith(Effect.succeed)
      let searches = 0
      const start = Effect.fnUntraced(function* (job: typeof plain) {
        let isAlive = true
        const journal: Durable.Journal = {
          ...connect(),
          note: (name, text) => (isAlive ? real.note(name, text) : Effect.die("killed")),
          wakeWaiting: (...given) => Effect.tap(real.wakeWaiting(...given), () => Effect.sync(() => searches++))
        }
        const scope = yield* Scope.fork(yield* Effect.scope)
        const layer = Layer.provide(Durable.layer(job), Layer.succeed(Durable.Journal, journal))
        const services = yield* Effect.provideService(Layer.buildWithScope(layer, scope), Clock.Clock, clock)
        yield* minutes(1)
        const kill = Effect.suspend(() => {
          isAlive = false
          return Scope.close(scope, Exit.void)
        })
        return { services, kill }
      })
      const first = yield* start(when === "before" ? plain : timed)
      const second = yield* start(when === "before" ? timed : plain)
      const old = when === "before" ? first : second
      yield* minutes(10)
      yield* Effect.provide(Durable.start(Job, undefined, { id: "j" }), old.services)
      yield* minutes(1)
      expect((yield* real.find("Job", "j"))?.status).toBe("waiting")
      yield* old.kill
      yield* minutes(20)
      expect((yield* real.find("Job", "j"))?.status).toBe("done")
      expect(yield* real.note(handlersNoteName("Job"))).toContain("limit")
      expect(searches).toBe(2)
    })
)
