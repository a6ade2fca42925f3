/** A cancellation waits for `final` work, but `final` makes no run impossible to stop. */
import { describe, expect, it } from "@effect/vitest"
import { type Duration, Effect, Fiber, Layer, Schedule, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, connectTo, playWith, type World } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"

const endings = ["Paid", "Notify", "Active", "Poll", "Feed", "Page", "Later", "Closed"] as const
type Ending = (typeof endings)[number]

/** The input says where the run goes after its three states of final work. */
class Payout extends Workflow.durable("Payout", { timeout: "1 day" })
  .signal("Stop")
  .state("Hold", Schema.Literals(endings), ["Refund"])
  .state("Refund", Schema.Void, ["Fees"], { final: true })
  .state("Fees", Schema.Void, ["Debit"], { final: true })
  .state("Debit", Schema.Void, endings, { final: true })
  .state("Notify", Schema.Void, ["Paid"])
  .state("Active", Schema.Void, ["Paid"], { final: true })
  .state("Poll", Schema.Void, ["Paid"], { final: true })
  .state("Feed", Schema.Void, ["Paid"], { final: true })
  .state("Page", Schema.Void, ["Page", "Paid"], { final: true })
  .state("Later", Schema.Void, ["Paid"], { final: true })
  .exit("Paid")
  .exit("Closed")
  .start("Hold") {}

const retry = { times: 3, delay: "1 minute", maxDelay: "1 minute" } as const

const payoutOf = (bank: Bank) =>
  Payout.implement({
    Hold: Payout.task("Hold", ({ run, to }) => Effect.as(bank.pay("hold", run), to.Refund())).undo(bank.refund),
    Refund: Payout.task("Refund", ({ run, to }) => Effect.as(bank.pay("buyer", run), to.Fees())).retry(retry),
    Fees: Payout.forEach(
      "Fees",
      () => ["fee", "tax"],
      ({ item, run }) => bank.pay(item, run),
      { concurrency: 1 }
    ).join(Join.all, ({ to }) => to.Debit()),
    Debit: Payout.task("Debit", ({ input, run, to }) =>
      Effect.as(
        bank.pay("seller", run),
        input === "Later" || input === "Closed" ? to[input].after("5 hours") : to[input]()
      )
    ).retry(retry),
    Notify: ({ run, to }) => Effect.as(bank.pay("notice", run), to.Paid()),
    Active: Payout.wait("Active", { Stop: ({ to }) => to.Paid() }),
    Poll: Payout.poll(
      "Poll",
      ({ pending, to }) => Effect.succeed(bank.statement.includes("+later") ? to.Paid() : pending),
      { schedule: Schedule.spaced("1 minute") }
    ),
    Feed: Payout.forEach(
      "Feed",
      () => Stream.concat(Stream.make("item"), Stream.never),
      ({ item, run }) => bank.pay(item, run)
    ).join(Join.all, ({ to }) => to.Paid()),
    Page: ({ run, to }) => Effect.as(bank.pay("page", run), bank.statement.length < 1000 ? to.Page() : to.Paid()),
    Later: ({ run, to }) => Effect.as(bank.pay("later", run), to.Paid())
  })

class Batch extends Workflow.durable("Batch", { timeout: "2 days" })
  .signal("Skip")
  .state("All", Schema.Literals(endings), ["Done"])
  .exit("Done")
  .start("All") {}

const batch = Batch.implement({
  All: Batch.forEach(
    "All",
    ({ payload }) => [payload, payload],
    Workflow.call(Payout, ({ item }) => item)
  )
    .join(Join.all, ({ to }) => to.Done())
    .on({ Skip: ({ to }) => to.Done() })
})

const playFinal = playWith(Layer.merge(Durable.client(Payout), Durable.client(Batch)), "3 days")
const payoutAfter = (delay: Duration.Input) => Effect.delay(Durable.get(Payout, "p"), delay)
const cancelAfter = (delay: Duration.Input, options?: { readonly compensate: boolean }) =>
  Effect.delay(Durable.cancel(Payout, "p", options), delay)

const whole = ["+hold", "+buyer", "+fee", "+tax", "+seller"]

/** The buyer's refund fails once, so the run waits for a minute in its first final state. */
const failOnce = (bank: Bank) => {
  bank.down.add("buyer")
  return Effect.forkScoped(
    Effect.delay(
      Effect.sync(() => bank.down.clear()),
      "50 seconds"
    )
  )
}

