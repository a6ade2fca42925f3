/**
 * Deprecated names keep their behaviour. Names that behave differently from their replacements, such as the old join
 * rules, `route` and `pause`, are tested beside those replacements.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import * as Sluice from "sluice"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Metrics from "sluice/metrics"
import * as Testing from "sluice/testing"
import { mirrored } from "../../src/core/graph/Store.ts"
import type { AnyStore } from "../../src/core/types/Store.ts"

class Sum extends Workflow.define("Sum")
  .state("Double", Schema.Int, ["Increment"])
  .state("Increment", Schema.Int, ["Done"])
  .exit("Done", Schema.Int)
  .start("Double", "Increment") {}

const handlers = Sum.handlers({
  Double: ({ payload, to }) => to.Increment(payload * 2),
  Increment: ({ payload, to }) => to.Done(payload + 1)
})
const sum = Sum.implement(handlers)
const done = (payload: number) => ({ _tag: "Done", payload })
const rootExports = { ...Sluice }

describe("deprecated import paths", () => {
  it.each(["Diagram", "Guard", "Metrics", "Observer", "Scheduler", "Timeline"] as const)(
    "a module's deprecated import paths have the same exports as its current path (module: %s)",
    async (name) => {
      const current = { ...(await import(`sluice/${name.toLowerCase()}`)) }
      expect({ ...rootExports[name] }).toEqual(current)
      expect({ ...(await import(`sluice/${name}`)) }).toEqual(current)
    }
  )

  it.each(["Join", "Workflow"] as const)(
    "a deprecated import path has the same exports as the matching namespace in `sluice` (namespace: %s)",
    async (name) => {
      expect({ ...(await import(`sluice/${name}`)) }).toEqual({ ...rootExports[name] })
    }
  )

  it("`sluice/Errors` exports the same error classes as `sluice`", async () => {
    const errors = await import("sluice/Errors")
    expect(errors.RunTimeout).toBe(Sluice.RunTimeout)
    expect(errors.NoBranchCompleted).toBe(Sluice.NoBranchCompleted)
  })
})

describe("deprecated metric exports", () => {
  it.each([
    ["activeRuns", "Gauge", "workflow.active_runs"],
    ["attempts", "Counter", "workflow.attempts"],
    ["branches", "Counter", "workflow.branches"],
    ["branchRetries", "Counter", "workflow.branch.retries"],
    ["compensations", "Counter", "workflow.compensations"],
    ["joins", "Counter", "workflow.joins"],
    ["recoveries", "Counter", "workflow.recoveries"],
    ["retries", "Counter", "workflow.retries"],
    ["runs", "Counter", "workflow.runs"],
    ["stateDuration", "Histogram", "workflow.state.duration"]
  ] as const)(
    "a deprecated metric is still exported with its original type and name (export: %s)",
    (name, type, id) => {
      expect({ ...Metrics }[name]).toMatchObject({ type, id })
    }
  )
})

describe("deprecated methods", () => {
  it.effect("a workflow definition's `layer` method still builds a working Layer from handlers", () =>
    Effect.gen(function* () {
      expect(yield* Effect.provide(Sum.run(3), Sum.layer(handlers))).toEqual(done(7))
    })
  )

  it.effect("a definition's `call` method still runs a child workflow and maps its exit to a transition", () =>
    Effect.gen(function* () {
      class Parent extends Workflow.define("Parent")
        .state("Ask", Schema.Int, ["Done"])
        .exit("Done", Schema.Int)
        .start("Ask") {}
      const parent = Parent.implement({
        Ask: Parent.call("Ask", Sum, ({ payload }) => payload + 1, { Done: ({ result, to }) => to.Done(-result) })
      })
      expect(yield* Effect.provide(parent.run(3), Workflow.layer(sum))).toEqual(done(-9))
    })
  )

  it.effect(
    "`workflow.runFrom`, a definition's `runFrom` and `Testing.runFrom` all still start a run in the given state",
    () =>
      Effect.gen(function* () {
        expect(yield* sum.runFrom("Increment", 10, 3)).toEqual(done(11))
        expect(yield* Sum.runFrom("Increment", 10, 3)).toEqual(done(11))
        expect((yield* Testing.runFrom(sum, "Increment", 10, 3)).path).toEqual(["Increment", "Done"])
      }).pipe(Effect.provide(Workflow.layer(sum)))
  )

  it.effect("`workflow.forkFrom` and a definition's `forkFrom` both still start a run in the given state", () =>
    Effect.gen(function* () {
      for (const handle of [yield* sum.forkFrom("Increment", 10, 3), yield* Sum.forkFrom("Increment", 10, 3)])
        expect(yield* Fiber.join(handle.fiber)).toEqual(done(11))
    }).pipe(Effect.provide(Workflow.layer(sum)))
  )
})

describe("deprecated store and context APIs", () => {
  it.effect("`Workflow.cell` gives a store key its initial value", () =>
    Effect.gen(function* () {
      class Read extends Workflow.define("Read")
        .store({ total: Workflow.cell(Schema.Int, { initial: 5 }) })
        .state("Get", Schema.Void, ["Done"])
        .exit("Done", Schema.Int)
        .start("Get") {}
      const read = Read.implement({ Get: ({ store, to }) => Effect.map(store.get("total"), (total) => to.Done(total)) })
      expect(yield* read.run()).toEqual(done(5))
    })
  )

  it.effect("a `mirrored` store writes to two stores and reads from the first", () =>
    Effect.gen(function* () {
      class ExposeStore extends Workflow.define("Lend")
        .store({ total: Schema.Int }, { total: 0 })
        .state("Give", Schema.Void, ["Done"])
        .exit("Done", Schema.Unknown)
        .start("Give") {}
      const exposeStore = ExposeStore.implement({ Give: ({ store, to }) => to.Done(store) })
      // The exit's payload is the store of its run.
      const newStore = Effect.map(exposeStore.run(), ({ payload }) => payload as AnyStore)
      const first = yield* newStore
      const second = yield* newStore
      yield* second.set("total", 10)
      const both = mirrored(first, second)
      yield* both.update("total", (total) => Number(total) + 1)
      expect(yield* Effect.all([both.get("total"), first.get("total"), second.get("total")])).toEqual([1, 1, 11])
    })
  )

  it.effect("`run.key` has the same value as `run.idempotencyKey`", () =>
    Effect.gen(function* () {
      const keys: Array<string> = []
      yield* Sum.implement({
        ...handlers,
        Double: ({ run, to }) => {
          keys.push(run.key, run.idempotencyKey)
          return to.Increment(0)
        }
      }).run(3)
      expect(keys).toEqual([expect.any(String), keys[0]])
    })
  )
})

describe("deprecated APIs for durable runs", () => {
  class Order extends Workflow.define("Order")
    .failure(Schema.Unknown)
    .state("Pay", Schema.Int, ["Ship"])
    .state("Ship", Schema.Int, ["Done"])
    .exit("Done")
    .start("Pay") {}

  /** Logs each step. Shipping runs `ship`, and a failure is not rolled back. */
  const orders = (log: Array<string>, ship: Effect.Effect<void, string>, options?: { stopWithin: "3 seconds" }) => {
    const record = (line: string) => Effect.sync(() => void log.push(line))
    const order = Order.implement(
      {
        Pay: Order.task("Pay", ({ payload, to }) => Effect.as(record(`pay ${payload}`), to.Ship(payload))).compensate({
          Ship: () => record("refund")
        }),
        Ship: ({ payload, to }) => record(`ship ${payload}`).pipe(Effect.andThen(ship), Effect.as(to.Done()))
      },
      { rollback: (cause) => !cause.reasons.some(({ _tag }) => _tag === "Fail") }
    )
    return Durable.layer(order, options).pipe(Layer.provide(MemoryJournal.layer))
  }
  const passTime = Effect.forEach([1, 2, 3, 4, 5], () => TestClock.adjust("1 second"))
  const startOrder = Effect.andThen(Durable.start(Order, 1, { id: "o" }), passTime)

  it.effect("`Durable.terminate` cancels a run without undoing its steps", () => {
    const log: Array<string> = []
    return Effect.gen(function* () {
      yield* startOrder
      yield* Durable.terminate(Order, "o")
      yield* passTime
      expect((yield* Durable.get(Order, "o")).status).toBe("cancelled")
      expect(log).toEqual(["pay 1", "ship 1"])
    }).pipe(Effect.provide(orders(log, Effect.never)))
  })

  it.effect("`Durable.rewind` makes a failed run go back to a given step and execute that step again", () => {
    const log: Array<string> = []
    return Effect.gen(function* () {
      yield* startOrder
      yield* Durable.rewind(Order, "o", { to: 1 })
      yield* passTime
      expect(log).toEqual(["pay 1", "ship 1", "ship 1"])
    }).pipe(Effect.provide(orders(log, Effect.fail("down"))))
  })

  it.effect("`Durable.retry` can resume a failed run with a given `state` and `payload`", () => {
    const log: Array<string> = []
    return Effect.gen(function* () {
      yield* startOrder
      yield* Durable.retry(Order, "o", { state: "Ship", payload: 2 })
      yield* passTime
      expect(log).toEqual(["pay 1", "ship 1", "ship 2"])
    }).pipe(Effect.provide(orders(log, Effect.fail("down"))))
  })

  it.effect("the `stopWithin` option limits how long a shutdown waits for a running handler", () =>
    Effect.gen(function* () {
      const layer = orders([], Effect.never, { stopWithin: "3 seconds" })
      const worker = yield* Effect.forkChild(
        Effect.provide(Effect.andThen(Durable.start(Order, 1), Effect.never), layer)
      )
      yield* passTime
      const shutdown = yield* Effect.forkChild(Fiber.interrupt(worker))
      yield* TestClock.adjust("2 seconds")
      expect(shutdown.pollUnsafe()).toBeUndefined()
      yield* TestClock.adjust("2 seconds")
      expect(shutdown.pollUnsafe()).toBeDefined()
    })
  )
})
