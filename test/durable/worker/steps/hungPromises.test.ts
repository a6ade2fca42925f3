/** A Promise that never settles is reported, and does not prevent its process from shutting down. */
import { setImmediate } from "node:timers/promises"
import { describe, expect, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Layer, Logger, Schema, Scope } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join, Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"

const kinds = ["Task", "Firm", "Branch", "FirmBranch", "Items", "Handler"] as const
const all = [...kinds, "Limited", "Undo", "Finalizer", "Race", "Busy"] as const
type Kind = (typeof all)[number]

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Card", Schema.Void)
  .state("Choose", Schema.Literals(all), all)
  .state("Task", Schema.Void, ["Done"])
  .state("Firm", Schema.Void, ["Done"])
  .state("Branch", Schema.Void, ["Done"])
  .state("FirmBranch", Schema.Void, ["Done"])
  .state("Items", Schema.Void, ["Done"])
  .state("Handler", Schema.Void, ["Done"])
  .state("Limited", Schema.Void, ["Done"])
  .state("Undo", Schema.Void, ["Undone"])
  .state("Finalizer", Schema.Void, ["Done"])
  .state("Race", Schema.Void, ["Done"])
  .state("Busy", Schema.Void, ["Done"])
  .exit("Done")
  .exit("Undone", Schema.Void, { rollback: true })
  .failure(Rejected)
  .failure(CompensationFailed)
  .start("Choose") {}

/** Advances the test clock in small steps, letting Promises settle in between. */
const pass = Effect.fnUntraced(function* (seconds: number) {
  for (let n = 0; n < 4 * seconds; n++) {
    yield* Effect.promise(() => setImmediate())
    yield* TestClock.adjust(250)
  }
})

/** Builds workflows whose requests hang until `answer` is called. */
const program = () => {
  const seen = { keys: [] as Array<string>, warnings: [] as Array<string>, refunds: 0 }
  let answer = () => {}
  const answered = new Promise<void>((resolve) => (answer = resolve))
  const ask = ({ run }: { readonly run: { readonly idempotencyKey: string } }) => {
    seen.keys.push(run.idempotencyKey)
    return answered
  }
  /** Like `ask`, but rejects the second request. */
  const askBusy: typeof ask = (_) => {
    const asked = ask(_)
    return seen.keys.length === 2 ? Promise.reject(new Error("The key is in use")) : asked
  }
  const refund = async () => void seen.refunds++
  const order = Order.implement({
    Choose: ({ payload, to }) => to[payload](),
    Task: Order.task("Task", (_) => ask(_).then(() => _.to.Done())).undo(refund, { grace: 0 }),
    Firm: Order.task("Firm", (_) => ask(_).then(() => _.to.Done())).undo(refund, { grace: Infinity }),
    Branch: Order.split("Branch", { card: ask })
      .journal({ card: Schema.Void })
      .undo({ card: refund }, { grace: 0 })
      .join(Join.all, ({ to }) => to.Done()),
    FirmBranch: Order.split("FirmBranch", { card: ask })
      .journal({ card: Schema.Void })
      .undo({ card: refund }, { grace: Infinity })
      .join(Join.all, ({ to }) => to.Done()),
    Items: Order.forEach("Items", () => ["a", "b"], ask, { concurrency: 2 })
      .journal(Schema.Void)
      .undo(refund, { grace: 0 })
      .join(Join.all, ({ to }) => to.Done()),
    Handler: Order.wait("Handler", { Card: (_) => ask(_).then(() => _.to.Done()) }).undo(refund, { grace: 0 }),
    Limited: Order.task("Limited", (_) => ask(_).then(() => _.to.Done()))
      .timeout("1 second")
      .undo(refund, { grace: 0 })
      .catch(({ to }) => to.Done()),
    Race: Order.split("Race", { cash: () => Effect.sleep(100), card: ask })
      .journal({ cash: Schema.Void, card: Schema.Void })
      .undo({ card: refund }, { grace: 0 })
      .join(Join.any, ({ to }) => to.Done())
      .catch(({ to }) => to.Done()),
    Busy: Order.task("Busy", (_) => askBusy(_).then(() => _.to.Done()))
      .undo(refund, { grace: 0 })
      .retry({ times: 1 }),
    Undo: Order.task("Undo", ({ to }) => to.Undone()).undo(ask),
    Finalizer: ({ to }) => Effect.as(Effect.ensuring(Effect.never, Effect.sleep("6 seconds")), to.Done())
  })
  const logger = Logger.layer([
    Logger.make(({ logLevel, message }) => logLevel === "Warn" && seen.warnings.push(String(message)))
  ])
  return { answer, ask, order, refund, seen, services: logger }
}

