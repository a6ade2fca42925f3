/** A durable step stores its list, and every attempt, restart and undo uses the stored items. */
import { describe, expect, it } from "@effect/vitest"
import { Array, Effect, Layer, Queue, Schema, Stream, Struct } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Codec, encodedJournal } from "../../../../src/durable/journal/encodedJournal.ts"
import type { Change } from "../../../../src/durable/journal/Journal.ts"
import { abruptly, type Bank, boot, connectTo, Down, playWith } from "../../../support/business.ts"
import {
  Bill,
  billAfter,
  byId,
  type Invoice,
  interruptBill,
  keyCountOf,
  oldestUnpaid,
  playBills,
  sources
} from "./invoices.ts"

const paying = (bank: Bank, items: () => ReturnType<(typeof sources)[keyof typeof sources]>, concurrency = 3) =>
  Bill.forEach("Pay", items, ({ item, run }) => bank.pay(item.account, run), { ...byId, concurrency })

const billOf = (...args: Parameters<typeof paying>) =>
  Bill.implement({
    Pay: paying(...args)
      .journal(Schema.String)
      .join(Join.all, ({ results, to }) => to.Paid(results))
  })

const paid = (...accounts: ReadonlyArray<string>) => ({ status: "done", outcome: { payload: accounts } })

describe.each(Struct.keys(sources))("the three oldest unpaid invoices (source: %s)", (source) => {
  it.live("are still three after a restart", () =>
    playBills(function* ({ bank }) {
      let reads = 0
      const bill = billOf(bank, () => {
        reads++
        return sources[source](oldestUnpaid(bank))
      })
      bank.slow.set("c", 5000)
      yield* interruptBill(bill)
      yield* boot(Durable.layer(bill))
      expect(yield* billAfter(60)).toMatchObject(paid("a", "b", "c"))
      expect([bank.statement, reads]).toEqual([["+a", "+b", "+c"], 1])
    })
  )

  it.live("are still three after a `.retry` of the join", () =>
    playBills(function* ({ bank }) {
      const Pay = paying(bank, () => sources[source](oldestUnpaid(bank)))
        .join(Join.all, ({ results, to }) => to.Paid(results))
        .retry({ times: 5, delay: "1 second" })
      bank.down.add("c")
      yield* boot(Durable.layer(Bill.implement({ Pay })))
      yield* Durable.start(Bill, undefined, { id: "b" })
      yield* Effect.sleep(500)
      bank.down.clear()
      expect(yield* billAfter(60)).toMatchObject(paid("a", "b", "c"))
      expect(bank.statement).toEqual(["+a", "+b", "+c"])
    })
  )

  it.live("get a corrected row from an operator's retry, but no new row, and no change of a finished one", () =>
    playBills(function* ({ bank }) {
      let rows = [..."abc"].map((id) => ({ id, account: id === "b" ? "wrong" : id }))
      const Pay = paying(bank, () => sources[source](rows))
        .journal(Schema.String)
        .join(Join.atLeast(3), ({ results, to }) => to.Paid(results.successes.map(({ item }) => item.account).sort()))
      bank.down.add("wrong")
      bank.slow.set("wrong", 100)
      yield* boot(Durable.layer(Bill.implement({ Pay })))
      yield* Durable.start(Bill, undefined, { id: "b" })
      expect(yield* billAfter(5)).toMatchObject({ status: "blocked" })

      rows = [..."zab"].map((id) => ({ id, account: `${id}2` }))
      yield* Durable.retry(Bill, "b")
      expect(yield* billAfter(5)).toMatchObject(paid("a", "b2", "c"))
      expect(new Set(bank.calls.map(({ key }) => key)).size).toBe(3)
    })
  )

  it.live("keep their keys if a deploy changes the `name` function", () =>
    playBills(function* ({ bank }) {
      const items = () => sources[source]([..."abc"].map((id) => ({ id, account: id })))
      bank.slow.set("b", 5000)
      yield* interruptBill(billOf(bank, items, 1))
      const Pay = Bill.forEach("Pay", items, ({ item, run }) => bank.pay(item.account, run), {
        name: ({ item }) => `invoice-${item.id}`
      }).join(Join.all, ({ results, to }) => to.Paid(results))
      yield* boot(Durable.layer(Bill.implement({ Pay })))
      expect(yield* billAfter(60)).toMatchObject(paid("a", "b", "c"))
      expect([..."abc"].map((account) => keyCountOf(bank, account))).toEqual([1, 1, 1])
    })
  )
})

