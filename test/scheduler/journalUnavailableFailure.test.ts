/**
 * A run that starts or signals other runs can itself fail with `JournalUnavailable`. That error blocks the run,
 * and must not be mistaken for an outage to wait out.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Scheduler from "sluice/scheduler"

class Fan extends Workflow.durable("Fan", { timeout: Infinity })
  .failure(Durable.JournalUnavailable)
  .state("Start", Schema.Void, ["Done"])
  .exit("Done")
  .start("Start") {}

class Parent extends Workflow.durable("Parent", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Call", Schema.Void, ["Done"])
  .exit("Done")
  .start("Call") {}

class Jobs extends Scheduler.define("Jobs", { fan: Scheduler.job(Fan, { every: "10 minutes" }) }) {}

const failing = Effect.fail(new Durable.JournalUnavailable({ reason: "down" }))

const fans = Durable.layer(Fan.implement({ Start: ({ to }) => Effect.as(failing, to.Done()) })).pipe(
  Layer.provideMerge([MemoryJournal.layer, Logger.layer([])])
)

// The scheduler must not mistake this error for an outage of its own journal.
it.effect("a job counts a run as failed when the workflow itself fails with `JournalUnavailable`", () =>
  Effect.gen(function* () {
    yield* TestClock.adjust("35 minutes")
    expect(yield* Jobs.status("fan")).toMatchObject({ failures: 3, missed: 0 })
  }).pipe(Effect.provide(Layer.provide(Jobs.layer(), fans)))
)

it.effect("a child that fails with `JournalUnavailable` is blocked, instead of waiting for the journal", () => {
  const parent = Parent.implement({ Call: Workflow.call(Fan, () => undefined, { Done: ({ to }) => to.Done() }) })
  return Effect.gen(function* () {
    yield* Durable.start(Parent, undefined)
    yield* TestClock.adjust("1 minute")
    expect(yield* Durable.list(Fan)).toMatchObject([{ status: "blocked", reason: expect.stringContaining("down") }])
  }).pipe(Effect.provide(Layer.provideMerge(Durable.layer(parent), fans)))
})