const started = Effect.fnUntraced(function* (kind: Kind, timeout?: "1 second") {
  const { answer, order, seen, services } = program()
  const journal = make(new MemoryDatabase())
  // Another workflow keeps the process registered as an owner. Otherwise, giving up ownership would release every run.
  yield* journal.own(() => {})
  const below = Layer.merge(Layer.succeed(Durable.Journal, journal), services)
  const layer = Layer.provide(Durable.layer(order, { shutdownTimeout: "1 second", maxRecoveries: 0 }), below)
  const asClient = Effect.provide(yield* Layer.build(Layer.provide(Durable.client(Order), below)))
  yield* asClient(Durable.start(Order, kind, { id: "o-1", timeout }))
  if (kind === "Handler") yield* asClient(Durable.signal(Order, "o-1", { signal: "Card", payload: undefined }))
  const boot = Effect.gen(function* () {
    const scope = yield* Scope.make()
    const context = yield* Layer.buildWithScope(Layer.fresh(layer), scope)
    yield* pass(1)
    return {
      cancel: (compensate: boolean) => Effect.provide(Durable.cancel(Order, "o-1", { compensate }), context),
      close: Effect.forkDetach(Effect.provide(Scope.close(scope, Exit.void), services))
    }
  })
  const work = Effect.forkDetach(Effect.provide(Durable.work(layer, { timeout: "2 seconds" }), services))
  return { answer, asClient, boot, seen, work, get: asClient(Durable.get(Order, "o-1")) }
})

const waits = expect.stringContaining("waits for the Promise of")

describe.each(kinds)("steps with a hung Promise (kind of step: '%s')", (kind) => {
  it.effect.each(["cancelled", "failed"] as const)(
    "a run's `stalled` field is set while a hung Promise keeps the run from ending (status once the Promise resolves: %s)",
    (status) =>
      Effect.gen(function* () {
        const { answer, boot, get, seen } = yield* started(kind, status === "failed" ? "1 second" : undefined)
        const { cancel } = yield* boot
        if (status === "cancelled") yield* cancel(true)
        yield* pass(2)
        expect([(yield* get).stalled, seen.warnings]).toEqual([undefined, []])
        yield* pass(2)
        expect((yield* get).stalled).toContain(`state '${kind}'`)
        // An infinite grace period interrupts nothing, so no Promise has ignored an interruption.
        expect(seen).toMatchObject({ refunds: 0, warnings: kind.startsWith("Firm") ? [] : [waits] })
        answer()
        yield* pass(2)
        expect(yield* get).toMatchObject({ status, stalled: undefined })
        expect(seen.refunds).toBe(seen.keys.length)
      })
  )

  it.effect("cancelling with `compensate: false` ends the run without waiting for the step's Promise to settle", () =>
    Effect.gen(function* () {
      const { boot, get, seen } = yield* started(kind)
      yield* (yield* boot).cancel(false)
      yield* pass(4)
      expect([(yield* get).status, seen.refunds]).toEqual(["cancelled", 0])
    })
  )
})

describe.each([...kinds, "Limited", "Undo"] as const)(
  "shutting down during a hung step (kind of step: '%s')",
  (kind) => {
    // Neither closing the Layer nor `Durable.work` may wait for the hung Promise.
    it.effect.each(["close", "work"] as const)(
      "a new worker repeats a hung step with the same idempotency key (way of stopping the old worker: %s)",
      (how) =>
        Effect.gen(function* () {
          const { answer, boot, get, seen, work } = yield* started(kind)
          const ending = how === "work" ? yield* work : yield* (yield* boot).close
          yield* pass(2)
          expect(ending.pollUnsafe()?._tag).toBe("Success")
          if (kind !== "Undo")
            expect(seen.warnings).toContainEqual(expect.stringMatching(/^Run 'o-1' .* is left to the next/))
          const first = seen.keys.splice(0)
          answer()
          yield* pass(1)
          expect((yield* get).status).toBe(kind === "Undo" ? "undoing" : "running")
          yield* Effect.andThen(boot, pass(1))
          expect((yield* get).status).toBe(kind === "Undo" ? "undone" : "done")
          expect([seen.keys[0], seen.refunds]).toEqual([first[0], 0])
        })
    )
  }
)

describe.each(kinds)("steps left hanging at shutdown (kind of step: '%s')", (kind) => {
  it.effect("cancelling a run while a new worker repeats a hung step compensates the step once it succeeds", () =>
    Effect.gen(function* () {
      const { answer, boot, get, seen } = yield* started(kind)
      yield* Effect.andThen((yield* boot).close, pass(2))
      yield* Effect.andThen((yield* boot).cancel(true), pass(1))
      answer()
      // An infinite grace period lasts 30 seconds after a shutdown.
      yield* pass(kind.startsWith("Firm") ? 30 : 1)
      expect([(yield* get).status, seen.refunds]).toEqual(["cancelled", new Set(seen.keys).size])
    })
  )
})