it.live("objects need no name, even if they change between reads", () =>
  playBills(function* ({ bank }) {
    let readAt = 0
    const rows = () => [..."aab"].map((account) => ({ account, readAt: ++readAt }))
    const Pay = Bill.forEach("Pay", rows, ({ item, run }) => bank.pay(item.account, run))
    const bill = Bill.implement({ Pay: Pay.join(Join.all, ({ results, to }) => to.Paid(results)) })
    bank.slow.set("b", 5000)
    yield* interruptBill(bill)
    yield* boot(Durable.layer(bill))
    expect(yield* billAfter(60)).toMatchObject(paid("a", "a", "b"))
    expect(bank.statement).toEqual(["+a", "+a", "+b"])
  })
)

it.live("an attempt does not see how an earlier attempt changed its item", () =>
  playBills(function* () {
    const Pay = Bill.forEach(
      "Pay",
      () => [{ log: ["read"] }],
      ({ attempt, item }) =>
        Effect.as(item.log.push("tried") && attempt < 3 ? new Down() : Effect.void, item.log.join())
    )
      .join(Join.all, ({ results, to }) => to.Paid(results))
      .retry({ times: 2 })
    yield* boot(Durable.layer(Bill.implement({ Pay })))
    yield* Durable.start(Bill, undefined, { id: "b" })
    expect(yield* billAfter(60)).toMatchObject(paid("read,tried"))
  })
)

describe("a Stream that had not ended", () => {
  it.live("continues with its stored items, and skips them when it is opened again", () =>
    playBills(function* ({ bank }) {
      const reads = ["abc", "bdc"]
      const bill = billOf(bank, () => Stream.fromIterable([...reads.shift()!].map((id) => ({ id, account: id }))), 1)
      bank.slow.set("b", 5000)
      yield* interruptBill(bill)
      yield* boot(Durable.layer(bill))
      expect(yield* billAfter(60)).toMatchObject(paid("a", "b", "d", "c"))
      expect(bank.statement).toEqual(["+a", "+b", "+d", "+c"])
    })
  )

  it.live("repeats a failed item after an operator's retry, although its queue stays empty", () =>
    playBills(function* ({ bank }) {
      const queue = yield* Queue.unbounded<Invoice>()
      bank.down.add("a")
      yield* boot(Durable.layer(billOf(bank, () => Stream.fromQueue(queue))))
      yield* Durable.start(Bill, undefined, { id: "b" })
      yield* Queue.offer(queue, { id: "a", account: "a" })
      expect(yield* billAfter(5)).toMatchObject({ status: "blocked" })

      bank.down.clear()
      yield* Durable.retry(Bill, "b")
      yield* Effect.sleep("1 minute")
      expect(bank.statement).toEqual(["+a"])
      yield* Effect.andThen(Queue.offer(queue, { id: "b", account: "b" }), Effect.sleep("1 second"))
      expect(bank.statement).toEqual(["+a", "+b"])
    })
  )
})

class Jobs extends Workflow.durable("Jobs", { timeout: "1 day" })
  .store({ jobs: Schema.Array(Schema.Struct({ id: Schema.String })) })
  .state("Work", Schema.Void, ["Done"])
  .exit("Done", Schema.Int)
  .start("Work") {}

