/** An ended run is final, and no operator's command repeats completed work unless it says `repeat: true`. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import type { Handler } from "sluice/types"
import { type Bank, boot, playWith } from "../../support/business.ts"
import { untyped } from "../../support/loose.ts"

class Courier extends Workflow.durable("Courier", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Work", Schema.String, ["Done"])
  .exit("Done")
  .start("Work") {}

class Payout extends Workflow.durable("Payout", { timeout: "7 days" })
  .failure(Schema.Unknown)
  .signal("Approve")
  .state("Check", Schema.Void, ["Await", "Pay", "Review"])
  .state("Review", Schema.Void, ["Pay"])
  .state("Await", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Hold"])
  .state("Hold", Schema.Void, ["Notify"])
  .state("Notify", Schema.Void, ["Done"])
  .exit("Done")
  .start("Check") {}

type Step<State extends "Pay" | "Hold", Next extends string> = Handler<typeof Payout, State, Next, unknown, Courier>

interface Variant {
  readonly Pay?: Step<"Pay", "Hold">
  readonly Hold?: Step<"Hold", "Notify">
  readonly first?: "Await"
  readonly keep?: { readonly visits: number }
}

const playPayout = playWith(Layer.merge(Durable.client(Payout), Durable.client(Courier)))
const payOf = (bank: Bank) => Payout.task("Pay", ({ run, to }) => Effect.as(bank.pay("payout", run), to.Hold()))
const toHold = ({ to }: Pick<Workflow.Context<typeof Payout, "Pay">, "to">) => to.Hold()

/** Starts the run "p", whose notification fails. */
const begin = (bank: Bank, { first, Hold, keep, Pay = payOf(bank) }: Variant = {}) =>
  Effect.gen(function* () {
    bank.down.add("mail")
    const payout = Payout.implement({
      Check: ({ run, to }) => (run.id === "reviewed" ? to.Review() : first ? to.Await() : to.Pay()),
      Review: ({ to }) => to.Pay(),
      Await: Payout.wait("Await", { Approve: ({ to }) => to.Pay() }),
      Pay,
      Hold: Hold ?? Payout.task("Hold", ({ to }) => to.Notify()),
      Notify: ({ run, to }) => Effect.as(bank.pay("mail", run), to.Done())
    })
    const courier = Courier.implement({ Work: ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Done()) })
    yield* boot(Layer.provide(Durable.layer(payout, { keep }), Durable.layer(courier)))
    yield* settle(Durable.start(Payout, undefined, { id: "p" }))
  })

const settle = <A, E, R>(action: Effect.Effect<A, E, R>) => Effect.tap(action, Effect.sleep("1 minute"))
const statusOf = (id: string) => Effect.map(Durable.get(Payout, id), ({ status }) => status)
const retry = (options?: Parameters<typeof Durable.retry<typeof Payout, number>>[2]) =>
  settle(Durable.retry(Payout, "p", options))
const fork = (from: number, repeat = false) => settle(Durable.fork(Payout, "p", { from, repeat }))
const cancel = (compensate: boolean) => settle(Durable.cancel(Payout, "p", { compensate }))

const refusalOf = <R>(action: Effect.Effect<unknown, Error, R>) =>
  Effect.map(Effect.flip(action), (error) => {
    expect(error).toBeInstanceOf(Durable.RunNotReady)
    return error.message
  })

