/** A run's timeout rolls it back, except where that must be wrong. */
import { describe, expect, it } from "@effect/vitest"
import { type Duration, Effect, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot, playWith } from "../../../support/business.ts"

const minute = 60_000

const definePayout = (timeout: Duration.Input) =>
  class extends Workflow.durable("Payout", { timeout })
    .state("Hold", Schema.Int, ["Refund"])
    .state("Refund", Schema.Void, ["Debit"], { final: true })
    .state("Debit", Schema.Void, ["Paid"], { final: true })
    .exit("Paid")
    .start("Hold") {}

const Payout = definePayout("1 hour")

/** The input is the number of minutes before the first final state. */
const payoutOf = (bank: Bank, times: number, Deployed = Payout) =>
  Deployed.implement({
    Hold: Deployed.task("Hold", ({ payload, run, to }) =>
      Effect.as(bank.pay("hold", run), payload === 0 ? to.Refund() : to.Refund.after(payload * minute))
    ).undo(bank.refund),
    Refund: ({ run, to }) => Effect.as(bank.pay("buyer", run), to.Debit()),
    Debit: Deployed.task("Debit", ({ run, to }) => Effect.as(bank.pay("seller", run), to.Paid()))
      .retry({ times, delay: "7 minutes", maxDelay: "7 minutes" })
      .timeout("90 minutes")
      .undo(bank.refund)
  })

const playPayout = playWith(Durable.client(Payout), "2 days")
const payoutAfter = (delay: Duration.Input) => Effect.delay(Durable.get(Payout, "p"), delay)

describe("in final work", () => {
  it.live.each([
    ["waits to retry", 100, 10, /^it has timed out after 1h in the final state 'Debit'/],
    ["has a request in flight", 100, 70 * minute, /^it has timed out after 1h in the final state 'Debit'/],
    ["is blocked by a failure", 0, 10, /^state 'Debit' has failed/]
  ] as const)("a run that %s is blocked at its deadline, and one retry finishes it", ([, times, millis, reason]) =>
    playPayout(function* ({ bank, warnings }) {
      bank.down.add("seller")
      bank.slow.set("seller", millis)
      yield* boot(Durable.layer(payoutOf(bank, times)))
      yield* Durable.start(Payout, 0, { id: "p" })
      expect(yield* payoutAfter("3 hours")).toMatchObject({ status: "blocked", reason: expect.stringMatching(reason) })
      expect(yield* Effect.flip(Durable.wait(Payout, "p", { unlessBlocked: true }))).toMatchObject({
        status: "blocked"
      })
      expect(bank.timesOf("seller").filter((at) => at >= 60 * minute)).toEqual([])
      expect(warnings.filter((text) => text.includes("is blocked")).length).toBeLessThanOrEqual(1)

      bank.down.clear()
      bank.slow.clear()
      yield* Durable.retry(Payout, "p")
      expect(yield* payoutAfter("1 second")).toMatchObject({ status: "done" })
      expect(bank.statement).toEqual(["+hold", "+buyer", "+seller"])
      expect(new Set(bank.calls.map(({ key }) => key)).size).toBe(3)
    })
  )

  it.live("a new worker leaves the run blocked, and an operator can still cancel it", () =>
    playPayout(function* ({ bank }) {
      bank.down.add("seller")
      const stop = yield* boot(Durable.layer(payoutOf(bank, 100)))
      yield* Durable.start(Payout, 0, { id: "p" })
      const { reason, since } = yield* payoutAfter("2 hours")
      yield* stop
      yield* boot(Durable.layer(payoutOf(bank, 100)))
      expect(yield* payoutAfter("2 hours")).toMatchObject({ status: "blocked", reason, since })

      yield* Durable.cancel(Payout, "p")
      expect(yield* payoutAfter("1 minute")).toMatchObject({ status: "cancelled" })
    })
  )

  it.live.each([
    ["before", 20, "blocked", ["+hold"]],
    ["after", 50, "failed", ["+hold", "-hold"]]
  ] as const)("a late worker finds that a delay ended %s the deadline", ([, minutes, status, statement]) =>
    playPayout(function* ({ bank }) {
      bank.slow.set("hold", 15 * minute)
      const stop = yield* boot(Durable.layer(payoutOf(bank, 0)))
      yield* Durable.start(Payout, minutes, { id: "p" })
      yield* Effect.delay(stop, "16 minutes")
      yield* Effect.delay(boot(Durable.layer(payoutOf(bank, 0))), "2 hours")
      expect(yield* payoutAfter("1 minute")).toMatchObject({ status })
      expect(bank.statement).toEqual(statement)
    })
  )

  class Batch extends Workflow.durable("Batch", { timeout: "1 hour" })
    .state("Pay", Schema.Literals(["list", "stream"]), ["Done"], { final: true })
    .exit("Done")
    .start("Pay") {}

  const batchOf = (bank: Bank) =>
    Batch.implement({
      Pay: Batch.forEach(
        "Pay",
        ({ payload }) => (payload === "list" ? ["ada"] : Stream.make("ada")),
        ({ item, run }) => bank.pay(item, run)
      ).join(Join.all, ({ to }) => to.Done())
    })

  it.live.each([
    ["list", "executing", "blocked"],
    ["list", "blocked", "blocked"],
    ["list", "unstarted", "failed"],
    ["stream", "executing", "failed"],
    ["stream", "blocked", "failed"]
  ] as const)("a final forEach over a %s that is %s at its deadline becomes %s", ([source, condition, status]) =>
    playWith(
      Durable.client(Batch),
      "2 days"
    )(function* ({ bank }) {
      if (condition === "blocked") bank.down.add("ada")
      else bank.slow.set("ada", 70 * minute)
      yield* Durable.start(Batch, source, { id: "b" })
      yield* Effect.delay(boot(Durable.layer(batchOf(bank))), condition === "unstarted" ? "2 hours" : 0)
      expect(yield* Effect.delay(Durable.get(Batch, "b"), "2 hours")).toMatchObject({ status })
    })
  )
})

