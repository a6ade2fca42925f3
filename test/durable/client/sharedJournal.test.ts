/**
 * Tests a `Durable.client` that shares one journal instance with the workflow's worker. This needs special care,
 * because a journal does not notify a process of its own writes.
 */
import { describe, expect, it, vi } from "@effect/vitest"
import { Effect, Fiber, Latch, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { memoryJournal, sqliteJournal } from "../kinds.ts"

class Job extends Workflow.durable("Job", { timeout: Infinity })
  .signal("Go", Schema.Void)
  .state("Wait", Schema.Void, ["Work"])
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Wait") {}

it.live("`Durable.wait` does not query the journal while the run executes in the same process", () =>
  Effect.gen(function* () {
    const [working, done] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
    const job = Job.implement({
      Wait: Job.wait("Wait", { Go: ({ to }) => to.Work() }),
      Work: ({ to }) => Effect.as(Effect.andThen(working.open, done.await), to.Done())
    })
    const journal = yield* Effect.flatten(memoryJournal)
    const [find, awaitEnd] = [vi.fn(journal.find), vi.fn(journal.awaitEnd)]
    const wait = Effect.forkChild(Durable.wait(Job, "j"), { startImmediately: true })
    yield* Effect.gen(function* () {
      yield* Durable.start(Job, undefined, { id: "j" })
      const early = yield* wait
      yield* Effect.promise(() => vi.waitFor(() => expect(awaitEnd).toHaveBeenCalled(), 20_000))
      yield* Job.signal("j", "Go")
      yield* working.await
      for (const asked of [find, awaitEnd]) asked.mockClear()
      const late = yield* wait
      yield* done.open
      expect(yield* Fiber.joinAll([early, late])).toMatchObject([{ _tag: "Done" }, { _tag: "Done" }])
      expect([...find.mock.calls, ...awaitEnd.mock.calls]).toEqual([])
    }).pipe(
      Effect.provide(Layer.provide(Durable.layer(job), Layer.succeed(Durable.Journal, { ...journal, find, awaitEnd })))
    )
  })
)

describe("a client that shares its journal instance with a worker", () => {
  it.live.each([
    { name: "memory", journal: memoryJournal },
    { name: "SQLite", journal: sqliteJournal }
  ])("the worker reacts promptly when the client starts, signals or retries a run (journal: $name)", ({ journal }) =>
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
        yield* until("blocked")
        yield* Durable.retry(Job, "j")
        yield* working.await
        yield* Job.signal("j", "Go")
        return yield* Durable.wait(Job, "j")
      }).pipe(Effect.provide(Layer.provide(Durable.client(Job), shared)), Effect.timeout("20 seconds"))
      expect(ended._tag).toBe("Done")
    })
  )
})
