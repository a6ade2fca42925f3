/**
 * Cancellations, pauses and shutdowns that coincide with a journal write. Each takes effect, and nothing is lost,
 * repeated or compensated twice.
 */
import { assert, describe, it } from "@effect/vitest"
import { Cause, DateTime, Effect, Exit, Layer, Schema, Scope } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(CompensationFailed)
  .signal("Paid", Schema.Void)
  .state("Reserve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Rest"])
  .state("Rest", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped", Schema.Void)
  .start("Reserve") {}

const shopOf = (log: Array<string>) =>
  Order.implement({
    Reserve: Order.task("Reserve", ({ run, to }) => {
      log.push(`${run.id} is reserved`)
      return to.Pay()
    }).undo(
      ({ result, run }) =>
        result &&
        Effect.delay(
          Effect.sync(() => void log.push(`${run.id} is given back`)),
          "1 minute"
        )
    ),
    Pay: Order.wait("Pay", { Paid: ({ to }) => to.Rest() }),
    Rest: Order.wait("Rest", {}).after("1 hour", ({ to }) => to.Ship()),
    Ship: ({ run, to }) => {
      log.push(`${run.id} is shipped`)
      return to.Shipped()
    }
  })

/**
 * Executes one order. `interfere` runs once the journal has committed `commits` changes, but before the run learns that
 * the last one succeeded.
 */
const order = (commits: number, interfere: (process: Scope.Closeable) => Effect.Effect<unknown, unknown, Order>) =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    const log: Array<string> = []
    const process = yield* Scope.make()
    let written = 0
    let tell: Effect.Effect<unknown> = Effect.void
    const open = (isFirst: boolean) => {
      const journal = make(memory)
      const commit: typeof journal.commit = (change) =>
        Effect.tap(journal.commit(change), () => (isFirst && ++written === commits ? tell : Effect.void))
      const live = Durable.layer(shopOf(log), { shutdownTimeout: 0 })
      return Layer.fresh(Layer.provide(live, Layer.succeed(Durable.Journal, { ...journal, commit })))
    }
    const services = yield* Layer.buildWithScope(open(true), process)
    // Another due run makes the process poll the journal.
    const others = Durable.start(Order, undefined, { id: "other", at: DateTime.makeUnsafe(1) })
    tell = Effect.ignore(Effect.provide(Effect.all([interfere(process), others, Effect.sleep("1 second")]), services))
    yield* Effect.provide(Durable.start(Order, undefined, { id: "o" }), services)
    yield* Effect.ignore(Effect.provide(Order.signal("o", "Paid"), services))
    yield* TestClock.adjust("1 day")
    const outside = Layer.provide(Durable.client(Order), Layer.succeed(Durable.Journal, make(memory)))
    const left = (yield* Effect.provide(Durable.get(Order, "o"), outside)).status
    // The next process finishes whatever is left.
    yield* Scope.close(process, Exit.void)
    const { exit, status } = yield* Effect.gen(function* () {
      const waiting = yield* Effect.forkChild(Effect.exit(Durable.wait(Order, "o")), { startImmediately: true })
      yield* TestClock.adjust("1 day")
      return { exit: waiting.pollUnsafe(), status: (yield* Durable.get(Order, "o")).status }
    }).pipe(Effect.provide(open(false)))
    return {
      exit: exit === undefined || Exit.isFailure(exit) ? undefined : exit.value,
      left,
      log: log.filter((line) => line.startsWith("o ")),
      status
    }
  })

