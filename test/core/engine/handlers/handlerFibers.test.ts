/**
 * A state with `.on` runs its work and its handlers in fibers of their own. These tests pin what users can observe of
 * that: how long a forked fiber lives, which async context a handler sees, and where an interruption stops the run.
 */
import { AsyncLocalStorage } from "node:async_hooks"
import { afterEach, describe, expect, it, vi } from "@effect/vitest"
import { Effect, Fiber, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"

class Till extends Workflow.define("Till")
  .signals({ Own: {}, On: {}, OwnClose: {}, OnClose: {} })
  .signals({ OwnAsk: { reply: Schema.Void }, OnAsk: { reply: Schema.Void } })
  .signals({ OwnLastAsk: { reply: Schema.Void }, OnLastAsk: { reply: Schema.Void } })
  .state("Open", Schema.Void, ["Closed"])
  .state("Closed", Schema.Void, ["Done"])
  .exit("Done")
  .start("Open") {}

/** What a handler does before it returns. */
type Act = (handler: string) => Effect.Effect<unknown>

let log: Array<string> = []

afterEach(() => {
  log = []
  vi.useRealTimers()
})

const record = (entry: string) => Effect.sync(() => log.push(entry))

const waitOf = (act: Act) =>
  Till.wait("Open", {
    Own: ({ stay }) => Effect.as(act("Own"), stay()),
    OwnClose: ({ to }) => Effect.as(act("OwnClose"), to.Closed()),
    OwnAsk: ({ stay }) => Effect.as(act("OwnAsk"), stay()),
    OwnLastAsk: ({ to }) => Effect.as(act("OwnLastAsk"), to.Closed().reply(undefined))
  })

const waitWithOn = (act: Act, wait = waitOf(act)) =>
  wait.on({
    On: ({ stay }) => Effect.as(act("On"), stay()),
    OnClose: ({ to }) => Effect.as(act("OnClose"), to.Closed()),
    OnAsk: ({ stay }) => Effect.as(act("OnAsk"), stay()),
    OnLastAsk: ({ to }) => Effect.as(act("OnLastAsk"), to.Closed().reply(undefined))
  })

const withDeadline = (act: Act, millis = 3_600_000) =>
  waitWithOn(
    act,
    waitOf(act).after(millis, ({ to }) => Effect.as(act("deadline"), to.Closed()))
  )

const withTimer = (act: Act, millis = 3_600_000) =>
  withDeadline(act, 7_200_000).after(millis, ({ to }) => Effect.as(act("timer"), to.Closed()), { name: "timer" })

const opens = {
  "no timer": waitWithOn,
  "a deadline": withDeadline,
  "a deadline and a timer": withTimer
}

const tillOf = (Open: ReturnType<(typeof opens)[keyof typeof opens]>, act: Act) =>
  Till.implement({ Open, Closed: ({ to }) => Effect.as(act("Closed"), to.Done()) })

const forkChild: Act = (handler) =>
  handler === "Closed"
    ? record(handler)
    : Effect.forkChild(
        Effect.onInterrupt(Effect.never, () => record(handler)),
        { startImmediately: true }
      )

const tenant = new AsyncLocalStorage<string>()
const recordTenant: Act = (handler) => Effect.suspend(() => record(`${handler}: ${tenant.getStore()}`))
const runAs = <A, E>(name: string, effect: Effect.Effect<A, E>) => tenant.run(name, () => Effect.runPromise(effect))

/** Keeps a busy machine from making a signal late. The timers stay real, because fake ones carry no async context. */
const freezeDate = () => vi.useFakeTimers({ toFake: ["Date"] })

describe.each(Object.entries(opens))("in a wait with `.on` and %s", (_, open) => {
  // The fibers of the side that ends the state are interrupted first.
  it.effect.each([
    ["OwnClose", ["Own", "OwnClose", "On", "On", "Closed"]],
    ["OnClose", ["On", "On", "OnClose", "Own", "Closed"]]
  ] as const)("the fibers that handlers fork live until %s ends the state", ([closing, order]) =>
    Effect.gen(function* () {
      const run = yield* tillOf(open(forkChild), forkChild).fork()
      for (const signal of ["On", "Own", "On"] as const) yield* Effect.andThen(run.signal(signal), TestClock.adjust(1))
      expect(log).toEqual([])
      yield* Effect.andThen(run.signal(closing), run.await)
      expect(log).toEqual(order)
    })
  )

  it.each(["OwnClose", "OnClose"] as const)(
    "handlers see the async context that started the run, and not the sender's, up to %s",
    async (closing) => {
      const till = tillOf(open(recordTenant), recordTenant)
      const signals = ["On", "Own", "OnAsk", "OwnAsk", closing] as const
      const ended = runAs("owner", till.run(undefined, { id: "till" }))
      for (const signal of signals) await runAs("sender", till.signal("till", signal))
      await ended
      expect(log).toEqual([...signals, "Closed"].map((handler) => `${handler}: owner`))
    }
  )

  describe.each(["OwnAsk", "OnAsk", "OwnLastAsk", "OnLastAsk"] as const)("after %s", (request) => {
    it.live.each(["OwnClose", "OnClose"] as const)(
      "a sender that interrupts the run on its reply stops it before a queued %s and the next state",
      (queued) =>
        Effect.gen(function* () {
          const act: Act = (handler) => Effect.andThen(record(handler), Effect.yieldNow)
          const run = yield* tillOf(open(act), act).fork()
          const asking = Effect.andThen(run.signal(request), run.interrupt)
          const sender = yield* Effect.forkChild(asking, { startImmediately: true })
          yield* run.signal(queued)
          yield* Fiber.join(sender)
          expect([yield* run.state, ...log]).toEqual(["Open", request])
        }).pipe(Effect.provide(Logger.layer([])))
    )

    it.live.each(["OwnClose", "OnClose"] as const)(
      "a handler that queues %s and interrupts its own run is the last to be called",
      (queued) =>
        Effect.gen(function* () {
          let stop: Effect.Effect<unknown, unknown> = Effect.void
          const act: Act = (handler) => Effect.map(record(handler), () => handler === request && Effect.runFork(stop))
          const run = yield* tillOf(open(act), act).fork()
          stop = Effect.andThen(run.signal(queued), run.interrupt)
          yield* Effect.exit(run.signal(request))
          yield* run.await
          expect([yield* run.state, ...log]).toEqual(["Open", request])
        }).pipe(Effect.provide(Logger.layer([])))
    )
  })
})

describe.each([
  ["deadline", withDeadline],
  ["timer", withTimer]
])("when the %s of a wait with `.on` ends the state", (name, open) => {
  it.effect("the fibers that handlers have forked are interrupted before the next state", () =>
    Effect.gen(function* () {
      const run = yield* tillOf(open(forkChild), forkChild).fork()
      for (const signal of ["On", "Own"] as const) yield* run.signal(signal)
      yield* Effect.andThen(TestClock.adjust("1 hour"), run.await)
      expect(log).toEqual(name === "deadline" ? ["Own", name, "On", "Closed"] : ["On", name, "Own", "Closed"])
    })
  )

  it("its handler sees the async context that started the run, although senders have restarted its sleep", async () => {
    const till = tillOf(open(recordTenant, 5), recordTenant)
    freezeDate()
    const ended = runAs("owner", till.run(undefined, { id: "till" }))
    await Promise.all([runAs("sender", till.signal("till", "On")), runAs("sender", till.signal("till", "Own")), ended])
    expect(log).toEqual(["On", "Own", name, "Closed"].map((handler) => `${handler}: owner`))
  })
})

it("the `.on` and `.after` handlers of a task see the async context that started the run", async () => {
  const Open = Till.task("Open", () => Effect.never)
    .on({ On: ({ stay }) => Effect.as(recordTenant("On"), stay()) })
    .after(5, ({ to }) => Effect.as(recordTenant("timer"), to.Closed()))
  const till = Till.implement({ Open, Closed: ({ to }) => to.Done() })
  freezeDate()
  await Promise.all([runAs("owner", till.run(undefined, { id: "till" })), runAs("sender", till.signal("till", "On"))])
  expect(log).toEqual(["On: owner", "timer: owner"])
})