describe("a blocked run", () => {
  it.live.each([
    [{ visit: 1 }, "'Pay', 'Hold'"],
    [{ from: { Pay: undefined } }, "'Pay', 'Hold'"],
    [{ from: { Check: undefined } }, "'Check', 'Pay', 'Hold'"],
    // The run has never been in `Review`, but that state leads to the payout.
    [{ from: { Review: undefined } }, "'Pay', 'Hold'"]
  ] as const)("pays again after %j only with `repeat`", ([options, states]) =>
    playPayout(function* ({ bank }) {
      yield* begin(bank)
      bank.down.clear()
      expect(yield* refusalOf(retry(options))).toContain(`would repeat completed work of ${states} under new`)
      expect(bank.statement).toEqual(["+payout"])
      yield* retry({ ...options, repeat: true })
      expect(bank.statement).toEqual(["+payout", "+payout", "+mail"])
    })
  )

  it.live.each([{}, { repeat: true }, { visit: 3 }, { from: { Notify: undefined } }, { from: { Done: undefined } }])(
    "repeats no completed work after %j",
    (options) =>
      playPayout(function* ({ bank }) {
        yield* begin(bank)
        bank.down.clear()
        yield* retry(options)
        expect([yield* statusOf("p"), bank.timesOf("payout").length]).toEqual(["done", 1])
      })
  )

  it.live("needs `repeat` to go back to a state whose step `keep.visits` has deleted", () =>
    playPayout(function* ({ bank }) {
      const Hold = Payout.wait("Hold", { Approve: ({ to }) => to.Notify() })
      yield* begin(bank, { Hold, keep: { visits: 1 } })
      yield* Effect.sleep("90 minutes")
      expect((yield* Durable.history(Payout, "p")).map(({ state }) => state)).not.toContain("Pay")
      yield* settle(Payout.signal("p", "Approve"))
      expect(yield* refusalOf(retry({ from: { Pay: undefined } }))).toContain("'Pay'")
    })
  )

  it.live.each([{ visit: 1 }, { from: { Pay: undefined } }])(
    "needs `repeat` to restart a split whose finished branch is not stored (%j)",
    (options) =>
      playPayout(function* ({ bank }) {
        bank.down.add("tax")
        bank.slow.set("tax", 1000)
        const Pay = Payout.split("Pay", {
          payout: ({ run }) => bank.pay("payout", run),
          tax: ({ run }) => bank.pay("tax", run)
        }).join(Join.all, toHold)
        yield* begin(bank, { Pay })
        expect(yield* refusalOf(retry(options))).toContain("would repeat completed work of 'Pay'")
      })
  )

  it.live.each([
    [{ repeat: "false", visit: 1 }, "`repeat` must be `true` or `false`"],
    [{ repeat: true, now: true }, "`now` only ends a delay"],
    [{ repeat: true, skipSignal: true }, "`skipSignal` keeps the run in its state"],
    [{ visit: 1, from: { Done: undefined } }, "leave out one"]
  ] as const)("rejects the options %j", ([options, message]) =>
    playPayout(function* ({ bank }) {
      yield* begin(bank)
      expect(String(yield* Effect.exit(retry(untyped<never>(options))))).toContain(message)
    })
  )
})

describe("a step that has an undo", () => {
  it.live("is never repeated in a run that a failure has blocked", () =>
    playPayout(function* ({ bank }) {
      yield* begin(bank, { Pay: payOf(bank).undo(bank.refund) })
      expect(yield* refusalOf(retry({ visit: 1, repeat: true }))).toContain("that step has not been undone")
      expect(bank.statement).toEqual(["+payout"])
    })
  )

  it.live("is repeated in a waiting run with `repeat`, and a rollback undoes both steps", () =>
    playPayout(function* ({ bank }) {
      const Hold = Payout.wait("Hold", { Approve: ({ to }) => to.Notify() })
      yield* begin(bank, { Pay: payOf(bank).undo(bank.refund), Hold })
      expect(yield* refusalOf(retry({ visit: 1 }))).toContain("would repeat completed work of 'Pay'")
      yield* Effect.andThen(retry({ visit: 1, repeat: true }), cancel(true))
      expect(bank.statement).toEqual(["+payout", "+payout", "-payout", "-payout"])
    })
  )
})

