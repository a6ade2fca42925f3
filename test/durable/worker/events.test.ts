/**
 * The events that observers of a durable run receive, across processes: every run starts once, finishes once, and
 * reports why it is waiting.
 */
import { assert, describe, it } from "@effect/vitest"
import { DateTime, Effect, Exit, Layer, Logger, Schema, Scope } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { RunEvent } from "sluice/types"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { collecting, step } from "../../support/events.ts"
import { keepUp } from "../../support/processes.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(CompensationFailed)
  .signal("Paid", Schema.Void)
  .state("Reserve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Shipped"])
  .exit("Shipped", Schema.Void)
  .start("Reserve") {}

const orderOf = (work: Effect.Effect<void>) =>
  Order.implement({
    Reserve: Order.task("Reserve", ({ to }) => Effect.as(work, to.Pay())).undo(() => Effect.void, { grace: 0 }),
    Pay: Order.wait("Pay", { Paid: ({ to }) => to.Shipped() })
  })

/**
 * Sets up processes that share one in-memory journal and collect their events in one list. Each process has its own
 * Layer.
 */
const setUp = (
  work: Effect.Effect<void> = Effect.void,
  overrides: (journal: Durable.Journal) => object = () => ({})
) => {
  const memory = new MemoryDatabase()
  const events: Array<RunEvent> = []
  const logged: Array<unknown> = []
  const journal = Layer.sync(Durable.Journal, () => {
    const journal = make(memory)
    return { ...journal, ...overrides(journal) }
  })
  const logger = Logger.layer([Logger.make(({ message }) => void logged.push(...[message].flat()))])
  const process = Durable.layer(orderOf(work), { shutdownTimeout: "5 seconds" }).pipe(
    Layer.provide([collecting(events), logger])
  )
  const takeEvents = () =>
    events.splice(0).map((event) => ("reason" in event ? `${step(event)} ${event.reason}` : step(event)))
  const outside = Layer.provide(Durable.client(Order), journal)
  return { memory, told: takeEvents, logged, process, live: Layer.fresh(Layer.provide(process, journal)), outside }
}

const start = Durable.start(Order, undefined, { id: "o" })
const hour = TestClock.adjust("1 hour")

const reserved = ["RunStarted", "StateEntered", "AttemptStarted 1", "TransitionTaken"]
const waits = ["StateEntered", "AttemptStarted 1", "Waiting signal", "RunParked"]
const paid = ["StateEntered", "AttemptStarted 1", "TransitionTaken", "RunFinished"]
const undone = ["Compensating Reserve", "Compensated Reserve", "RunFinished"]

describe("observer events of a durable run", () => {
  it.effect("a waiting run emits `RunParked`, and then `RunResumed` when its signal arrives", () => {
    const { live, outside, told: takeEvents } = setUp()
    return Effect.gen(function* () {
      yield* Effect.provide(Effect.andThen(start, hour), live)
      assert.deepStrictEqual(takeEvents(), [...reserved, ...waits])
      yield* Effect.provide(Order.signal("o", "Paid"), outside)
      yield* Effect.provide(hour, live)
      assert.deepStrictEqual(takeEvents(), ["RunResumed message", "Signalled", ...paid])
    })
  })

  // The run has been removed from memory by the time it is cancelled.
  it.effect("a waiting run emits its compensation events and then `RunFinished` when it is cancelled", () => {
    const { live, outside, told: takeEvents } = setUp()
    return Effect.gen(function* () {
      yield* Effect.provide(Effect.andThen(start, hour), live)
      takeEvents()
      yield* Effect.provide(Durable.cancel(Order, "o"), outside)
      yield* Effect.provide(hour, live)
      assert.deepStrictEqual(takeEvents(), ["RunResumed message", ...undone])
    })
  })

  it.effect("a run scheduled for later emits `RunStarted` only when its start time arrives", () => {
    const { live, told: takeEvents } = setUp()
    return Effect.gen(function* () {
      yield* Durable.start(Order, undefined, { id: "o", at: DateTime.makeUnsafe(60_000) })
      assert.deepStrictEqual(takeEvents(), [])
      yield* hour
      assert.deepStrictEqual(takeEvents(), [...reserved, ...waits])
    }).pipe(Effect.provide(live))
  })

  it.effect("a run emits `RunParked` at shutdown and `RunResumed` in the next process", () => {
    const { live, logged, told: takeEvents } = setUp(Effect.sleep("1 minute"))
    return Effect.gen(function* () {
      const scope = yield* Scope.make()
      yield* Effect.provide(start, yield* Layer.buildWithScope(live, scope))
      yield* Effect.forkChild(Scope.close(scope, Exit.void), { startImmediately: true })
      yield* TestClock.adjust("10 seconds")
      assert.deepStrictEqual(takeEvents(), [
        "RunStarted",
        "StateEntered",
        "AttemptStarted 1",
        "AttemptInterrupted 1",
        "RunParked"
      ])
      assert.deepStrictEqual(logged, [
        "Workflow 'Order' stopped with 1 run in progress. The next process restarts the current step of each"
      ])
      yield* Effect.provide(hour, live)
      assert.deepStrictEqual(takeEvents(), ["RunResumed time", ...reserved.slice(1), ...waits])
    })
  })

  it.effect("a run whose process crashed emits `RunResumed` with the reason `recovery`", () => {
    let kill = () => {}
    const dyingOnce = Effect.suspend(() => {
      const killOnce = kill
      kill = () => {}
      killOnce()
      return Effect.yieldNow
    })
    const { memory, outside, process, told: takeEvents } = setUp(dyingOnce)
    return Effect.gen(function* () {
      kill = yield* keepUp(memory, process)
      yield* Effect.provide(Effect.andThen(start, hour), outside)
      assert.deepStrictEqual(takeEvents().slice(3), ["RunResumed recovery", ...reserved.slice(1), ...waits])
    })
  })

  it.effect("a run emits `RunStalled` while its journal is unavailable, and continues when the journal is back", () => {
    let isUnavailable = false
    const { live, told: takeEvents } = setUp(Effect.sleep("1 second"), (journal) => ({
      commit: (change: Parameters<Durable.Journal["commit"]>[0]) =>
        Effect.suspend(() =>
          isUnavailable ? new Durable.JournalUnavailable({ reason: "the disk is full" }) : journal.commit(change)
        )
    }))
    return Effect.gen(function* () {
      yield* start
      isUnavailable = true
      yield* hour
      assert.deepStrictEqual(takeEvents(), [
        "RunStarted",
        "StateEntered",
        "AttemptStarted 1",
        "RunStalled the disk is full"
      ])
      isUnavailable = false
      yield* hour
      assert.deepStrictEqual(takeEvents(), ["TransitionTaken", ...waits])
    }).pipe(Effect.provide(live))
  })
})
