/**
 * At start-up, a worker logs how many runs it found in the journal. Runs that the application starts in the meantime
 * must not be counted.
 */
import { expect, it } from "@effect/vitest"
import { DateTime, Effect, Latch, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { logsOf } from "../../../environments/logs.ts"

class Job extends Workflow.durable("Job", { timeout: Infinity })
  .signal("Go", Schema.String)
  .signal("Stop", Schema.String)
  .state("Wait", Schema.Int, ["Work"])
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Wait") {}

const job = Job.implement({
  Wait: Job.wait("Wait", { Go: ({ to }) => to.Work() }),
  Work: Job.wait("Work", { Stop: ({ to }) => to.Done() })
})

const cases = ["start", "late answer", "client", "signal"].flatMap((way) =>
  ["own", "list"].flatMap((slow) => [0, 2].map((earlier) => ({ way, slow, earlier })))
)

// A journal method is held up during start-up, so that a new run is created before the worker counts the runs.
it.effect.each(cases)(
  "a worker does not count newly created runs in its start-up log message (existing runs: $earlier, source of the new run: $way, slow journal method: $slow)",
  ({ earlier, slow, way }) =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const client = Layer.provide(Durable.client(Job), Layer.succeed(Durable.Journal, make(memory)))
      const later = Durable.start(Job, 0, { at: DateTime.makeUnsafe("2200-01-01") })
      yield* Effect.provide(Effect.replicateEffect(later, earlier), client)

      const [inner, started] = [make(memory), Latch.makeUnsafe()]
      const before = (name: string) => (name === slow ? started.await : Effect.void)
      const journal = Layer.succeed(Durable.Journal, {
        ...inner,
        own: (...given) => Effect.andThen(before("own"), inner.own(...given)),
        list: (...given) => Effect.andThen(before("list"), inner.list(...given)),
        create: (run) => Effect.tap(inner.create(run), way === "late answer" ? Effect.sleep(100) : Effect.void)
      })
      const start = Effect.gen(function* () {
        if (way === "signal") yield* Durable.signal(Job, "new", { signal: "Go", payload: "", start: { input: 0 } })
        else if (way === "client") yield* Effect.provide(Durable.start(Job, 0), client)
        else yield* Durable.start(Job, 0)
      })
      const { lines, logger } = logsOf("Info")
      yield* Effect.gen(function* () {
        if (slow === "list") yield* TestClock.adjust(1)
        yield* Effect.forkChild(start, { startImmediately: true })
        yield* TestClock.adjust(1)
        yield* started.open
        yield* TestClock.adjust(1000)
        expect(yield* Durable.list(Job)).toHaveLength(earlier + 1)
      }).pipe(Effect.provide(Layer.provide(Durable.layer(job), [journal, logger])))
      expect(lines).toEqual(earlier === 0 ? [] : ["Workflow 'Job' started with runs in its journal: 2 waiting"])
    })
)