// The cancellation or shutdown arrives after the write commits, but before the worker gets the journal's response.
describe.each([1, 2, 3, 4, 5, 6, 7])(
  "cancellation or shutdown during journal writes (position of the write in the run: %s)",
  (commits) => {
    it.effect("cancelling a run either compensates its work exactly once or comes too late to stop the run", () =>
      Effect.gen(function* () {
        const { exit, left, log, status } = yield* order(commits, () => Durable.cancel(Order, "o"))
        assert.isDefined(exit)
        assert.strictEqual(left, status)
        if (status === "done") assert.deepStrictEqual([exit._tag, log], ["Success", ["o is reserved", "o is shipped"]])
        else {
          assert.strictEqual(status, "cancelled")
          assert.isTrue(Exit.isFailure(exit) && Cause.hasInterruptsOnly(exit.cause))
          // The first write precedes the reservation.
          assert.deepStrictEqual(log, commits === 1 ? [] : ["o is reserved", "o is given back"])
        }
      })
    )

    it.effect("a run completes after a shutdown without repeating or compensating a step", () =>
      Effect.gen(function* () {
        const { exit, log, status } = yield* order(commits, (process) =>
          Effect.forkDetach(Scope.close(process, Exit.void), { startImmediately: true })
        )
        assert.strictEqual(exit?._tag, "Success")
        assert.deepStrictEqual([status, log], ["done", ["o is reserved", "o is shipped"]])
      })
    )
  }
)

/**
 * Returns a worker whose journal has the overrides from `delayed`, a second worker with a normal journal, and a client.
 */
const processes = (delayed: (journal: Durable.Journal) => Partial<Durable.Journal>, log: Array<string> = []) => {
  const memory = new MemoryDatabase()
  const journal = make(memory)
  return {
    process: Layer.fresh(
      Layer.provide(
        Durable.layer(shopOf(log), { shutdownTimeout: "1 second" }),
        Layer.succeed(Durable.Journal, { ...journal, ...delayed(journal) })
      )
    ),
    next: Layer.fresh(
      Layer.provide(
        Durable.layer(shopOf(log)),
        Layer.sync(Durable.Journal, () => make(memory))
      )
    ),
    outside: Layer.provide(Durable.client(Order), Layer.succeed(Durable.Journal, make(memory)))
  }
}

/** Delays the journal's response. The write itself has already happened by then. */
const late = <A, E>(answer: Effect.Effect<A, E>) => Effect.tap(answer, () => Effect.sleep("2 seconds"))

it.effect("a run still executes if `Durable.start` is interrupted while saving the run to the journal", () =>
  Effect.gen(function* () {
    const { process } = processes((journal) => ({ create: (run) => late(journal.create(run)) }))
    yield* Effect.gen(function* () {
      const starting = Effect.timeoutOption(Durable.start(Order, undefined, { id: "o" }), "1 second")
      yield* Effect.forkChild(starting, { startImmediately: true })
      yield* TestClock.adjust("1 minute")
      const { state, status } = yield* Durable.get(Order, "o")
      assert.deepStrictEqual([status, state], ["waiting", "Pay"])
    }).pipe(Effect.provide(process))
  })
)

it.effect("a shutdown during `Durable.start` leaves the new run for the next process to execute", () =>
  Effect.gen(function* () {
    const log: Array<string> = []
    const { next, process } = processes((journal) => ({ create: (run) => late(journal.create(run)) }), log)
    const scope = yield* Scope.make()
    const services = yield* Layer.buildWithScope(process, scope)
    yield* Effect.forkChild(Effect.provide(Durable.start(Order, undefined, { id: "o" }), services), {
      startImmediately: true
    })
    yield* TestClock.adjust("1 second")
    yield* Effect.forkChild(Scope.close(scope, Exit.void), { startImmediately: true })
    yield* TestClock.adjust("1 minute")
    assert.deepStrictEqual(log, [])
    yield* Effect.andThen(Effect.yieldNow, TestClock.adjust("1 minute")).pipe(Effect.provide(next))
    assert.deepStrictEqual(log, ["o is reserved"])
  })
)

class Watch extends Workflow.durable("Watch", { timeout: Infinity })
  .state("Look", Schema.Void, ["Seen"])
  .exit("Seen", Schema.Void)
  .start("Look") {}