describe("restarts and shutdowns with a hung step", () => {
  it.effect("restarting a worker clears the `stalled` field of a run that was waiting for a hung Promise", () =>
    Effect.gen(function* () {
      const { boot, get } = yield* started("Limited")
      const { close } = yield* boot
      yield* pass(4)
      expect((yield* get).stalled).toEqual(waits)
      yield* Effect.all([close, pass(2), boot])
      expect(yield* get).toMatchObject({ status: "running", stalled: undefined })
    })
  )

  it.effect("a process whose shutdown is held up by a slow finalizer logs a warning that names the run", () =>
    Effect.gen(function* () {
      const { boot, seen } = yield* started("Finalizer")
      const closing = yield* (yield* boot).close
      yield* pass(6)
      expect([closing.pollUnsafe(), seen.warnings]).toEqual([
        undefined,
        [expect.stringContaining("cannot stop yet: run 'o-1'")]
      ])
      yield* pass(2)
      expect(closing.pollUnsafe()).toEqual(Exit.void)
    })
  )

  it.effect(
    "an in-memory run logs a warning if a timed-out step's Promise is still pending, and compensates the step when the Promise later resolves",
    () =>
      Effect.gen(function* () {
        const { answer, ask, refund, seen, services } = program()
        const Sale = Workflow.define("Sale").state("Pay", Schema.Void, ["Done"]).exit("Done").start("Pay")
        const Pay = Sale.task("Pay", (_) => ask(_).then(() => _.to.Done()))
          .timeout("1 second")
          .undo(refund, { grace: 0 })
          .catch(({ to }) => to.Done())
        const running = yield* Effect.forkChild(Effect.provide(Sale.implement({ Pay }).run(), services))
        yield* pass(5)
        answer()
        yield* Fiber.join(running)
        expect(seen).toMatchObject({ refunds: 1, warnings: [waits] })
      })
  )
})

// A process shuts down while the step's Promise is hung.
describe("compensation of hung steps after shutdown", () => {
  const covered = ["Task", "Branch", "Items", "Handler"] as const
  const checks = ({ warnings }: { warnings: Array<string> }) =>
    warnings.flatMap((text) => /Check the work '(.*?)'/.exec(text)?.[1] ?? [])

  it.effect.each(covered)(
    "`Durable.toUndo` lists a cancelled run's hung step until an operator calls `Durable.resolve` (kind of step: %s)",
    (kind) =>
      Effect.gen(function* () {
        const { asClient, boot, get, seen } = yield* started(kind)
        const { cancel, close } = yield* boot
        yield* Effect.all([cancel(true), close, pass(2), boot])
        expect([(yield* get).status, seen.refunds]).toEqual(["cancelled", seen.keys.length])
        expect(checks(seen).sort()).toEqual(seen.keys)
        const toUndo = asClient(Durable.toUndo(Order, "o-1"))
        expect(yield* toUndo).toMatchObject(seen.keys.map(() => ({ kind: "unfinished", state: kind })))
        yield* asClient(Durable.resolve(Order, "o-1", "refunded"))
        expect(yield* toUndo).toEqual([])
      })
  )

  // The run is cancelled while the next process is repeating the step.
  it.effect.each(covered)(
    "a hung step needs no manual compensation if a new worker repeats the step successfully (kind of step: %s)",
    (kind) =>
      Effect.gen(function* () {
        const { answer, asClient, boot, get, seen } = yield* started(kind)
        yield* Effect.andThen((yield* boot).close, pass(2))
        yield* Effect.andThen((yield* boot).cancel(true), pass(1))
        answer()
        yield* pass(1)
        expect([(yield* get).status, yield* asClient(Durable.toUndo(Order, "o-1")), checks(seen)]).toEqual([
          "cancelled",
          [],
          []
        ])
      })
  )

  // When the next process repeats the step, the step loses a race or fails once.
  // The run completes anyway, and the outcome of the hung call remains unknown.
  it.effect.each(["Race", "Busy"] as const)(
    "`Durable.toUndo` lists a hung attempt of a step after the run completes without that attempt (kind of step: %s)",
    (kind) =>
      Effect.gen(function* () {
        const { answer, asClient, boot, get, seen } = yield* started(kind)
        yield* Effect.andThen((yield* boot).close, pass(2))
        answer()
        yield* Effect.andThen(boot, pass(1))
        expect([(yield* get).status, checks(seen)]).toEqual(["done", [seen.keys[0]]])
        expect(yield* asClient(Durable.toUndo(Order, "o-1"))).toContainEqual(
          expect.objectContaining({ kind: "unfinished" })
        )
      })
  )
})

describe.each(kinds)("terminating a run with a hung Promise (kind of step: '%s')", (kind) => {
  it.effect.each([false, true])(
    "the run ends, and lists the step until it is resolved (cancelled first: %s)",
    (isCancelled) =>
      Effect.gen(function* () {
        const { asClient, boot, get, seen } = yield* started(kind)
        const { cancel } = yield* boot
        if (isCancelled) yield* Effect.andThen(cancel(true), pass(1))
        yield* Effect.andThen(cancel(false), pass(5))
        const states = Effect.map(
          asClient(Durable.toUndo(Order, "o-1")),
          (steps) => new Set(steps.map(({ state }) => state))
        )
        expect([(yield* get).status, yield* states, seen.refunds]).toEqual(["cancelled", new Set([kind]), 0])

        yield* asClient(Durable.resolve(Order, "o-1", "The bank has no such charge"))
        expect([(yield* get).status, yield* states]).toEqual(["undone", new Set()])
      })
  )
})