describe("a retry after the timeout", () => {
  it.live.each([
    ["1 hour", "blocked"],
    ["1 day", "waiting"],
    [Infinity, "waiting"]
  ] as const)("gives the run the deployed timeout of %s, even from a client with older code", ([timeout, status]) =>
    playPayout(function* ({ bank }) {
      const stop = yield* boot(Durable.layer(payoutOf(bank, 0)))
      yield* Durable.start(Payout, 600, { id: "p" })
      expect(yield* payoutAfter("2 hours")).toMatchObject({ status: "blocked" })
      yield* stop
      yield* Durable.retry(Payout, "p")
      yield* boot(Durable.layer(payoutOf(bank, 0, definePayout(timeout))))
      expect(yield* payoutAfter("59 minutes")).toMatchObject({ status: "waiting" })
      expect(yield* payoutAfter("2 minutes")).toMatchObject({ status })
      expect(yield* payoutAfter("10 hours")).toMatchObject({ status: status === "blocked" ? status : "done" })
    })
  )
})

describe("in a long wait", () => {
  const waits = ["Window", "Beside", "Delay", "First", "Phase", "Twice", "Delayed", "Daily", "Never"] as const

  class Return extends Workflow.durable("Return", { timeout: "1 hour" })
    .signal("Dispute")
    .state("Debit", Schema.Literals(waits), waits)
    .state("Window", Schema.Void, ["Closed"])
    .state("Beside", Schema.Void, ["Closed"])
    .state("Delay", Schema.Void, ["Closed"])
    .state("First", Schema.Void, ["First", "Closed"])
    .state("Phase", Schema.Void, ["Later"])
    .state("Later", Schema.Void, ["Closed"])
    .state("Twice", Schema.Void, ["Short"])
    .state("Delayed", Schema.Void, ["Short"])
    .state("Short", Schema.Void, ["Closed"])
    .state("Daily", Schema.Void, ["Closed"])
    .state("Never", Schema.Void, ["Closed"])
    .exit("Closed")
    .phase("Open", ["Phase", "Later"], ["Closed"])
    .start("Debit") {}

  const [long, short] = [() => 70 * minute, () => 40 * minute]
  const Phase = Return.wait("Phase", {}).after(short, ({ to }) => to.Later())
  const Later = Return.wait("Later", { Dispute: ({ to }) => to.Closed() })
  const returnOf = (bank: Bank) =>
    Return.implement({
      Debit: Return.task("Debit", ({ payload, run, to }) => Effect.as(bank.pay("ada", run), to[payload]())).undo(
        bank.refund
      ),
      Window: Return.wait("Window", {}).after(long, ({ to }) => to.Closed()),
      Beside: Return.task("Beside", () => Effect.never).after(long, ({ to }) => to.Closed()),
      Delay: ({ to }) => to.Closed.after(long()),
      First: Return.wait("First", {})
        .after(long, ({ to }) => to.Closed(), { since: "first" })
        .after("25 minutes", ({ to }) => to.First()),
      ...Workflow.phase(Return, "Open", { Phase, Later }, (step) =>
        step.after(
          () => new Date(long()),
          ({ to }) => to.Closed()
        )
      ),
      Twice: Return.wait("Twice", {}).after(short, ({ to }) => to.Short()),
      Delayed: ({ to }) => to.Short.after(short()),
      Short: Return.wait("Short", {}).after(short, ({ to }) => to.Closed()),
      Daily: Return.wait("Daily", { Dispute: ({ to }) => to.Closed() }).remind("nudge", short, ({ stay }) => stay()),
      Never: Return.wait("Never", {}).after(Infinity, ({ to }) => to.Closed())
    })

  const playReturn = playWith(Durable.client(Return), "2 days")
  const returnAfter = (delay: Duration.Input) => Effect.delay(Durable.get(Return, "r"), delay)

  it.live.each(waits.slice(0, 5))("the timer of '%s' blocks the run, which closes after a retry", (wait) =>
    playReturn(function* ({ bank }) {
      yield* boot(Durable.layer(returnOf(bank)))
      yield* Durable.start(Return, wait, { id: "r" })
      expect(yield* returnAfter("61 minutes")).toMatchObject({
        status: "blocked",
        reason: expect.stringMatching(/^it has timed out after 1h while state '\w+' waits until 1970-01-01T01:10/)
      })
      yield* Durable.retry(Return, "r")
      expect(yield* returnAfter("15 minutes")).toMatchObject({ status: "done" })
      expect(bank.statement).toEqual(["+ada"])
    })
  )

  it.live.each([
    ...waits.slice(5).map((wait) => [wait, undefined] as const),
    ...waits.slice(0, 5).map((wait) => [wait, "1 hour"] as const)
  ])("a run in '%s', started with the timeout %s, is still refunded", ([wait, timeout]) =>
    playReturn(function* ({ bank }) {
      yield* boot(Durable.layer(returnOf(bank)))
      yield* Durable.start(Return, wait, { id: "r", ...(timeout && { timeout }) })
      expect(yield* returnAfter("61 minutes")).toMatchObject({ status: "failed" })
      expect(bank.statement).toEqual(["+ada", "-ada"])
    })
  )
})

