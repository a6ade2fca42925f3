import { expect, it } from "@effect/vitest"
import { Clock, Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, playWith } from "../../../support/business.ts"

class Call extends Workflow.durable("Call", { timeout: "7 days" })
  .signal("Ring")
  .state("Dial", Schema.Void, ["Wait"])
  .state("Wait", Schema.Void, ["Answered"])
  .exit("Answered")
  .exit("Late")
  .phase("Open", ["Dial", "Wait"], ["Late"])
  .start("Dial") {}

it.live("a phase's deadline that fails during a delay keeps its date, and the wait takes no signal meanwhile", () =>
  playWith(Durable.client(Call))(function* () {
    const calls: Array<number> = []
    const members = {
      Dial: Call.task("Dial", ({ to }) => to.Wait.after("10 minutes")),
      Wait: Call.wait("Wait", { Ring: ({ to }) => to.Answered() })
    }
    const phase = Workflow.phase(Call, "Open", members, (step) =>
      step.after(
        () => new Date(calls.length === 0 ? 60_000 : 3_000_000),
        ({ to }) =>
          Effect.flatMap(Clock.currentTimeMillis, (now) =>
            calls.push(now) === 1 ? Effect.fail("Down") : Effect.succeed(to.Late())
          )
      )
    )
    yield* boot(Durable.layer(Call.implement(phase, { policy: (step) => step.retry({ times: 3, delay: 20_000 }) })))
    yield* Durable.start(Call, undefined, { id: "c" })
    yield* Effect.delay(Durable.signal(Call, "c", { signal: "Ring" }), "70 seconds")
    expect([(yield* Durable.wait(Call, "c"))._tag, calls.length]).toEqual(["Late", 2])
  })
)