/** Plays a scenario without a crash, and then with one before and after each of its writes. */
const withEveryCrash = Effect.fnUntraced(function* <E, R>(
  playOnce: (crashes: (world: World) => ReturnType<typeof keepUp>) => Effect.Effect<void, E, R>
) {
  for (let crashAt = 0, count = 0; crashAt <= count; crashAt++) {
    count = 0
    yield* playOnce(({ bank, memory }) => {
      const workers = Layer.provide(Durable.layer(batch), Durable.layer(payoutOf(bank)))
      return keepUp(memory, workers, undefined, ({ call }) => call === "commit" && ++count === crashAt)
    })
    expect(count).toBeGreaterThan(10)
  }
})

describe("a cancellation in final work", () => {
  it.live.each<[Ending, string, ReadonlyArray<string>]>([
    ["Paid", "done", []],
    ["Notify", "cancelled", []],
    ["Active", "cancelled", []],
    ["Poll", "cancelled", []],
    ["Feed", "cancelled", []],
    ["Page", "cancelled", ["+page"]],
    ["Later", "cancelled", []],
    ["Closed", "cancelled", []]
  ])("waits until the run goes to '%s', and leaves it %s, wherever the process crashes", ([ending, status, more]) =>
    withEveryCrash((crashes) =>
      playFinal(function* (world) {
        yield* Effect.andThen(failOnce(world.bank), crashes(world))
        yield* Durable.start(Payout, ending, { id: "p" })
        yield* cancelAfter("45 seconds")
        expect(yield* payoutAfter("10 minutes")).toMatchObject({ status })
        expect(world.bank.statement).toEqual([...whole, ...more])
      })
    )
  )

  it.live("neither interrupts a request nor shortens a retry's delay", () =>
    playFinal(function* ({ bank }) {
      bank.slow.set("buyer", 5000)
      yield* Effect.andThen(failOnce(bank), boot(Durable.layer(payoutOf(bank))))
      yield* Durable.start(Payout, "Notify", { id: "p" })
      yield* Effect.provideService(cancelAfter("1 second"), Durable.Operator, "Ada")
      yield* cancelAfter("20 seconds")
      expect(yield* payoutAfter("1 second")).toMatchObject({ status: "waiting" })
      expect(yield* payoutAfter("1 minute")).toMatchObject({ status: "cancelled" })
      const [first, ...later] = bank.timesOf("buyer")
      expect(later).toEqual([first! + 65_000])
      expect(bank.statement).toEqual(whole)
    })
  )

  it.live.each([
    ["buyer", "Notify", "cancelled", []],
    ["seller", "Paid", "done", []],
    ["page", "Page", "cancelled", ["+page"]]
  ] as const)("that only the write after '%s' discovers repeats no request", ([account, ending, status, more]) =>
    playFinal(function* ({ bank, memory }) {
      bank.slow.set(account, 5000)
      const deaf = Layer.succeed(Durable.Journal, { ...connectTo(memory), messagesSince: () => Effect.succeed([]) })
      yield* boot(Layer.provide(Durable.layer(payoutOf(bank)), deaf))
      yield* Durable.start(Payout, ending, { id: "p" })
      yield* cancelAfter("4 seconds")
      expect(yield* payoutAfter("1 minute")).toMatchObject({ status })
      expect(bank.calls.map(({ to }) => `+${to}`)).toEqual([...whole, ...more])
    })
  )

  it.live.each([
    ["its failure", 10, "10 minutes"],
    ["its timeout", 2 * 86_400_000, "25 hours"]
  ] as const)("keeps waiting while %s blocks the run, and takes effect after a retry", ([, millis, delay]) =>
    playFinal(function* ({ bank }) {
      bank.down.add("seller")
      bank.slow.set("seller", millis)
      const stop = yield* boot(Durable.layer(payoutOf(bank), abruptly))
      yield* Durable.start(Payout, "Notify", { id: "p" })
      yield* cancelAfter("30 seconds")
      expect(yield* Effect.flip(Durable.wait(Payout, "p", { unlessBlocked: true }))).toMatchObject({
        status: "blocked"
      })
      yield* Effect.andThen(stop, boot(Durable.layer(payoutOf(bank))))
      expect(yield* payoutAfter(delay)).toMatchObject({ status: "blocked" })

      bank.down.clear()
      bank.slow.clear()
      yield* Durable.retry(Payout, "p")
      expect(yield* payoutAfter("1 minute")).toMatchObject({ status: "cancelled" })
      expect(bank.statement).toEqual(whole)
    })
  )

  it.live("keeps waiting while the run is paused", () =>
    playFinal(function* ({ bank }) {
      yield* Effect.andThen(failOnce(bank), boot(Durable.layer(payoutOf(bank))))
      yield* Durable.start(Payout, "Notify", { id: "p" })
      yield* cancelAfter("10 seconds")
      yield* Durable.pause(Payout, "p")
      expect(yield* payoutAfter("1 hour")).toMatchObject({ status: "paused" })
      yield* Durable.resume(Payout, "p")
      expect(yield* payoutAfter("2 minutes")).toMatchObject({ status: "cancelled" })
      expect(bank.statement).toEqual(whole)
    })
  )

  it.live("takes effect after the last request, even if the run was about to pause", () =>
    playFinal(function* ({ bank }) {
      bank.slow.set("seller", 4000)
      yield* boot(Durable.layer(payoutOf(bank)))
      yield* Durable.start(Payout, "Notify", { id: "p" })
      yield* cancelAfter("1 second")
      yield* Durable.pause(Payout, "p")
      expect(yield* payoutAfter("10 seconds")).toMatchObject({ status: "cancelled" })
      expect(bank.statement).toEqual(whole)
    })
  )
})

