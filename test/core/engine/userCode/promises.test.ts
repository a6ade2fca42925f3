/** Tests handlers that return a Promise, and what happens when they are interrupted. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Exit, Fiber, Logger, type Scheduler, Schema } from "effect"
import { TestClock } from "effect/testing"
import { InvalidPayload, Join, Rejected, StateTimeout, StoreKeyMissing, Workflow } from "sluice"

class Order extends Workflow.define("Order")
  .failure(Schema.Unknown)
  .store({ sum: Schema.Int, note: Schema.String }, { sum: 0 })
  .event("Progress", Schema.Int)
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.String, ["Done"])
  .exit("Done", Schema.Struct({ receipt: Schema.String, sum: Schema.Int }))
  .start("Pay") {}

type Context = Workflow.Context<typeof Order, "Pay">

const Ship = Order.task("Ship", async ({ payload, store, to }) =>
  to.Done({ receipt: payload, sum: await store.get("sum") })
)

/** Lets all settled Promises take effect. */
const microtasks = Effect.promise(() => new Promise<void>((resolve) => setImmediate(resolve)))

interface Request {
  readonly key: string
  readonly signal: AbortSignal
  resolve(receipt: string): void
  reject(error: unknown): void
}

/** A fake payment service whose responses the test controls. */
class Partner {
  readonly log: Array<string> = []
  readonly calls: Array<Request> = []

  charge({ abortSignal: signal, run }: Pick<Context, "abortSignal" | "run">): Promise<string> {
    return new Promise((resolve, reject) => this.calls.push({ key: run.idempotencyKey, signal, resolve, reject }))
  }

  readonly refund = async ({ run }: { readonly run: { readonly workKey: string } }) =>
    void this.log.push(`refund ${this.calls.findIndex(({ key }) => key === run.workKey)}`)

  readonly refundIfCharged = (context: { readonly result: unknown; readonly run: { readonly workKey: string } }) =>
    context.result !== undefined && this.refund(context)

  answer(index: number): Effect.Effect<void> {
    return Effect.andThen(
      Effect.sync(() => this.calls[index]!.resolve(`receipt ${index}`)),
      microtasks
    )
  }
}

const forms = {
  "an async function": (partner: Partner) => async (context: Context) => context.to.Ship(await partner.charge(context)),
  "a function that returns a Promise":
    (partner: Partner) =>
    ({ abortSignal, run, to }: Context) =>
      partner.charge({ abortSignal, run }).then(to.Ship)
}

const start = <A, E>(effect: Effect.Effect<A, E>) => Effect.forkChild(effect, { startImmediately: true })