describe("a constant timer that can never fire", () => {
  class Window extends Workflow.durable("Window", { timeout: "30 days" })
    .signal("Close")
    .state("Open", Schema.Void, ["Closed"])
    .exit("Closed")
    .start("Open") {}
  const open = Window.wait("Open", { Close: ({ to }) => to.Closed() })
  const work = Window.task("Open", ({ to }) => to.Closed())
  const problem =
    "the `.after` of 30d can never fire, because a run times out after 30d: raise the definition's `timeout`"

  it("is rejected on a wait, on a task and in the shared policy", () => {
    for (const handler of [
      open.after("30 days", ({ to }) => to.Closed()),
      work.after("30 days", ({ to }) => to.Closed())
    ])
      expect(() => Window.implement({ Open: handler })).toThrow(`state 'Open': ${problem}`)
    expect(() =>
      Window.implement({ Open: open }, { policy: (step) => step.remind("nudge", "30 days", ({ stay }) => stay()) })
    ).toThrow(`the shared \`policy\`: ${problem.replace(".after", ".remind")}`)
  })

  it.each(["29 days", Infinity, new Date("2100-01-01")] as const)("does not include %s", (limit) => {
    expect(() => Window.implement({ Open: open.after(limit, ({ to }) => to.Closed()) })).not.toThrow()
  })
})