describe("a run with final work can still be stopped", () => {
  it.live.each(["blocked", "paused", "compensate: false"] as const)("while a cancellation waits: %s", (how) =>
    playFinal(function* ({ bank }) {
      bank.down.add("seller")
      yield* boot(Durable.layer(payoutOf(bank)))
      yield* Durable.start(Payout, "Paid", { id: "p" })
      yield* cancelAfter("10 seconds")
      if (how === "paused") yield* Durable.pause(Payout, "p")
      yield* cancelAfter(how === "blocked" ? "1 hour" : "10 seconds", { compensate: how !== "compensate: false" })
      expect(yield* payoutAfter("1 second")).toMatchObject({ status: "cancelled" })
      expect(bank.statement).toEqual(whole.slice(0, -1))
    })
  )

  it.live("before that work, which refunds the earlier steps", () =>
    playFinal(function* ({ bank }) {
      bank.slow.set("hold", 5000)
      yield* boot(Durable.layer(payoutOf(bank)))
      yield* Durable.start(Payout, "Paid", { id: "p" })
      yield* cancelAfter("1 second")
      expect(yield* payoutAfter("1 minute")).toMatchObject({ status: "cancelled" })
      expect(bank.statement).toEqual(["+hold", "-hold"])
    })
  )

  class Mail extends Workflow.durable("Mail", { timeout: "1 day" })
    .state("Send", Schema.Void, ["Sent"], { final: true })
    .exit("Sent")
    .start("Send") {}

  it.live.each([
    ["no worker has started it", "cancelled", []],
    ["it starts later", "cancelled", []],
    ["it has started", "done", ["+mail"]]
  ] as const)("in a first state, if %s: it ends as %s", ([condition, status, statement]) =>
    playWith(Durable.client(Mail))(function* ({ bank }) {
      bank.slow.set("mail", 20_000)
      const mail = Mail.implement({ Send: ({ run, to }) => Effect.as(bank.pay("mail", run), to.Sent()) })
      const worker = boot(Durable.layer(mail, abruptly))
      yield* Durable.start(Mail, undefined, {
        id: "m",
        ...(condition === "it starts later" && { at: new Date(60_000) })
      })
      if (condition !== "no worker has started it") yield* Effect.flatMap(worker, Effect.delay("5 seconds"))
      yield* Effect.andThen(Durable.cancel(Mail, "m"), worker)
      expect(yield* Effect.delay(Durable.get(Mail, "m"), "5 minutes")).toMatchObject({ status })
      expect(bank.statement).toEqual(statement)
    })
  )

  it.live.each([
    ["began immediately", 0, "1 minute"],
    ["began immediately, and has timed out", 0, "2 days"],
    ["had a planned start", 60_000, "1 minute"],
    ["had a planned start, and has timed out", 60_000, "2 days"]
  ] as const)(
    "but not in a first state whose work a crash has cut off, even after a retry, if it %s",
    ([, startsAt, blockedFor]) =>
      playWith(
        Durable.client(Mail),
        "3 days"
      )(function* ({ bank, memory }) {
        bank.slow.set("mail", 20_000)
        const mail = Mail.implement({ Send: ({ run, to }) => Effect.as(bank.pay("mail", run), to.Sent()) })
        const worker = Durable.layer(mail, { maxRecoveries: 0 })
        yield* Effect.scoped(
          Effect.gen(function* () {
            const kill = yield* keepUp(memory, worker)
            yield* Durable.start(Mail, undefined, { id: "m", ...(startsAt > 0 && { at: new Date(startsAt) }) })
            yield* Effect.delay(Effect.sync(kill), startsAt + 5000)
            expect(yield* Effect.delay(Durable.get(Mail, "m"), blockedFor)).toMatchObject({ status: "blocked" })
          })
        )
        yield* Effect.all([Durable.retry(Mail, "m"), Durable.cancel(Mail, "m"), boot(worker)])
        expect(yield* Effect.delay(Durable.get(Mail, "m"), "5 minutes")).toMatchObject({ status: "done" })
      })
  )

  it.live.each([
    ["just before", -1000, "cancelled", []],
    ["after", 5000, "done", ["+mail"]]
  ] as const)(
    "in a first state, only if a crash came before its planned start (crash: %s)",
    ([, offset, status, statement]) =>
      playWith(Durable.client(Mail))(function* ({ bank, memory }) {
        bank.slow.set("mail", 20_000)
        const mail = Mail.implement({ Send: ({ run, to }) => Effect.as(bank.pay("mail", run), to.Sent()) })
        const kill = yield* keepUp(memory, Durable.layer(mail))
        yield* Durable.start(Mail, undefined, { id: "m", at: new Date(60_000) })
        yield* Effect.delay(Effect.sync(kill), 60_000 + offset)
        yield* Durable.cancel(Mail, "m")
        expect(yield* Effect.delay(Durable.get(Mail, "m"), "5 minutes")).toMatchObject({ status })
        expect(bank.statement).toEqual(statement)
      })
  )

  describe("in a first state that was unloaded while a guard delayed its work", () => {
    const delayedMail = (bank: Bank) =>
      Mail.implement({
        Send: Mail.task("Send", ({ run, to }) => Effect.as(bank.pay("mail", run), to.Sent())).guard((work) =>
          Effect.delay(work, "10 seconds")
        )
      })

    it.live("by a shutdown", () =>
      playWith(Durable.client(Mail))(function* ({ bank }) {
        const worker = boot(Durable.layer(delayedMail(bank), abruptly))
        yield* Durable.start(Mail, undefined, { id: "m" })
        yield* Effect.flatMap(worker, Effect.delay("5 seconds"))
        yield* Effect.andThen(Durable.cancel(Mail, "m"), worker)
        expect(yield* Effect.delay(Durable.get(Mail, "m"), "5 minutes")).toMatchObject({ status: "cancelled" })
        expect(bank.statement).toEqual([])
      })
    )

    it.live("because its parent was cancelled, and has no worker", () =>
      playWith(Durable.client(Batch))(function* ({ bank }) {
        const All = Batch.task(
          "All",
          Workflow.call(Mail, () => {}, { Sent: ({ to }) => to.Done() })
        )
        const children = Durable.layer(delayedMail(bank))
        yield* boot(children)
        const shutDown = yield* boot(
          Layer.provide(Durable.layer(Batch.implement({ All }), abruptly), Durable.client(Mail))
        )
        yield* Durable.start(Batch, "Paid", { id: "b" })
        yield* Effect.delay(Effect.andThen(shutDown, Durable.cancel(Batch, "b")), "5 seconds")
        yield* Effect.sleep("5 minutes")
        expect(bank.statement).toEqual([])
      })
    )
  })

  it.live("in memory", () =>
    Effect.gen(function* () {
      const Server = Workflow.define("Server")
        .state("Serve", Schema.Void, ["Done"], { final: true })
        .exit("Done")
        .start("Serve")
      const running = yield* Effect.forkChild(
        Server.implement({ Serve: ({ to }) => Effect.as(Effect.never, to.Done()) }).run(),
        {
          startImmediately: true
        }
      )
      yield* Fiber.interrupt(running)
      expect(running.pollUnsafe()?._tag).toBe("Failure")
    })
  )
})