it.live("after a restart, a source repeats its store changes, and its items are found in the store with `===`", () =>
  playWith(Durable.client(Jobs))(function* ({ bank }) {
    const Work = Jobs.forEach(
      "Work",
      ({ store }) =>
        Stream.fromIterableEffect(Effect.andThen(store.set("jobs", [{ id: "a" }, { id: "b" }]), store.get("jobs"))),
      ({ item, run, store }) =>
        Effect.andThen(
          bank.pay(item.id, run),
          store.update("jobs", (jobs) => jobs.filter((job) => job !== item))
        ),
      { name: ({ item }) => item.id }
    ).join(Join.all, ({ store, to }) => Effect.map(store.get("jobs"), ({ length }) => to.Done(length)))
    const layer = Durable.layer(Jobs.implement({ Work }), abruptly)
    bank.slow.set("b", 5000)
    const stop = yield* boot(layer)
    yield* Durable.start(Jobs, undefined, { id: "j" })
    yield* Effect.andThen(Effect.delay(stop, "1 second"), boot(layer))
    expect([yield* Durable.wait(Jobs, "j"), bank.statement]).toEqual([{ _tag: "Done", payload: 0 }, ["+a", "+b"]])
  })
)

describe("an item that cannot be stored", () => {
  class Decimal {}

  it.live.each([
    ["an array", [{ id: "a" }, { id: "b", amount: new Decimal() }], "because of a class instance at `.amount`", []],
    ["an iterator", ["a", () => "b"].values(), "because of a function", ["+a"]]
  ] as const)("blocks the run before it starts (source: %s)", ([_, items, reason, statement]) =>
    playBills(function* ({ bank }) {
      const each = ({ run }: { readonly run: { readonly idempotencyKey: string } }) => bank.pay("a", run)
      const Pay = Bill.forEach("Pay", (): Iterable<unknown> => items, each, {
        name: ({ index }) => `${index}`,
        concurrency: 1
      })
      yield* boot(Durable.layer(Bill.implement({ Pay: Pay.join(Join.all, ({ results, to }) => to.Paid(results)) })))
      yield* Durable.start(Bill, undefined, { id: "b" })
      expect(yield* billAfter(5)).toMatchObject({ status: "blocked", reason: expect.stringContaining(reason) })
      expect(bank.statement).toEqual(statement)
    })
  )

  it.live("includes an object from an iterator that has no name, in JavaScript too", () =>
    playBills(function* ({ bank }) {
      const Pay = Bill.forEach(
        "Pay",
        (): Iterable<unknown> => oldestUnpaid(bank).values(),
        ({ run }) => bank.pay("a", run)
      )
      yield* boot(Durable.layer(Bill.implement({ Pay: Pay.join(Join.all, ({ results, to }) => to.Paid(results)) })))
      yield* Durable.start(Bill, undefined, { id: "b" })
      expect(yield* billAfter(5)).toMatchObject({ status: "blocked", reason: expect.stringContaining("add { name:") })
      expect(bank.calls).toEqual([])
    })
  )
})

class Line extends Schema.Class<Line>("Line")({ id: Schema.String, scan: Schema.String }) {
  get account(): string {
    return this.id
  }
}

class Cart extends Workflow.durable("Cart", { timeout: "1 day" })
  .signal("Confirm")
  .state("Charge", Schema.Array(Line), ["Hold"])
  .state("Hold", Schema.Void, ["Done"])
  .exit("Done")
  .start("Charge") {}