it.effect.each(["create", "take"] as const)(
  "a cancellation takes effect when it arrives while a worker is waiting for a slow journal (slow journal method: %s)",
  (call) =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const journal = make(memory)
      const slow: Durable.Journal = {
        ...journal,
        create: (run) => (call === "create" ? late(journal.create(run)) : journal.create(run)),
        take: (served, now, limit) => late(journal.take(served, now, limit))
      }
      const watch = Watch.implement({ Look: ({ to }) => Effect.as(Effect.never, to.Seen()) })
      const live = Layer.provide(Durable.layer(watch, { shutdownTimeout: 0 }), Layer.succeed(Durable.Journal, slow))
      const outside = Layer.provide(Durable.client(Watch), Layer.succeed(Durable.Journal, make(memory)))
      yield* Effect.gen(function* () {
        // Let the process finish its first poll for runs.
        yield* TestClock.adjust("1 minute")
        const starting = Durable.start(Watch, undefined, { id: "w" })
        yield* Effect.forkChild(call === "create" ? starting : Effect.provide(starting, outside), {
          startImmediately: true
        })
        yield* TestClock.adjust("1 second")
        yield* Effect.provide(Durable.cancel(Watch, "w"), outside)
        yield* TestClock.adjust("1 minute")
        assert.strictEqual((yield* Durable.get(Watch, "w")).status, "cancelled")
      }).pipe(Effect.provide(live))
    })
)

it.effect.each([true, false])(
  "`Durable.cancel` wins over a timer that has just become due and would complete the run (`compensate`: %s)",
  (compensate) =>
    Effect.gen(function* () {
      class Sale extends Workflow.durable("Sale", { timeout: Infinity })
        .failure(CompensationFailed)
        .state("Charge", Schema.Void, ["Sold"])
        .exit("Sold", Schema.Void)
        .start("Charge") {}
      const undone: Array<string> = []
      const sale = Sale.implement({
        Charge: Sale.task("Charge", ({ to }) => to.Sold.after("1 hour")).undo(({ run }) => void undone.push(run.id))
      })
      const memory = new MemoryDatabase()
      const journal = make(memory)
      const take: typeof journal.take = (...due) => late(journal.take(...due))
      const live = Layer.provide(Durable.layer(sale), Layer.succeed(Durable.Journal, { ...journal, take }))
      const outside = Layer.provide(Durable.client(Sale), Layer.succeed(Durable.Journal, make(memory)))
      yield* Effect.gen(function* () {
        yield* Durable.start(Sale, undefined, { id: "s" })
        yield* TestClock.adjust("1 hour")
        // The process has claimed the run, but has not received the journal's response yet.
        yield* Effect.provide(Durable.cancel(Sale, "s", { compensate }), outside)
        yield* TestClock.adjust("1 minute")
        assert.strictEqual((yield* Durable.get(Sale, "s")).status, "cancelled")
        assert.deepStrictEqual(undone, compensate ? ["s"] : [])
      }).pipe(Effect.provide(live))
    })
)

// The second run is cancelled and then paused. The cancellation wins.
it.effect("a pending pause or cancellation takes effect after a restart", () =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    const journal = Layer.sync(Durable.Journal, () => make(memory))
    const watch = Watch.implement({ Look: ({ to }) => Effect.as(Effect.sleep("1 day"), to.Seen()) })
    const live = Layer.fresh(Layer.provide(Durable.layer(watch, { shutdownTimeout: "1 second" }), journal))
    const statuses = Effect.forEach(["paused", "cancelled"], (id) =>
      Effect.map(Durable.get(Watch, id), ({ status }) => status)
    )
    const scope = yield* Scope.make()
    const services = yield* Layer.buildWithScope(live, scope)
    yield* Effect.gen(function* () {
      for (const id of ["paused", "cancelled"]) yield* Durable.start(Watch, undefined, { id })
      yield* TestClock.adjust("1 second")
      yield* Durable.pause(Watch, "paused")
    }).pipe(Effect.provide(services))
    yield* Effect.forkChild(Scope.close(scope, Exit.void), { startImmediately: true })
    yield* TestClock.adjust("1 minute")
    yield* Effect.gen(function* () {
      for (const tell of [Durable.cancel, Durable.pause]) yield* tell(Watch, "cancelled")
    }).pipe(Effect.provide(Layer.provide(Durable.client(Watch), journal)))
    const later = Effect.andThen(TestClock.adjust("1 minute"), statuses)
    assert.deepStrictEqual(yield* Effect.provide(later, live), ["paused", "cancelled"])
  })
)