describe("children in final work", () => {
  const batchAfter = (delay: Duration.Input) => Effect.delay(Durable.get(Batch, "b"), delay)
  const twice = (entries: ReadonlyArray<string>) => [...entries, ...entries].sort()

  it.live.each<["cancelled" | "done", Ending, ReadonlyArray<string>]>([
    ["cancelled", "Notify", []],
    ["cancelled", "Paid", []],
    ["cancelled", "Page", ["+page"]],
    ["done", "Active", []]
  ])("finish it before their parent is %s, and stop at '%s', wherever the process crashes", ([status, ending, more]) =>
    withEveryCrash((crashes) =>
      playFinal(function* (world) {
        yield* Effect.andThen(failOnce(world.bank), crashes(world))
        yield* Durable.start(Batch, ending, { id: "b" })
        yield* Effect.sleep("45 seconds")
        yield* status === "done" ? Batch.signal("b", "Skip") : Durable.cancel(Batch, "b")
        yield* Effect.exit(Durable.wait(Batch, "b"))
        expect(world.bank.statement.toSorted()).toEqual(twice([...whole, ...more]))
        expect(yield* batchAfter(0)).toMatchObject({ status })
      })
    )
  )

  it.live.each([
    ["Notify", []],
    ["Page", ["+page"]]
  ] as const)("finish it while their cancelled parent has no worker, and stop at '%s'", ([ending, more]) =>
    playFinal(function* ({ bank }) {
      yield* Effect.andThen(failOnce(bank), boot(Durable.layer(payoutOf(bank))))
      const stop = yield* boot(Durable.layer(batch, abruptly))
      yield* Durable.start(Batch, ending, { id: "b" })
      yield* Effect.delay(Effect.andThen(stop, Durable.cancel(Batch, "b")), "20 seconds")
      yield* Effect.sleep("10 minutes")
      expect(bank.statement.toSorted()).toEqual(twice([...whole, ...more]))
      yield* boot(Durable.layer(batch))
      expect(yield* batchAfter("1 minute")).toMatchObject({ status: "cancelled" })
      expect(bank.statement.toSorted()).toEqual(twice([...whole, ...more]))
    })
  )

  it.live.each(["10 seconds", "1 hour"] as const)(
    "stay blocked, and their parent waits, if it is cancelled after %s",
    (delay) =>
      playFinal(function* ({ bank }) {
        bank.down.add("seller")
        yield* boot(Layer.provide(Durable.layer(batch), Durable.layer(payoutOf(bank))))
        yield* Durable.start(Batch, "Notify", { id: "b" })
        yield* Effect.delay(Durable.cancel(Batch, "b"), delay)
        expect(yield* batchAfter("1 hour")).toMatchObject({ status: "undoing", reason: expect.any(String) })
        expect(yield* Effect.flip(Durable.wait(Batch, "b", { unlessBlocked: true }))).toMatchObject({
          workflow: "Payout"
        })
        const children = yield* Durable.list(Payout)
        expect(children.map(({ status }) => status)).toEqual(["blocked", "blocked"])

        bank.down.clear()
        for (const { id } of children) yield* Durable.retry(Payout, id)
        expect(yield* batchAfter("1 minute")).toMatchObject({ status: "cancelled" })
        expect(bank.statement.toSorted()).toEqual(twice(whole))
      })
  )
})