describe.each(Object.entries(forms))("Promise handlers (handler form: %s)", (_, form) => {
  it.effect("a rejected Promise becomes a `Rejected` failure, which `retry` and `catchTag` can handle", () =>
    Effect.gen(function* () {
      const [partner, declined] = [new Partner(), new Error("declined")]
      const Pay = Order.task("Pay", form(partner))
        .retry({ times: 1 })
        .catchTag("Rejected", async ({ error, to }) => to.Ship(`${error.message} ${error.cause === declined}`))
      const fiber = yield* start(Order.implement({ Pay, Ship }).run())
      for (const index of [0, 1])
        yield* Effect.andThen(
          Effect.sync(() => partner.calls[index]!.reject(declined)),
          microtasks
        )
      expect((yield* Fiber.join(fiber)).payload.receipt).toBe("declined true")
      expect(partner.calls.map(({ signal }) => signal.aborted)).toEqual([false, false])
    })
  )

  it.effect("if the handler times out and has no compensation, its retry reuses the same idempotency key", () =>
    Effect.gen(function* () {
      const partner = new Partner()
      const Pay = Order.task("Pay", form(partner)).timeout(10).retry({ times: 1 })
      const fiber = yield* start(Order.implement({ Pay, Ship }).run())
      yield* TestClock.adjust(10)
      partner.calls[0]!.reject(new Error("reaches nobody"))
      yield* partner.answer(1)
      expect((yield* Fiber.join(fiber)).payload.receipt).toBe("receipt 1")
      expect(partner.calls.map(({ signal }) => signal.aborted)).toEqual([true, false])
      expect(partner.calls[1]!.key).toBe(partner.calls[0]!.key)
    })
  )

  // The first attempt was undone, so the retry must get a new idempotency key.
  it.effect("a timed-out step is compensated if its Promise later resolves", () =>
    Effect.gen(function* () {
      const partner = new Partner()
      const Pay = Order.task("Pay", form(partner)).undo(partner.refund, { grace: 0 }).timeout(10).retry({ times: 1 })
      const fiber = yield* start(Order.implement({ Pay, Ship }).run())
      yield* TestClock.adjust("1 day")
      expect(partner.calls.map(({ signal }) => signal.aborted)).toEqual([true])
      yield* partner.answer(0)
      yield* partner.answer(1)
      expect([(yield* Fiber.join(fiber)).payload.receipt, partner.log]).toEqual(["receipt 1", ["refund 0"]])
      expect(partner.calls[1]!.key).not.toBe(partner.calls[0]!.key)
    })
  )

  it.effect.each(["state", "branch"])(
    "a run waits for a timed-out step's Promise to settle before compensating the step (Promise returned by: %s)",
    (place) =>
      Effect.gen(function* () {
        const partner = new Partner()
        const undo = async () => void partner.log.push("unfinished")
        const task = Order.task("Pay", form(partner)).undo(undo, { grace: 0 })
        const split = Order.split("Pay", { card: (context) => partner.charge(context) })
          .undo({ card: undo }, { grace: 0 })
          .join(Join.all, ({ to }) => to.Ship(""))
        const Pay = place === "state" ? task.timeout(10) : split.timeout(10)
        const fiber = yield* start(Order.implement({ Pay, Ship }).run())
        yield* TestClock.adjust(10)
        expect(partner.log).toEqual([])
        partner.calls[0]!.reject(new Error("aborted"))
        expect(Exit.isFailure(yield* Fiber.await(fiber))).toBe(true)
        expect(partner.log).toEqual(["unfinished"])
      })
  )

  const handlers = {
    task: (partner: Partner) => Order.task("Pay", form(partner)).undo(partner.refundIfCharged),
    "task with policies": (partner: Partner) => handlers.task(partner).timeout("1 day").retry({ times: 1 }),

    branch: (partner: Partner) =>
      Order.split("Pay", { card: (context) => partner.charge(context) })
        .undo({ card: partner.refundIfCharged })
        .join(Join.all, ({ to }) => to.Ship(""))
  }

  it.each(Object.keys(handlers) as Array<keyof typeof handlers>)(
    "interrupting a run at any moment still compensates a step whose Promise resolves (kind of step: %s)",
    async (place) => {
      let charges = 0
      for (let moment = 0; moment < 80; moment++) {
        const partner = new Partner()
        const tasks: Array<() => void> = []
        // Each fiber yields after each operation, and continues when the test says so.
        const scheduler: Scheduler.Scheduler = {
          executionMode: "async",
          shouldYield: (fiber) => fiber.currentOpCount >= 3,
          makeDispatcher: () => ({ scheduleTask: (task) => void tasks.push(task), flush: () => {} })
        }
        // All handlers have the same state and targets.
        const Pay = handlers[place](partner) as ReturnType<typeof handlers.task>
        const fiber = Effect.runFork(Order.implement({ Pay, Ship }).run(), { scheduler })
        for (let n = 0; n < moment; n++) tasks.shift()?.()
        fiber.interruptUnsafe()
        for (let turns = 0; turns < 20 && fiber.pollUnsafe() === undefined; turns++) {
          while (tasks.length > 0) tasks.shift()!()
          for (const { resolve } of partner.calls) resolve("late")
          await new Promise((resolve) => setImmediate(resolve))
        }
        charges += partner.calls.length
        expect([moment, fiber.pollUnsafe()?._tag, partner.log]).toEqual([
          moment,
          "Failure",
          partner.calls.map((_, n) => `refund ${n}`)
        ])
      }
      expect(charges).toBeGreaterThan(40)
    }
  )
})

it.effect("`Join.any` waits for a losing async branch only if that branch has a compensation", () =>
  Effect.gen(function* () {
    const partner = new Partner()
    const card = (context: Pick<Context, "abortSignal" | "run">) => partner.charge(context)
    const Pay = Order.split("Pay", { a: card, b: card, c: card })
      .undo({ b: partner.refund }, { grace: 0 })
      .join(Join.any, ({ results, to }) => to.Ship(`${results.value}, ${partner.log}`))
    const fiber = yield* start(Order.implement({ Pay, Ship }).run())
    yield* partner.answer(0)
    expect([fiber.pollUnsafe(), partner.calls.map(({ signal }) => signal.aborted)]).toEqual([
      undefined,
      [false, true, true]
    ])
    yield* partner.answer(1)
    expect((yield* Fiber.join(fiber)).payload.receipt).toBe("receipt 0, refund 1")
  })
)