describe("an ended run", () => {
  it.live.each(["done", "cancelled"])("cannot be retried, even with `repeat` (%s)", (status) =>
    playPayout(function* ({ bank }) {
      yield* begin(bank)
      bank.down.clear()
      yield* status === "done" ? retry() : cancel(true)
      for (const options of [{}, { visit: 1 }, { from: { Pay: undefined } }])
        expect(yield* refusalOf(retry({ ...options, repeat: true }))).toContain("needs a run that has not ended")
      expect([yield* statusOf("p"), bank.timesOf("payout").length]).toEqual([status, 1])
    })
  )

  it.live("is needed for a fork, which repeats a payout only with `repeat`", () =>
    playPayout(function* ({ bank }) {
      yield* begin(bank)
      expect(yield* refusalOf(fork(3, true))).toContain("needs a run that has ended")
      yield* cancel(true)
      expect(yield* refusalOf(fork(1))).toContain("would repeat completed work of 'Pay', 'Hold'")
      expect(yield* Durable.list(Payout)).toHaveLength(1)
      yield* fork(1, true)
      expect(bank.statement).toEqual(["+payout", "+payout"])
    })
  )

  it.live.each([
    ["never completed", false, "'Pay' under"],
    ["completed the second time", true, "'Pay', 'Hold' under"]
  ] as const)("counts a wait that it was taken back from as work only if it completed (%s)", ([, isApproved, states]) =>
    playPayout(function* ({ bank }) {
      yield* begin(bank, { Hold: Payout.wait("Hold", { Approve: ({ to }) => to.Notify() }) })
      yield* retry({ visit: 1, repeat: true })
      if (isApproved) yield* settle(Payout.signal("p", "Approve"))
      yield* cancel(true)
      expect(yield* refusalOf(fork(1))).toContain(`would repeat completed work of ${states}`)
    })
  )

  it.live("can be forked at its failed step once, and again only with `repeat`", () =>
    playPayout(function* ({ bank }) {
      yield* Effect.andThen(begin(bank), cancel(false))
      bank.down.clear()
      expect(yield* statusOf(yield* fork(3))).toBe("done")
      expect(yield* refusalOf(fork(3))).toContain("would repeat completed work of 'Notify'")
      expect(bank.statement).toEqual(["+payout", "+mail"])
    })
  )

  it.live("has a fork that needs `repeat` to go back to the original's work", () =>
    playPayout(function* ({ bank }) {
      yield* Effect.andThen(begin(bank), cancel(false))
      const moving = Durable.retry(Payout, yield* fork(3), { from: { Pay: undefined } })
      expect(yield* refusalOf(moving)).toContain("'Pay'")
    })
  )

  it.live("can be forked at its undone steps without `repeat`, but never after one", () =>
    playPayout(function* ({ bank }) {
      const Hold = Payout.task("Hold", ({ run, to }) => Effect.as(bank.pay("hold", run), to.Notify())).undo(bank.refund)
      yield* Effect.andThen(begin(bank, { Pay: payOf(bank).undo(bank.refund), Hold }), cancel(true))
      expect(yield* refusalOf(fork(2, true))).toContain("would skip step 1 in state 'Pay', which was undone")
      yield* fork(1)
      expect(bank.statement).toEqual(["+payout", "+hold", "-hold", "-payout", "+payout", "+hold"])
    })
  )

  it.live("can be forked after a child that had nothing to undo", () =>
    playPayout(function* ({ bank }) {
      yield* begin(bank, {
        Pay: Payout.task(
          "Pay",
          Workflow.call(Courier, () => "parcel", { Done: toHold })
        )
      })
      yield* cancel(true)
      bank.down.clear()
      yield* fork(3)
      expect(bank.statement).toEqual(["+parcel", "+mail"])
    })
  )
})

describe("a step's number", () => {
  it.live.each([undefined, {}, { repeat: true }])("is reported as missing from a fork with the options %j", (options) =>
    playPayout(function* ({ bank }) {
      yield* Effect.andThen(begin(bank), cancel(true))
      const forking = Durable.fork(Payout, "p", untyped<never>(options))
      expect(String(yield* Effect.exit(forking))).toContain("`from` is missing")
    })
  )

  it.live.each([1.5, -1, Number.NaN, Infinity, "1", "Pay", null, { Pay: undefined }])("cannot be %o", (seq) =>
    playPayout(function* ({ bank }) {
      yield* begin(bank)
      const retrying = retry({ visit: untyped<never>(seq), repeat: true })
      expect(String(yield* Effect.exit(retrying))).toContain("`visit` must be a whole number")
      yield* cancel(true)
      expect(String(yield* Effect.exit(fork(untyped<never>(seq), true)))).toContain("`from` must be a whole number")
    })
  )
})