it.live.each(["times out", "is cancelled"])("a parent that has left a blocked child still names it once it %s", (how) =>
  playFinal(function* ({ bank }) {
    bank.down.add("seller")
    yield* boot(Layer.provide(Durable.layer(batch), Durable.layer(payoutOf(bank))))
    yield* Durable.start(Batch, "Notify", { id: "b", timeout: how === "times out" ? "1 hour" : "1 day" })
    yield* Effect.delay(Batch.signal("b", "Skip"), "10 minutes")
    if (how === "is cancelled") yield* Effect.delay(Durable.cancel(Batch, "b"), "10 minutes")
    const { stalled } = yield* Effect.delay(Durable.get(Batch, "b"), "2 hours")
    expect(stalled).toMatch(/of 'Payout' is blocked in the final state 'Debit': retry that run$/)

    for (const { id } of yield* Durable.list(Payout)) yield* Durable.cancel(Payout, id)
    expect(yield* Effect.delay(Durable.get(Batch, "b"), "1 minute")).toMatchObject({
      status: how === "times out" ? "failed" : "cancelled"
    })
  })
)

it.live("a parent that waits for a blocked child leaves its slot to other runs", () =>
  playFinal(function* ({ bank }) {
    bank.down.add("seller")
    yield* boot(Layer.provide(Durable.layer(batch, { concurrency: 1 }), Durable.layer(payoutOf(bank))))
    yield* Durable.start(Batch, "Paid", { id: "b" })
    yield* Effect.delay(Durable.cancel(Batch, "b"), "1 hour")
    bank.down.clear()
    yield* Effect.delay(Durable.start(Batch, "Paid", { id: "next" }), "1 second")
    expect(yield* Effect.delay(Durable.get(Batch, "next"), "1 minute")).toMatchObject({ status: "done" })
    expect(yield* Durable.get(Batch, "b")).toMatchObject({ status: "undoing" })
  })
)