describe("`store` and `emit` in non-Effect handlers", () => {
  it.effect("a store operation takes effect exactly once, with or without `await`", () =>
    Effect.gen(function* () {
      const Pay = Order.task("Pay", async ({ store, to }) => {
        store.set("sum", 1)
        const added = store.update("sum", (sum) => sum + 1)
        await added
        await added
        store.update("sum", (sum) => sum * 10)
        return to.Ship(`${await store.keys}`)
      })
      expect((yield* Order.implement({ Pay, Ship }).run()).payload).toEqual({ receipt: "sum", sum: 20 })
    })
  )

  it.effect("store operations apply in order in a non-async function that returns a Promise", () =>
    Effect.gen(function* () {
      const Pay = Order.task("Pay", (context) => {
        context.store.set("sum", 1)
        return context.store.update("sum", (sum) => sum + 1).then(() => context.to.Ship(""))
      })
      expect((yield* Order.implement({ Pay, Ship }).run()).payload.sum).toBe(2)
    })
  )

  it.effect("an async handler fails if a `store` or `emit` call fails, even when the call is not awaited", () =>
    Effect.gen(function* () {
      const missing = Order.task("Pay", async ({ store, to }) => {
        store.update("note", (note) => `${note}!`)
        return to.Ship("")
      })
      const error = yield* Effect.flip(Order.implement({ Pay: missing, Ship }).run())
      expect([error instanceof Rejected, error.cause instanceof StoreKeyMissing]).toEqual([true, true])
      const invalid = Order.task("Pay", async ({ emit, to }) => {
        emit.Progress(0.5)
        return to.Ship("")
      })
      const exit = yield* Effect.exit(Order.implement({ Pay: invalid, Ship }, { check: true }).run())
      expect(Exit.isFailure(exit) && Cause.hasDies(exit.cause) && Cause.squash(exit.cause)).toBeInstanceOf(
        InvalidPayload
      )
    })
  )

  it.effect("an async handler can no longer read or write the store after timing out", () =>
    Effect.gen(function* () {
      const partner = new Partner()
      const Pay = Order.task("Pay", async ({ attempt, store, to, ...rest }) => {
        const receipt = await partner.charge(rest)
        store.update("sum", (sum) => sum + attempt)
        await store.get("sum").then(undefined, ({ name }) => partner.log.push(name))
        return to.Ship(receipt)
      })
      const fiber = yield* start(Order.implement({ Pay: Pay.timeout(10).retry({ times: 1 }), Ship }).run())
      yield* TestClock.adjust(10)
      yield* Effect.andThen(partner.answer(0), partner.answer(1))
      expect([(yield* Fiber.join(fiber)).payload.sum, partner.log]).toEqual([2, ["AbortError"]])
    })
  )

  it.effect("using `store` or `emit` after the handler has returned logs one warning for each run and state", () =>
    Effect.gen(function* () {
      const lines: Array<unknown> = []
      const late: Array<() => unknown> = []
      const Pay = Order.task("Pay", async ({ store, to }) => {
        late.push(() => store.set("sum", 1))
        return to.Ship("")
      })
      const Ship = Order.task("Ship", async ({ emit, to }) => {
        late.push(() => emit.Progress(1))
        return to.Done({ receipt: "", sum: 0 })
      })
      const logger = Logger.layer([Logger.make(({ message }) => void lines.push(`${message}`))])
      yield* Effect.provide(Effect.replicateEffect(Order.implement({ Pay, Ship }).run(), 2), logger)
      expect(lines).toEqual([])
      for (const write of [...late, ...late]) write()
      const warnings = [
        expect.stringMatching(/state 'Pay' in workflow 'Order'.*after it has returned.*await that work/),
        expect.stringContaining("state 'Ship'")
      ]
      expect(lines).toEqual([...warnings, ...warnings])
    })
  )

  it.effect("a handler dies if it returns a finished Effect that leaves out its `store.set`", () =>
    Effect.gen(function* () {
      const Pay = Order.task("Pay", ({ store, to }) => {
        store.set("sum", 1)
        return Effect.succeed(to.Ship(""))
      })
      const defect = yield* Effect.catchDefect(Order.implement({ Pay, Ship }).run(), Effect.succeed)
      expect(String(defect)).toMatch(/state 'Pay'.*leaves out its call.*chain the call into the Effect/)
    })
  )

  const signals: Array<AbortSignal> = []
  const hang = (signal: () => AbortSignal) =>
    Effect.andThen(Effect.yieldNow, () =>
      Effect.andThen(
        Effect.sync(() => signals.push(signal())),
        Effect.never
      )
    )
  const later = (context: Context) =>
    Effect.as(
      hang(() => context.abortSignal),
      context.to.Ship("")
    )

  it.effect.each([
    [
      "by destructuring",
      ({ abortSignal, to }: Context) =>
        Effect.as(
          hang(() => abortSignal),
          to.Ship("")
        )
    ],
    ["from a copy of the context", (context: Context) => later({ ...context })],
    ["lazily while its Effect runs", (context: Context) => later(context)],
    [
      "in a generator",
      function* ({ abortSignal, to }: Context) {
        yield* hang(() => abortSignal)
        return to.Ship("")
      }
    ]
  ] as const)("a timeout aborts a handler's `abortSignal` (way of reading the signal: %s)", ([, work]) =>
    Effect.gen(function* () {
      const Pay = Order.task("Pay", work as typeof later).timeout(10)
      const fiber = yield* start(Order.implement({ Pay, Ship }).run())
      yield* TestClock.adjust(9)
      expect(signals.at(-1)!.aborted).toBe(false)
      yield* TestClock.adjust(1)
      expect([yield* Effect.flip(Fiber.join(fiber)), signals.at(-1)!.aborted]).toEqual([expect.any(StateTimeout), true])
    })
  )
})
