/** A stored list across a migration, and a step that has no stored list because an older release began it. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"
import {
  Bill,
  billAfter,
  byId,
  dropList,
  type Invoice,
  interruptBill,
  keyCountOf,
  playBills,
  sources
} from "./invoices.ts"

const OldLine = Schema.Struct({ id: Schema.String, bank: Schema.String })
const Line = Schema.Struct({ id: Schema.String, account: Schema.String })

const Old = Workflow.durable("Cart", { timeout: "1 day" })
  .state("Charge", Schema.Array(OldLine), ["Done"])
  .exit("Done", Schema.Array(Schema.String))
  .start("Charge")

const Cart = Workflow.durable("Cart", { timeout: "1 day", version: 2 })
  .state("Charge", Schema.Struct({ lines: Schema.Array(Line) }), ["Done"])
  .exit("Done", Schema.Array(Schema.String))
  .start("Charge")

const convert = (lines: ReadonlyArray<typeof OldLine.Type>) => ({
  lines: lines.map(({ bank, id }) => ({ id, account: bank })).reverse()
})

const migrations = [
  Durable.migrate(Old, Cart, {
    input: ({ input }) => convert(input),
    states: { Charge: ({ payload, to }) => to.Charge(convert(payload)) }
  })
]

const naming = (isNamed: boolean) => (isNamed ? { name: ({ item }: { item: { id: string } }) => item.id } : {})

const cartOf = (bank: Bank, isNamed: boolean) => {
  const Charge = Cart.forEach(
    "Charge",
    ({ payload }) => payload.lines,
    ({ item, run }) => bank.pay(item.account, run),
    naming(isNamed)
  ).join(Join.all, ({ results, to }) => to.Done(results))
  return Durable.layer(Cart.implement({ Charge }), { migrations })
}

describe("a migration that converts and reorders the items", () => {
  const interruptOld = (bank: Bank, isNamed: boolean) =>
    Effect.gen(function* () {
      const Charge = Old.forEach(
        "Charge",
        ({ payload }) => payload,
        ({ item, run }) => bank.pay(item.bank, run),
        naming(isNamed)
      ).join(Join.all, ({ results, to }) => to.Done(results))
      bank.slow.set("b", 5000)
      const stop = yield* boot(Durable.layer(Old.implement({ Charge }), abruptly))
      const lines = [..."ab"].map((id) => ({ id, bank: id }))
      yield* Effect.provide(Durable.start(Old, lines, { id: "c" }), Durable.client(Old))
      yield* Effect.delay(stop, "1 second")
    })
  const playCarts = playWith(Durable.client(Cart, { migrations }))
  const cartLater = Effect.delay(Durable.get(Cart, "c"), "1 minute")
  const paid = { status: "done", outcome: { payload: ["a", "b"] } }

  it.live("gives named items their new form, under their old keys", () =>
    playCarts(function* ({ bank }) {
      yield* Effect.andThen(interruptOld(bank, true), boot(cartOf(bank, true)))
      expect(yield* cartLater).toMatchObject(paid)
      expect([keyCountOf(bank, "a"), keyCountOf(bank, "b")]).toEqual([1, 1])
    })
  )

  it.live("blocks a run whose items have no name, until a deploy names them", () =>
    playCarts(function* ({ bank }) {
      const stop = yield* Effect.andThen(interruptOld(bank, false), boot(cartOf(bank, false)))
      expect(yield* cartLater).toMatchObject({ status: "blocked", reason: expect.stringContaining("Add a `name`") })
      expect(bank.calls).toHaveLength(2)

      yield* Effect.all([stop, Durable.retry(Cart, "c"), boot(cartOf(bank, true))])
      expect(yield* cartLater).toMatchObject(paid)
      expect([keyCountOf(bank, "a"), keyCountOf(bank, "b")]).toEqual([1, 1])
    })
  )
})

describe("a step that has its items' rows, but no list", () => {
  const invoices = (ids: string, account = (id: string) => id) => [...ids].map((id) => ({ id, account: account(id) }))

  const billOf = (bank: Bank, rows: Array<Invoice>, source: keyof typeof sources | "unnamed") => {
    const items = () => (source === "unnamed" ? rows : sources[source](rows))
    const options = { ...(source !== "unnamed" && byId), concurrency: 1 } as typeof byId
    const Pay = Bill.forEach("Pay", items, ({ item, run }) => bank.pay(item.id, run), options)
      .undo(bank.refund, { grace: 0 })
      .journal(Schema.String)
      .join(Join.all, ({ results, to }) => to.Paid(results))
    return Bill.implement({ Pay })
  }

  /** Leaves `a` paid and `b` in progress. */
  const interruptWithoutList = (bank: Bank, source: Parameters<typeof billOf>[2]) =>
    Effect.gen(function* () {
      bank.slow.set("b", 5000)
      yield* interruptBill(billOf(bank, invoices("abc"), source))
      yield* dropList("Bill", "b")
    })

  it.live.each([
    ["array", "array"],
    ["Stream", "Stream"],
    ["unnamed", "unnamed"]
  ] as const)("gets its started items back (source: %s)", ([before, after]) =>
    playBills(function* ({ bank }) {
      yield* interruptWithoutList(bank, before)
      yield* boot(Durable.layer(billOf(bank, invoices(before === "unnamed" ? "b" : "c"), after)))
      const accounts = before === "unnamed" ? ["a", "b"] : ["a", "b", "c"]
      expect(yield* billAfter(60)).toMatchObject({ status: "done", outcome: { payload: accounts } })
      expect(bank.statement).toEqual(accounts.map((account) => `+${account}`))
    })
  )

  it.live("blocks if an object without a name has changed, and keeps its key once it has a name", () =>
    playBills(function* ({ bank }) {
      const changed = invoices("abc", () => "new")
      yield* interruptWithoutList(bank, "unnamed")
      const stop = yield* boot(Durable.layer(billOf(bank, changed, "unnamed")))
      expect(yield* billAfter(60)).toMatchObject({
        status: "blocked",
        reason: expect.stringContaining("no longer returns")
      })

      yield* Effect.all([stop, Durable.retry(Bill, "b"), boot(Durable.layer(billOf(bank, changed, "array")))])
      expect(yield* billAfter(60)).toMatchObject({ status: "done" })
      expect(bank.statement).toEqual(["+a", "+b", "+c"])
    })
  )
})