describe("a delay before final work", () => {
  class Sale extends Workflow.durable("Sale", { timeout: "3 hours" })
    .signal("Withdraw")
    .state("Charge", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Shipped"], { final: true })
    .exit("Shipped")
    .start("Charge") {}

  it.live.each([
    ["is cancelled after the delay, while no worker is up", "done", ["+ada", "+parcel"]],
    ["is blocked during the delay, and cancelled after it", "cancelled", ["+ada", "-ada"]],
    ["is blocked during the delay, and times out after it", "failed", ["+ada", "-ada"]]
  ] as const)("a run that %s becomes %s", ([story, status, statement]) =>
    playWith(
      Durable.client(Sale),
      "1 day"
    )(function* ({ bank }) {
      const sale = Sale.implement({
        Charge: Sale.task("Charge", ({ run, to }) => Effect.as(bank.pay("ada", run), to.Ship.after("1 hour"))).undo(
          bank.refund
        ),
        Ship: Sale.task("Ship", ({ run, to }) => Effect.as(bank.pay("parcel", run), to.Shipped())).on({
          Withdraw: () => Effect.die("A bug")
        })
      })
      const stop = yield* boot(Durable.layer(sale))
      yield* Durable.start(Sale, undefined, { id: "s" })
      if (story.includes("blocked")) yield* Effect.delay(Sale.signal("s", "Withdraw"), "1 minute")
      yield* Effect.andThen(Effect.delay(stop, "1 minute"), Effect.sleep("2 hours"))
      if (story.includes("cancelled")) yield* Durable.cancel(Sale, "s")
      yield* boot(Durable.layer(sale))
      expect(yield* Effect.delay(Durable.get(Sale, "s"), "2 hours")).toMatchObject({ status })
      expect(bank.statement).toEqual(statement)
    })
  )
})

describe("a cycle of final states", () => {
  class Plan extends Workflow.durable("Plan", { timeout: Infinity })
    .signal("Renew")
    .state("Charge", Schema.Void, ["Invoice"], { final: true })
    .state("Invoice", Schema.Void, ["Charge"], { final: true })
    .start("Charge") {}

  it("is rejected if none of them waits", () => {
    expect(() => Plan.implement({ Charge: ({ to }) => to.Invoice(), Invoice: ({ to }) => to.Charge() })).toThrow(
      "a run could never be cancelled in the cycle Charge → Invoice → Charge, because a cancellation waits for the work of `final` states: add a state that is not final"
    )
  })

  it("is accepted if one of them waits", () => {
    const Invoice = Plan.wait("Invoice", { Renew: ({ to }) => to.Charge() })
    expect(() => Plan.implement({ Charge: ({ to }) => to.Invoice(), Invoice })).not.toThrow()
  })
})

it.live.each([
  ["has ended", Stream.empty],
  ["stays open", Stream.never]
] as const)("a forEach over a Stream that %s can still be cancelled after a deploy has made it final", ([, rest]) => {
  const releaseOf = (options: { readonly final?: true }) =>
    Workflow.durable("Feed", { timeout: "1 day" })
      .state("Read", Schema.Void, ["Done"], options)
      .exit("Done")
      .start("Read")
  const [Before, After] = [releaseOf({}), releaseOf({ final: true })]
  return playWith(
    Durable.client(After),
    "1 day"
  )(function* ({ bank }) {
    const workerOf = (Feed: typeof After) =>
      Durable.layer(
        Feed.implement({
          Read: Feed.forEach(
            "Read",
            () => Stream.concat(Stream.make("ada"), rest),
            ({ item, run }) => bank.pay(item, run)
          ).join(Join.all, ({ to }) => to.Done())
        }),
        { shutdownTimeout: 0 }
      )
    bank.slow.set("ada", 3_600_000)
    const stop = yield* boot(workerOf(Before))
    yield* Durable.start(After, undefined, { id: "f" })
    yield* Effect.delay(stop, "1 minute")
    yield* Durable.cancel(After, "f")
    yield* boot(workerOf(After))
    expect(yield* Effect.delay(Durable.get(After, "f"), "5 minutes")).toMatchObject({ status: "cancelled" })
    expect(bank.timesOf("ada")).toHaveLength(1)
  })
})
