/** A pause stops a run that is waiting in memory. Where that could change the outcome, a warning says why it does not. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema, Struct } from "effect"
import { Join, Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import {
  allOrders,
  Bank,
  Batch,
  batchAfter,
  boot,
  everySecond,
  Order,
  orderOf,
  orders,
  play
} from "../../../support/business.ts"

const slowly = { times: 3, delay: 10_000, maxDelay: 10_000 }
const rate = Guard.sharedRate("bank", () => ({ limits: { calls: { limit: 100, window: "1 second" } } }))
const done = ({ payload, to }: Pick<Workflow.Context<typeof Batch, "All">, "payload" | "to">) =>
  payload.length > 0 ? to.Done() : to.Cancelled()

const partsOf = (bank: Bank) => {
  const oldest = () => [..."abcd"].filter((id) => !bank.statement.includes(`+${id}`)).slice(0, 2)
  const each = (list: () => Iterable<string> = oldest) =>
    Batch.forEach("All", list, ({ item, run }) => bank.pay(item, run))
  const items = each().journal(Schema.String)
  const task = Batch.task("All", (context) =>
    Effect.as(
      Effect.forEach(["a", "b"], (to) => bank.pay(to, { idempotencyKey: to })),
      done(context)
    )
  )
  return { each, items, oldest, retried: items.policy((item) => item.retry(slowly)), task }
}

/** Pauses the batch half a second after its start, and ends any outage. Returns its status two minutes later. */
const pauseSoon = function* (bank: Bank, batch: Workflow.Workflow<typeof Batch, unknown, Order>) {
  yield* boot(Layer.provideMerge(Durable.layer(batch), Durable.layer(orderOf(bank))))
  yield* Durable.start(Batch, ["a", "b"], { id: "b", timeout: "1 minute" })
  yield* Effect.delay(Durable.pause(Batch, "b"), 500)
  bank.down.clear()
  return (yield* batchAfter("2 minutes")).status
}
const resume = Effect.map(Effect.andThen(Durable.resume(Batch, "b"), batchAfter("50 seconds")), ({ status }) => status)
const because = (reason: string) =>
  expect.stringMatching(`^Run 'b' .* has not paused in state 'All', because .*${reason}`)