it.live("class instances from the input are restored for a restart and an undo", () =>
  playWith(Durable.client(Cart))(function* ({ bank }) {
    const undone: Array<string> = []
    const Charge = Cart.forEach(
      "Charge",
      ({ input }) => input,
      ({ input, item, run }) => bank.pay(input.includes(item) ? item.account : "a copy", run)
    )
      .undo(({ item }) => void undone.push(item.account), { grace: 0 })
      .journal(Schema.String)
      .join(Join.all, ({ to }) => to.Hold())
    const layer = Durable.layer(
      Cart.implement({ Charge, Hold: Cart.wait("Hold", { Confirm: ({ to }) => to.Done() }) }),
      abruptly
    )
    bank.slow.set("b", 5000)
    const stop = yield* boot(layer)
    yield* Durable.start(
      Cart,
      [..."ab"].map((id) => new Line({ id, scan: "" })),
      { id: "c" }
    )
    yield* Effect.andThen(Effect.delay(stop, "1 second"), boot(layer))
    yield* Effect.andThen(Effect.delay(Durable.cancel(Cart, "c"), "1 minute"), Effect.sleep("1 minute"))
    expect([bank.statement, undone.slice(-2)]).toEqual([
      ["+a", "+b"],
      ["b", "a"]
    ])
  })
)

describe("what the journal receives", () => {
  const lines = [..."cab"].map((id) => new Line({ id, scan: id.repeat(20_000) }))
  const holding = Cart.wait("Hold", { Confirm: ({ to }) => to.Done() })

  /** Runs a cart through a restart and a cancellation, and returns the commits. */
  const commitsOf = (codec?: Codec) =>
    playWith(Layer.empty)(function* ({ bank, memory }) {
      const [journal, commits, undone] = [connectTo(memory), [] as Array<Change>, [] as Array<string>]
      const commit: typeof journal.commit = (change) =>
        Effect.tap(journal.commit(change), () => Effect.succeed(commits.push(change)))
      const Charge = Cart.forEach(
        "Charge",
        // JavaScript lets `items` sort the payload in place.
        ({ payload }) => (payload as Array<Line>).sort((a, b) => a.id.localeCompare(b.id)),
        ({ item, payload, run }) => bank.pay(payload.includes(item) ? item.account : "a copy", run),
        { concurrency: 1 }
      )
        .undo(({ item }) => void undone.push(item.account), { grace: 0 })
        .journal(Schema.String)
        .join(Join.all, ({ to }) => to.Hold())
      const recording = { ...journal, commit }
      const storage = Layer.succeed(Durable.Journal, codec ? encodedJournal(recording, codec) : recording)
      const layer = Layer.provide(Durable.layer(Cart.implement({ Charge, Hold: holding }), abruptly), storage)
      const client = Effect.provide(yield* Layer.build(Layer.provide(Durable.client(Cart), storage)))
      bank.slow.set("b", 5000)
      const stop = yield* boot(layer)
      yield* client(Durable.start(Cart, lines, { id: "c" }))
      yield* Effect.andThen(Effect.delay(stop, "1 second"), boot(layer))
      yield* Effect.delay(client(Durable.cancel(Cart, "c")), "1 minute")
      yield* Effect.sleep("1 minute")
      expect([bank.statement.slice(0, 1), bank.statement.slice(-2), undone.slice(-3)]).toEqual([
        ["+a"],
        ["+b", "+c"],
        [..."cba"]
      ])
      return commits
    })

  it.live("class instances from the payload take a path each, and no commit of their own", () =>
    Effect.map(commitsOf(), (commits) => {
      const rows = commits.flatMap(({ parts = [] }) => parts)
      expect(JSON.stringify(rows).length).toBeLessThan(5000)
      const withList = commits.filter(({ parts }) => parts?.some(({ kind }) => kind === "list"))
      expect(withList.map(({ parts }) => parts!.map(({ kind }) => kind))).toEqual([["unfinished", "list"]])
      const { n, seq } = withList[0]!.parts![1]!
      expect(commits.find(({ next }) => next)!.settled).toContainEqual({ n, seq })
    })
  )

  it.live("a codec covers the list", () => {
    const reverse = (text: string) => Array.reverse([...text]).join("")
    return Effect.map(commitsOf({ encode: reverse, decode: reverse }), (commits) => {
      const lists = commits.flatMap(({ parts = [] }) => parts).filter(({ kind }) => kind === "list")
      expect(lists).toMatchObject([{ name: "", value: expect.stringMatching(/^encoded:/) }])
    })
  })
})
