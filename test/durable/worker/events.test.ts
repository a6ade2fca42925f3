/** Events of durable runs, in each process: every run begins once, ends once, and says why it waits. */
import { assert, describe, it } from "@effect/vitest"
import { DateTime, Effect, Exit, Layer, Logger, Schema, Scope } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Errors from "sluice/Errors"
import type { RunEvent } from "sluice/types"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { collecting, step } from "../../support/events.ts"
import { keepUp } from "../../support/processes.ts"

class Order extends Workflow.define("Order")
  .failure(Errors.CompensationFailed)
  .signal("Paid", Schema.Void)
  .state("Reserve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Shipped"])
  .exit("Shipped", Schema.Void)
  .start("Reserve") {}

const orderOf = (work: Effect.Effect<void>) =>
  Order.implement({
    Reserve: Order.task("Reserve", ({ to }) => Effect.as(work, to.Pay())).compensate({ Pay: () => Effect.void }),
    Pay: Order.wait("Pay", { Paid: ({ to }) => to.Shipped() })
  })

/** Processes over one memory that tell a list what happens; each has a Layer of its own. */
const setUp = (work: Effect.Effect<void> = Effect.void, instead: (journal: Durable.Journal) => object = () => ({})) => {
  const memory = new MemoryDatabase()
  const events: Array<RunEvent> = []
  const logged: Array<unknown> = []
  const journal = Layer.sync(Durable.Journal, () => {
    const journal = make(memory)
    return { ...journal, ...instead(journal) }
  })
  const logger = Logger.layer([Logger.make(({ message }) => void logged.push(...[message].flat()))])
  const process = Durable.layer(orderOf(work), { shutdownTimeout: "5 seconds" }).pipe(
    Layer.provide([collecting(events), logger])
  )
  const told = () =>
    events.splice(0).map((event) => ("reason" in event ? `${step(event)} ${event.reason}` : step(event)))
  const outside = Layer.provide(Durable.client(Order), journal)
  return { memory, told, logged, process, live: Layer.fresh(Layer.provide(process, journal)), outside }
}

const start = Durable.start(Order, undefined, { id: "o" })
const hour = TestClock.adjust("1 hour")

const reserved = ["RunStarted", "StateEntered", "AttemptStarted 1", "TransitionTaken"]
const waits = ["StateEntered", "AttemptStarted 1", "Waiting signal", "RunParked"]
const paid = ["StateEntered", "AttemptStarted 1", "TransitionTaken", "RunFinished"]
const undone = ["Compensating Reserve", "Compensated Reserve", "RunFinished"]

describe("who watches a durable run hears", () => {
  it.effect("that it waits in its journal, and why it goes on", () => {
    const { live, outside, told } = setUp()
    return Effect.gen(function* () {
      yield* Effect.provide(Effect.andThen(start, hour), live)
      assert.deepStrictEqual(told(), [...reserved, ...waits])
      yield* Effect.provide(Order.signal("o", "Paid"), outside)
      yield* Effect.provide(hour, live)
      assert.deepStrictEqual(told(), ["RunResumed message", "Signalled", ...paid])
    })
  })

  it.effect("that one is undone which was cancelled while it waited, and that it has ended", () => {
    const { live, outside, told } = setUp()
    return Effect.gen(function* () {
      yield* Effect.provide(Effect.andThen(start, hour), live)
      told()
      yield* Effect.provide(Durable.cancel(Order, "o"), outside)
      yield* Effect.provide(hour, live)
      assert.deepStrictEqual(told(), ["RunResumed message", ...undone])
    })
  })

  it.effect("that it begins when its time has come", () => {
    const { live, told } = setUp()
    return Effect.gen(function* () {
      yield* Durable.start(Order, undefined, { id: "o", at: DateTime.makeUnsafe(60_000) })
      assert.deepStrictEqual(told(), [])
      yield* hour
      assert.deepStrictEqual(told(), [...reserved, ...waits])
    }).pipe(Effect.provide(live))
  })

  it.effect("that it is left to the next process, which begins its state again", () => {
    const { live, logged, told } = setUp(Effect.sleep("1 minute"))
    return Effect.gen(function* () {
      const scope = yield* Scope.make()
      yield* Effect.provide(start, yield* Layer.buildWithScope(live, scope))
      yield* Effect.forkChild(Scope.close(scope, Exit.void), { startImmediately: true })
      yield* TestClock.adjust("10 seconds")
      assert.deepStrictEqual(told(), [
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
      assert.deepStrictEqual(told(), ["RunResumed time", ...reserved.slice(1), ...waits])
    })
  })

  it.effect("that its process has died", () => {
    let kill = () => {}
    const dyingOnce = Effect.suspend(() => {
      const killOnce = kill
      kill = () => {}
      killOnce()
      return Effect.yieldNow
    })
    const { memory, outside, process, told } = setUp(dyingOnce)
    return Effect.gen(function* () {
      kill = yield* keepUp(memory, process)
      yield* Effect.provide(Effect.andThen(start, hour), outside)
      assert.deepStrictEqual(told().slice(3), ["RunResumed recovery", ...reserved.slice(1), ...waits])
    })
  })

  it.effect("that its journal is away, and it waits for that", () => {
    let isAway = false
    const { live, told } = setUp(Effect.sleep("1 second"), (journal) => ({
      commit: (change: Parameters<Durable.Journal["commit"]>[0]) =>
        Effect.suspend(() =>
          isAway ? new Durable.JournalUnavailable({ reason: "the disk is full" }) : journal.commit(change)
        )
    }))
    return Effect.gen(function* () {
      yield* start
      isAway = true
      yield* hour
      assert.deepStrictEqual(told(), ["RunStarted", "StateEntered", "AttemptStarted 1", "RunStalled the disk is full"])
      isAway = false
      yield* hour
      assert.deepStrictEqual(told(), ["TransitionTaken", ...waits])
    }).pipe(Effect.provide(live))
  })
})
