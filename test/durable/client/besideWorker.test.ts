/** A `Durable.client` that shares its journal with the worker of its workflow. No journal notifies a process of its own writes. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Latch, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { memoryJournal, sqliteJournal } from "../kinds.ts"

class Job extends Workflow.define("Job")
  .signal("Go", Schema.Void)
  .state("Wait", Schema.Void, ["Work"])
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Wait") {}

describe("a client beside a worker", () => {
  it.live.each([
    { name: "memory", journal: memoryJournal },
    { name: "SQLite", journal: sqliteJournal }
  ])("has its starts, signals and retries taken up at once in $name", ({ journal }) =>
    Effect.gen(function* () {
      const working = Latch.makeUnsafe()
      let attempts = 0
      const job = Job.implement({
        Wait: Job.wait("Wait", { Go: ({ to }) => (++attempts === 1 ? Effect.die("down") : Effect.succeed(to.Work())) }),
        Work: Job.task("Work", () => Effect.andThen(working.open, Effect.never)).on({ Go: ({ to }) => to.Done() })
      })
      const shared = Layer.succeed(Durable.Journal, yield* Effect.flatten(journal))
      yield* Layer.build(Layer.provide(Durable.layer(job), shared))
      const until = (wanted: string) =>
        Effect.repeat(Effect.delay(Durable.get(Job, "j"), 20), { until: ({ status }) => status === wanted })
      const ended = yield* Effect.gen(function* () {
        yield* Effect.sleep(100)
        yield* Durable.start(Job, undefined, { id: "j" })
        yield* until("waiting")
        yield* Job.signal("j", "Go")
        yield* until("failed")
        yield* Durable.retry(Job, "j")
        yield* working.await
        yield* Job.signal("j", "Go")
        return yield* Durable.wait(Job, "j")
      }).pipe(Effect.provide(Layer.provide(Durable.client(Job), shared)), Effect.timeout("20 seconds"))
      expect(ended._tag).toBe("Done")
    })
  )
})
