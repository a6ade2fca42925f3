/** A blocked run names the signal whose handler failed, however it failed, so that an operator can skip that signal. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, Down, play } from "../../../support/business.ts"

class Job extends Workflow.durable("Job", { timeout: "1 day" })
  .signals({ Note: {}, Finish: {} })
  .state("Open", Schema.Void, ["Done"])
  .exit("Done")
  .start("Open") {}

const withClient = Effect.provide(Durable.client(Job))
const start = withClient(Durable.start(Job, undefined, { id: "j" }))
const send = (signal: "Note" | "Finish") => withClient(Effect.delay(Job.signal("j", signal), "1 second"))
const jobLater = withClient(Effect.delay(Durable.get(Job, "j"), "1 minute"))
const skipSignal = withClient(Durable.retry(Job, "j", { skipSignal: true }))

it.live.each([
  ["dies", Effect.die("broken")],
  ["interrupts itself", Effect.interrupt],
  ["joins an interrupted fiber", Effect.flatMap(Effect.forkChild(Effect.interrupt), Fiber.join)]
] as const)("`skipSignal` frees a run whose `.on` handler %s", ([, failure]) =>
  play(function* () {
    const Open = Job.wait("Open", { Finish: ({ to }) => to.Done() }).on({ Note: () => failure })
    yield* boot(Durable.layer(Job.implement({ Open })))
    yield* Effect.all([start, send("Note"), send("Finish")])
    expect(yield* jobLater).toMatchObject({ status: "blocked", reason: expect.stringContaining("at signal 'Note'") })
    yield* skipSignal
    expect(yield* jobLater).toMatchObject({ status: "done" })
  })
)

it.live("a signal is not blamed if the main handler fails while the signal's handler is running", () =>
  play(function* () {
    const Open = Job.task("Open", () => Effect.delay(Effect.fail(new Down()), "5 seconds")).on({
      Note: ({ stay }) => Effect.as(Effect.sleep("10 seconds"), stay()),
      Finish: ({ to }) => to.Done()
    })
    yield* boot(Durable.layer(Job.implement({ Open })))
    yield* Effect.all([start, send("Note")])
    expect(yield* jobLater).toMatchObject({ status: "blocked", reason: expect.not.stringContaining("signal") })
    expect(yield* Effect.flip(skipSignal)).toMatchObject({ _tag: "RunNotReady" })
  })
)