describe("pausing a run that pays the two oldest invoices, while one waits for a retry", () => {
  const pausable = (bank: Bank) => {
    const { items, retried, task } = partsOf(bank)
    return {
      forEach: retried.undo(bank.refund).join(Join.all, done),
      quorum: retried.join(Join.atLeast(2), done),
      "timeout per attempt": items.policy((item) => item.timeout(1000).retry(slowly)).join(Join.all, done),
      "items at a rate": items.policy((item) => item.guard(rate).retry(slowly)).join(Join.all, done),
      timer: retried.join(Join.all, done).after("30 seconds", ({ to }) => to.Cancelled()),
      split: Batch.split("All", { a: ({ run }) => bank.pay("a", run), b: ({ run }) => bank.pay("b", run) })
        .journal({ a: Schema.String, b: Schema.String })
        .policy({ b: (branch) => branch.retry(slowly) })
        .join(Join.all, done),
      "task inside a rate": task.retry(slowly).guard(rate),
      "a timeout": retried.join(Join.all, done).timeout("30 seconds"),
      "`within`": retried.join(Join.allSettled({ within: "30 seconds" }), done),
      "a timeout over all attempts": items
        .policy((item) => item.retry(slowly).timeout("30 seconds"))
        .join(Join.all, done),
      "task inside a guard": task.retry(slowly).guard((work) => work),
      "items inside a guard": items.policy((item) => item.retry(slowly).guard((work) => work)).join(Join.all, done),
      "short delays": items.policy((item) => item.retry(everySecond(1))).join(Join.all, done)
    }
  }
  it.live.each(Struct.keys(pausable(new Bank())))(
    "the run sends nothing and does not time out until `resume` (%s)",
    (form) =>
      play(function* ({ bank, warnings }) {
        bank.down.add("b")
        expect([yield* pauseSoon(bank, Batch.implement({ All: pausable(bank)[form] })), bank.calls.length]).toEqual([
          "paused",
          2
        ])
        expect([yield* resume, bank.statement, warnings]).toEqual(["done", ["+a", "+b"], []])
      })
  )

  it.live("the run finishes its state, and warns once, if a finished item has no `.journal`", () =>
    play(function* ({ bank, warnings }) {
      bank.down.add("b")
      const All = partsOf(bank)
        .each()
        .policy((item) => item.retry(slowly))
        .join(Join.all, done)
      const status = yield* pauseSoon(bank, Batch.implement({ All }))
      expect([status, bank.statement, warnings]).toEqual(["done", ["+a", "+b"], [because("`.journal`")]])
    })
  )

  it.live("a timeout that is a date passes during the pause, and no further attempt is made", () =>
    play(function* ({ bank }) {
      bank.down.add("b")
      const All = partsOf(bank)
        .retried.join(Join.all, done)
        .timeout(() => new Date(30_000))
      const statuses = [yield* pauseSoon(bank, Batch.implement({ All })), yield* resume]
      expect([statuses, bank.statement]).toEqual([["paused", "blocked"], ["+a"]])
    })
  )

  it.live("a retry that becomes due is held back until a slow request has ended", () =>
    play(function* ({ bank, warnings }) {
      bank.down.add("b")
      bank.slow.set("a", 20_000)
      const status = yield* pauseSoon(bank, Batch.implement({ All: pausable(bank).forEach }))
      expect([status, bank.statement, warnings]).toEqual(["paused", ["+a"], [because("still executing")]])
    })
  )

  it.live("the pause does not use up the time limit of an item's schedule", () =>
    play(function* ({ bank }) {
      const schedule = Schedule.upTo(Schedule.spaced("10 seconds"), { duration: "25 seconds" })
      const All = partsOf(bank)
        .items.policy((item) => item.retry({ schedule }))
        .join(Join.allSettled, done)
      bank.losing.add("b")
      expect([yield* pauseSoon(bank, Batch.implement({ All })), yield* resume]).toEqual(["paused", "done"])
      expect(bank.timesOf("b")).toHaveLength(4)
    })
  )

  it.live("the run goes on if its join would otherwise get an error without its class", () =>
    play(function* ({ bank, warnings }) {
      class HttpError extends Error {}
      const All = Batch.split("All", {
        a: () => Effect.fail(new Rejected({ cause: new HttpError() })),
        b: ({ run }) => bank.pay("b", run)
      })
        .journal({ a: Schema.Never, b: Schema.String })
        .policy({ b: (branch) => branch.retry(slowly) })
        .join(Join.allSettled, ({ results, to }) =>
          results.failures[0]?.error.cause instanceof HttpError ? to.Done() : to.Cancelled()
        )
      bank.down.add("b")
      expect([yield* pauseSoon(bank, Batch.implement({ All })), warnings]).toEqual(["done", [because("its class")]])
    })
  )
})

describe("pausing a batch that waits for its children", () => {
  it.live("a batch with a blocked child does not time out, and ends after `resume`", () =>
    play(function* ({ bank }) {
      bank.losing.add("b")
      expect(yield* pauseSoon(bank, Batch.implement({ All: allOrders }))).toBe("paused")
      bank.losing.clear()
      for (const { id, status } of yield* Durable.list(Order)) if (status === "blocked") yield* Durable.retry(Order, id)
      expect([yield* resume, bank.statement]).toEqual(["done", ["+a", "+b", "+parcel", "+parcel"]])
    })
  )

  it.live("a child that has started goes on, but the next one waits for `resume`", () =>
    play(function* ({ bank }) {
      const All = Batch.forEach(
        "All",
        partsOf(bank).oldest,
        Workflow.call(Order, ({ item }) => item),
        { concurrency: 1 }
      ).join(Join.all, done)
      bank.slow.set("a", 2000)
      expect([yield* pauseSoon(bank, Batch.implement({ All })), bank.statement]).toEqual(["paused", ["+a", "+parcel"]])
      expect([yield* resume, bank.statement]).toEqual(["done", ["+a", "+parcel", "+b", "+parcel"]])
    })
  )

  it.live("the loser of a race does not ship", () =>
    play(function* ({ bank, warnings }) {
      bank.slow.set("a", 2000).set("b", 9000)
      const status = yield* pauseSoon(bank, Batch.implement({ All: orders.join(Join.any, done) }))
      expect([status, bank.statement, warnings[0]]).toEqual(["done", ["+a", "+parcel", "+b", "-b"], because("racing")])
    })
  )

  it.live("a batch whose catch would stop the siblings of a failed child pauses once only one child is left", () =>
    play(function* ({ bank, warnings }) {
      bank.slow.set("a", 2000).set("b", 9000)
      const status = yield* pauseSoon(bank, Batch.implement({ All: allOrders.catch(({ to }) => to.Cancelled()) }))
      expect([status, warnings, yield* resume]).toEqual(["paused", [because("stop its children")], "done"])
    })
  )
})