describe("a child that an operator has cancelled", () => {
  const call = (name: string) => Workflow.call(Courier, () => name)
  const cancelCouriers = Effect.flatMap(Durable.list(Courier), (runs) =>
    settle(Effect.forEach(runs, ({ id }) => Durable.cancel(Courier, id)))
  )

  it.live.each<[string, Step<"Pay", "Hold">, number]>([
    [
      "a call",
      Payout.task(
        "Pay",
        Workflow.call(Courier, () => "a", { Done: toHold })
      ),
      1
    ],
    ["a race", Payout.split("Pay", { a: call("a") }).join(Join.any, toHold), 1]
  ])("is replaced in %s only with `repeat`", ([, Pay, count]) =>
    playPayout(function* ({ bank }) {
      bank.down.add("a").add("b")
      yield* Effect.andThen(begin(bank, { Pay }), cancelCouriers)
      bank.down.clear()
      expect(yield* refusalOf(retry())).toMatch(/replace the ended child 'p\/.*' of state 'Pay'/)
      expect(yield* Durable.list(Courier)).toHaveLength(count)
      yield* retry({ repeat: true })
      expect([yield* statusOf("p"), (yield* Durable.list(Courier)).length]).toEqual(["done", 2 * count])
    })
  )

  it.live.each([0, 1])("lets its parent go back to step %s, which an unfinished child prevents", (visit) =>
    playPayout(function* ({ bank }) {
      bank.down.add("a")
      yield* begin(bank, {
        Pay: Payout.task(
          "Pay",
          Workflow.call(Courier, () => "a", { Done: toHold })
        )
      })
      bank.down.clear()
      expect(yield* refusalOf(retry({ visit, repeat: true }))).toMatch(/its child 'p\/.*' has not ended/)
      yield* Effect.andThen(cancelCouriers, retry({ visit, repeat: true }))
      expect(bank.statement).toEqual(["+a", "+mail"])
      expect((yield* Durable.list(Courier)).map(({ status }) => status).sort()).toEqual(["cancelled", "done"])
    })
  )

  it.live("stays cancelled if a plain retry lets the join succeed without it", () =>
    playPayout(function* ({ bank }) {
      bank.down.add("a").add("post")
      const Pay = Payout.split("Pay", { a: call("a"), post: ({ run }) => bank.pay("post", run) }).join(Join.any, toHold)
      yield* Effect.andThen(begin(bank, { Pay }), cancelCouriers)
      bank.down.clear()
      yield* retry()
      expect(bank.statement).toEqual(["+post", "+mail"])
    })
  )
})

it.live('a test\'s `onBlocked` can answer "repeat", which retries like "retry" if no child has ended', () =>
  Effect.gen(function* () {
    let attempts = 0
    const courier = Courier.implement({
      Work: ({ to }) => (attempts++ === 0 ? Effect.fail("down") : Effect.succeed(to.Done()))
    })
    const { run } = yield* Testing.runDurable(courier, "a", { onBlocked: () => "repeat" as const })
    expect(run.status).toBe("done")
  })
)

describe("a signal's id", () => {
  const approve = settle(Durable.signal(Payout, "p", { signal: "Approve", id: "mail-1" }))

  it.live.each([
    [{ visit: 1 }, 2],
    [{ from: { Await: undefined } }, 1]
  ] as const)("is freed by `visit`, but not by `from` (%j)", ([options, payouts]) =>
    playPayout(function* ({ bank }) {
      yield* Effect.andThen(begin(bank, { first: "Await" }), approve)
      yield* Effect.andThen(retry({ ...options, repeat: true }), approve)
      expect(bank.timesOf("payout")).toHaveLength(payouts)
    })
  )
})

class Plan extends Workflow.durable("Plan", { timeout: Infinity })
  .failure(Schema.Unknown)
  .signal("Renew")
  .state("Idle", Schema.Void, ["Charge"])
  .state("Charge", Schema.Void, ["Mail"], { final: true })
  .state("Mail", Schema.Void, ["Idle"])
  .start("Idle") {}

describe("an entity that is blocked after a `final` charge", () => {
  const playPlan = playWith(Durable.client(Plan))
  const renew = (id: string) => settle(Durable.signal(Plan, "p", { signal: "Renew", id }))
  const block = (bank: Bank) => {
    const plan = Plan.implement({
      Idle: Plan.wait("Idle", { Renew: ({ to }) => to.Charge() }),
      Charge: ({ run, to }) => Effect.as(bank.pay("month", run), to.Mail()),
      Mail: ({ to }) => Effect.as(Effect.fail("down"), to.Idle())
    })
    return Effect.all([boot(Durable.layer(plan)), Durable.start(Plan, undefined, { id: "p" }), renew("may")])
  }

  it.live.each([{ from: { Idle: undefined } }, { visit: 0, repeat: true }])(
    "waits again after %j, and ignores the signal that it has charged for",
    (options) =>
      playPlan(function* ({ bank }) {
        yield* block(bank)
        yield* Effect.andThen(settle(Durable.retry(Plan, "p", options)), renew("may"))
        expect(bank.statement).toEqual(["+month"])
        yield* renew("june")
        expect(bank.statement).toEqual(["+month", "+month"])
      })
  )
})
