/** `history` reports each undo as the journal recorded it, and what it says about money equals the bank's statement. */
import { describe, expect, it } from "@effect/vitest"
import { Array, DateTime, Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { AnyVisit } from "sluice/types"
import { describeEffect, nameWork } from "../../../src/durable/client/describeUndos.ts"
import { encodedJournal } from "../../../src/durable/journal/encodedJournal.ts"
import {
  abruptly,
  allOrders,
  type Bank,
  Batch,
  boot,
  chargeOf,
  connectTo,
  everySecond,
  Order,
  orderAfter,
  orderOf,
  play,
  playWith,
  shipOf
} from "../../support/business.ts"

const summarize = (steps: ReadonlyArray<AnyVisit & { readonly state: string | undefined }>) =>
  steps.flatMap(({ inEffect = [], state = "", undos = [] }) => [
    ...undos.map((undo) => `${nameWork(state, undo)}: ${undo.result}${undo.unfinished ? ", unfinished" : ""}`),
    ...inEffect.map((work) => `${nameWork(state, work)}: ${describeEffect(work)}`)
  ])

const orderSteps = Effect.delay(Durable.history(Order, "o"), "1 minute")
const orderUndos = Effect.map(orderSteps, summarize)

/** Starts an order that is blocked in `Ship`, after its charge. */
const chargeAndBlock = Effect.fnUntraced(function* (bank: Bank) {
  bank.down.add("parcel")
  yield* Durable.start(Order, "ada", { id: "o" })
  expect(yield* orderAfter("1 minute")).toMatchObject({ status: "blocked" })
})

describe("the undo of a state", () => {
  it.live("a charge is in effect until its refund, which is recorded with its time", () =>
    play(function* ({ bank }) {
      yield* boot(Durable.layer(orderOf(bank)))
      yield* chargeAndBlock(bank)
      expect(yield* orderUndos).toEqual(["Charge: in effect"])
      yield* Durable.cancel(Order, "o")
      const [charge, ship] = yield* orderSteps
      expect(charge!.undos).toEqual([{ result: "done", at: DateTime.makeUnsafe(bank.timesOf("refund")[0]! + 10) }])
      expect([charge!.inEffect, charge!.undosUnknown, ship!.undos]).toEqual([undefined, undefined, undefined])
      expect(bank.statement).toEqual(["+ada", "-ada"])
    })
  )

  it.live("a run that is ended without undoing keeps its charge in effect", () =>
    play(function* ({ bank }) {
      yield* boot(Durable.layer(orderOf(bank)))
      yield* chargeAndBlock(bank)
      yield* Durable.cancel(Order, "o", { compensate: false })
      expect([yield* orderUndos, bank.statement]).toEqual([["Charge: in effect"], ["+ada"]])
    })
  )

  it.live("the refund of a charge that took the money and then failed is recorded", () =>
    play(function* ({ bank }) {
      bank.losing.add("ada")
      yield* boot(Durable.layer(orderOf(bank)))
      yield* Durable.start(Order, "ada", { id: "o" })
      expect(yield* orderUndos).toEqual(["Charge: may be in effect"])
      yield* Durable.cancel(Order, "o")
      expect([yield* orderUndos, bank.statement]).toEqual([["Charge: done, unfinished"], ["+ada", "-ada"]])
    })
  )

  it.live("a charge that is cancelled in flight has one refund and one record", () =>
    play(function* ({ bank }) {
      bank.slow.set("ada", 5000)
      yield* boot(Durable.layer(orderOf(bank)))
      yield* Durable.start(Order, "ada", { id: "o" })
      yield* Effect.delay(Durable.cancel(Order, "o"), "1 second")
      expect([yield* orderUndos, bank.timesOf("refund").length]).toEqual([["Charge: done"], 1])
    })
  )

  it.live("the undo before a catch is recorded, although the run goes on", () =>
    play(function* ({ bank }) {
      bank.losing.add("ada")
      const Charge = chargeOf(bank)
        .undo(bank.refund)
        .catch(({ to }) => to.Declined())
      yield* boot(Durable.layer(Order.implement({ Charge, Ship: shipOf(bank) })))
      yield* Durable.start(Order, "ada", { id: "o" })
      expect([yield* orderUndos, bank.statement]).toEqual([["Charge: done, unfinished"], ["+ada", "-ada"]])
    })
  )

  it.live("each undo before a retry has its own record, also across a restart", () =>
    play(function* ({ bank }) {
      bank.losing.add("ada")
      const Charge = chargeOf(bank).undo(bank.refund).retry({ times: 3, delay: "5 minutes", maxDelay: "5 minutes" })
      const workers = Durable.layer(Order.implement({ Charge, Ship: shipOf(bank) }), abruptly)
      const stop = yield* boot(workers)
      yield* Durable.start(Order, "ada", { id: "o" })
      yield* Effect.delay(stop, "1 minute")
      yield* boot(workers)
      yield* Effect.sleep("6 minutes")
      bank.losing.clear()
      yield* Durable.wait(Order, "o")
      expect(bank.statement).toEqual(["+ada", "-ada", "+ada", "-ada", "+ada", "+parcel"])
      expect(yield* orderUndos).toEqual(["Charge: done, unfinished", "Charge: done, unfinished", "Charge: in effect"])
    })
  )

  it.live("an operator's retries leave one record for a charge that was made once", () =>
    play(function* ({ bank }) {
      yield* boot(Durable.layer(orderOf(bank)))
      bank.losing.add("ada")
      yield* Durable.start(Order, "ada", { id: "o" })
      yield* orderAfter("1 minute")
      bank.losing.clear()
      bank.down.add("parcel")
      yield* Durable.retry(Order, "o")
      yield* orderAfter("1 minute")
      yield* Durable.retry(Order, "o", { visit: 1 })
      yield* orderAfter("1 minute")
      yield* Durable.cancel(Order, "o")
      expect([yield* orderUndos, bank.statement]).toEqual([["Charge: done"], ["+ada", "-ada"]])
    })
  )

  it.live("an undo that a deploy adds later is not reported for a run that has ended", () =>
    play(function* ({ bank }) {
      const stop = yield* boot(Durable.layer(Order.implement({ Charge: chargeOf(bank), Ship: shipOf(bank) })))
      yield* chargeAndBlock(bank)
      yield* Durable.cancel(Order, "o")
      yield* Effect.delay(stop, "1 minute")
      yield* Effect.delay(boot(Durable.layer(orderOf(bank))), "1 minute")
      expect([yield* orderUndos, bank.statement]).toEqual([[], ["+ada"]])
    })
  )

  it.live("a page of the history has only the undos of its own steps", () =>
    play(function* ({ bank }) {
      const Ship = shipOf(bank).undo(bank.refund)
      yield* boot(Durable.layer(Order.implement({ Charge: chargeOf(bank).undo(bank.refund), Ship })))
      const pages = Effect.forEach([0, 1], (from) =>
        Effect.map(Durable.history(Order, "o", { from, limit: 1 }), summarize)
      )
      yield* chargeAndBlock(bank)
      expect(yield* pages).toEqual([["Charge: in effect"], ["Ship: may be in effect"]])
      yield* Durable.cancel(Order, "o")
      expect(yield* Effect.delay(pages, "1 minute")).toEqual([["Charge: done"], ["Ship: done, unfinished"]])
    })
  )
})

describe("an undo that fails", () => {
  const failRollback = Effect.fnUntraced(function* (bank: Bank) {
    bank.down.add("refund")
    yield* boot(Durable.layer(orderOf(bank)))
    yield* chargeAndBlock(bank)
    yield* Durable.cancel(Order, "o")
    expect(yield* orderUndos).toEqual(["Charge: failed", "Charge: in effect"])
  })

  it.live("the latest failure is kept beside the undo that finally succeeds", () =>
    play(function* ({ bank }) {
      yield* failRollback(bank)
      yield* Durable.undoAgain(Order, "o")
      yield* orderAfter("1 minute")
      const failedAt = DateTime.makeUnsafe(bank.timesOf("refund").at(-1)! + 10)
      bank.down.clear()
      yield* Durable.undoAgain(Order, "o")
      expect((yield* orderSteps)[0]!.undos).toMatchObject([
        { result: "failed", error: "Down", at: failedAt },
        { result: "done" }
      ])
      expect([yield* orderUndos, bank.statement]).toEqual([
        ["Charge: failed", "Charge: done"],
        ["+ada", "-ada"]
      ])
    })
  )

  it.live("`resolve` records the operator's note", () =>
    play(function* ({ bank }) {
      yield* failRollback(bank)
      yield* Durable.resolve(Order, "o", "Refunded by phone")
      expect(yield* orderUndos).toEqual(["Charge: failed", "Charge: resolved"])
      expect((yield* orderSteps)[0]!.undos![1]!.note).toBe("Refunded by phone")
    })
  )

  it.live.each([
    ["`compensationTimeout`", "CompensationTimeout"],
    ["an operator", "An operator has ended the rollback"]
  ])("if %s ends a rollback, only the undo that was running has failed", ([who, error]) =>
    play(function* ({ bank }) {
      bank.slow.set("refund", 600_000)
      bank.down.add("parcel")
      const Ship = shipOf(bank).undo(bank.refund)
      yield* boot(Durable.layer(Order.implement({ Charge: chargeOf(bank).undo(bank.refund), Ship })))
      yield* Durable.start(Order, "ada", { id: "o", compensationTimeout: "30 seconds" })
      yield* Effect.delay(Durable.cancel(Order, "o"), "1 minute")
      if (who === "an operator") yield* Effect.delay(Durable.cancel(Order, "o", { compensate: false }), "5 seconds")
      expect(yield* orderUndos).toEqual(["Charge: in effect", "Ship: failed, unfinished", "Ship: may be in effect"])
      expect((yield* orderSteps)[1]!.undos![0]!.error).toContain(error)
    })
  )
})

describe("the undo of a child", () => {
  const batchUndos = Effect.delay(Effect.map(Durable.history(Batch, "b"), summarize), "1 minute")
  const startBatch = Effect.fnUntraced(function* (bank: Bank) {
    bank.losing.add("bob")
    yield* boot(Layer.provide(Durable.layer(Batch.implement({ All: allOrders })), Durable.layer(orderOf(bank))))
    yield* Durable.start(Batch, ["ada", "bob"], { id: "b" })
    expect(yield* batchUndos).toEqual(["All, ada: in effect", "All, bob: may be in effect"])
    return (yield* Durable.history(Batch, "b"))[0]!.inEffect!.map(({ child }) => child!)
  })

  it.live("the parent records each call, and the child records its own steps", () =>
    play(function* ({ bank }) {
      const [ada] = yield* startBatch(bank)
      yield* Durable.cancel(Batch, "b")
      expect((yield* batchUndos).toSorted()).toEqual(["All, ada: done", "All, bob: done"])
      expect(ada!.workflow).toBe("Order")
      expect(summarize(yield* Durable.history(Order, ada!.id))).toEqual(["Charge: done"])
    })
  )

  it.live("a child that an operator has ended without undoing is not reported as undone", () =>
    play(function* ({ bank }) {
      const [, bob] = yield* startBatch(bank)
      yield* Durable.cancel(Order, bob!.id, { compensate: false })
      yield* Effect.delay(Durable.cancel(Batch, "b"), "1 minute")
      expect((yield* batchUndos).toSorted()).toEqual(["All, ada: done", "All, bob: skipped"])
      expect(bank.statement.toSorted()).toEqual(["+ada", "+bob", "+parcel", "-ada"])
    })
  )

  it.live("`resolve` marks the calls and the children's steps", () =>
    play(function* ({ bank }) {
      const [ada] = yield* startBatch(bank)
      bank.down.add("refund")
      yield* Durable.cancel(Batch, "b")
      yield* Effect.delay(Durable.resolve(Batch, "b", "By phone"), "1 minute")
      expect((yield* batchUndos).toSorted()).toEqual([
        "All, ada: failed",
        "All, ada: resolved",
        "All, bob: failed",
        "All, bob: resolved"
      ])
      expect(summarize(yield* Durable.history(Order, ada!.id))).toEqual(["Charge: failed", "Charge: resolved"])
    })
  )
})

class Payout extends Workflow.durable("Payout", { timeout: "1 day" })
  .signal("Close")
  .state("Pay", Schema.Array(Schema.String), ["Wait"])
  .state("Wait", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

describe("the undos of branches and items", () => {
  const playPayout = playWith(Durable.client(Payout))
  const Wait = Payout.wait("Wait", { Close: ({ to }) => to.Done() })
  const payoutUndos = Effect.delay(Effect.map(Durable.history(Payout, "p"), summarize), "1 minute")
  const payAll = (bank: Bank) =>
    Payout.implement({
      Pay: Payout.forEach(
        "Pay",
        ({ payload }) => payload,
        ({ item, run }) => bank.pay(item, run),
        { concurrency: 100 }
      )
        .undo(bank.refund, { retry: everySecond(1) })
        .journal(Schema.String)
        .join(Join.all, ({ to }) => to.Wait()),
      Wait
    })

  it.live("the late loser of a race is undone, and the winner stays in effect", () =>
    playPayout(function* ({ bank }) {
      bank.slow.set("slow", 5000)
      const Pay = Payout.split("Pay", {
        fast: ({ run }) => bank.pay("fast", run),
        slow: ({ run }) => bank.pay("slow", run)
      })
        .undo({ fast: bank.refund, slow: bank.refund })
        .journal({ fast: Schema.String, slow: Schema.String })
        .join(Join.any, ({ to }) => to.Wait())
      yield* boot(Durable.layer(Payout.implement({ Pay, Wait })))
      yield* Durable.start(Payout, [], { id: "p" })
      expect(yield* payoutUndos).toEqual(["Pay, branch slow: done", "Pay, branch fast: in effect"])
      expect(bank.statement).toEqual(["+fast", "+slow", "-slow"])
    })
  )

  it.live("an item is described alike before and after its undo, and a codec hides its name", () =>
    playPayout(function* ({ bank, memory }) {
      const services = yield* Effect.context<Payout>()
      const journal = encodedJournal(connectTo(memory), { encode: btoa, decode: atob })
      const workers = Durable.layer(payAll(bank)).pipe(Layer.provide(Layer.succeed(Durable.Journal, journal)))
      yield* Effect.gen(function* () {
        yield* Durable.start(Payout, ["lovelace", "hopper"], { id: "p" })
        const [before] = yield* Effect.delay(Durable.history(Payout, "p"), "1 minute")
        expect(before!.inEffect).toEqual([
          { branch: "lovelace", index: 0 },
          { branch: "hopper", index: 1 }
        ])
        const [hidden] = yield* Effect.provide(Durable.history(Payout, "p"), services)
        expect(hidden!.inEffect).toEqual([{ branch: "<redacted>" }, { branch: "<redacted>" }])
        bank.down.add("refund")
        yield* Durable.cancel(Payout, "p")
        yield* Effect.delay(Durable.resolve(Payout, "p", "Called Babbage"), "1 minute")
        const [after] = yield* Durable.history(Payout, "p")
        const reversed = before!.inEffect!.toReversed()
        expect(after!.undos).toMatchObject([
          ...reversed.map((work) => ({ ...work, result: "failed", error: "Down" })),
          ...reversed.map((work) => ({ ...work, result: "resolved", note: "Called Babbage" }))
        ])
      }).pipe(Effect.provide(Layer.fresh(workers)))
      expect(JSON.stringify([...memory.runs.values()].map(({ parts }) => parts))).not.toMatch(/lovelace|Babbage|Down/)
      const [withoutCodec] = yield* Durable.history(Payout, "p")
      expect(withoutCodec!.undos![0]).toMatchObject({
        index: 1,
        branch: "<redacted>",
        result: "failed",
        error: "<redacted>"
      })
    })
  )

  it.live("each item's record is small, and goes into the write that deletes the item's row", () =>
    playPayout(function* ({ bank, memory }) {
      const inner = connectTo(memory)
      const sizes: Array<number> = []
      const journal: Durable.Journal = {
        ...inner,
        commit: (change) => {
          const records = (change.parts ?? []).filter(({ kind }) => kind === "undo")
          if (records.length > 0) {
            expect(change.settled).toHaveLength(records.length)
            sizes.push(JSON.stringify(change).length)
          }
          return inner.commit(change)
        }
      }
      const workers = Durable.layer(payAll(bank)).pipe(Layer.provide(Layer.succeed(Durable.Journal, journal)))
      yield* Effect.gen(function* () {
        yield* Durable.start(Payout, Array.makeBy(200, String), { id: "p" })
        yield* Effect.delay(Durable.cancel(Payout, "p"), "1 minute")
        expect(yield* payoutUndos).toEqual(Array.makeBy(200, (n) => `Pay, item ${199 - n}: done`))
      }).pipe(Effect.provide(Layer.fresh(workers)))
      expect([sizes.length, Math.max(...sizes) < 300]).toEqual([200, true])
    })
  )
})
